package dev.huck.bench.parts;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.LogEntryCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The workload of all component benchmarks: SETs of 100 bytes in batches of 64, as from a pipeline of 64. With one
 * shared workload, the costs per command of the components can be added up.
 */
public final class SetCommandWorkload {
    /** The number of commands in a log entry, a message and a pipeline. */
    public static final int BATCH_SIZE = 64;

    private static final int ENTRIES = 1_600;
    /** The number of distinct keys: about 100,000. */
    public static final int KEYS = ENTRIES * BATCH_SIZE;

    private static final int VALUE_BYTES = 100;
    /** The stride is coprime with the number of keys, so its multiples visit each key once. */
    private static final int STRIDE = 65_537;
    /** Key numbers start here, so that all keys have the same length. */
    private static final long FIRST_KEY_NUMBER = 100_000_000_000L;

    private SetCommandWorkload() {}

    /** Returns a value of 100 bytes. */
    public static byte[] value() {
        return "v".repeat(VALUE_BYTES).getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the names of all keys, in shuffled order. */
    public static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(SetCommandWorkload::key).toList();
    }

    /** Returns payloads of log entries that together set each key once, in shuffled order. */
    public static List<byte[]> entries() {
        return IntStream.range(0, ENTRIES)
                .mapToObj(entry -> LogEntryCodec.commands(1, 1, commands(entry)))
                .toList();
    }

    /** Returns the payload of one log entry. */
    public static byte[] entry() {
        return LogEntryCodec.commands(1, 1, commands());
    }

    /** Returns the commands of one log entry. */
    public static List<Command> commands() {
        return commands(0);
    }

    /** Returns the commands of one log entry encoded in RESP, as a client sends them. */
    public static byte[] pipeline() {
        StringBuilder requests = new StringBuilder();
        for (Command command : commands()) {
            requests.append("*3\r\n$3\r\nSET\r\n");
            for (int i = 0; i < 2; i++) {
                requests.append('$').append(command.length(i)).append("\r\n");
                requests.append(command.string(i)).append("\r\n");
            }
        }
        return requests.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static List<Command> commands(int entry) {
        return IntStream.range(entry * BATCH_SIZE, (entry + 1) * BATCH_SIZE)
                .mapToObj(i -> Command.of("SET", key(i), value()))
                .toList();
    }

    private static String key(int i) {
        return "key:" + (FIRST_KEY_NUMBER + (long) i * STRIDE % KEYS);
    }
}
