package dev.huck.bench.parts;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.entry.Entries;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What all parts are measured with: SETs of 100 bytes, 64 together as they come out of a pipeline of 64, so that what a
 * command costs in each part can be added up.
 */
public final class Sets {
    /** Commands in an entry, a message and a pipeline. */
    public static final int TOGETHER = 64;

    private static final int ENTRIES = 1_600;
    /** About 100 thousand. */
    public static final int KEYS = ENTRIES * TOGETHER;

    private static final int VALUE_BYTES = 100;
    /** Has no divisor in common with the number of keys, so its multiples meet each key once. */
    private static final int STRIDE = 65_537;
    /** So that all are as long. */
    private static final long FIRST = 100_000_000_000L;

    private Sets() {}

    /** A value. */
    public static byte[] value() {
        return "v".repeat(VALUE_BYTES).getBytes(StandardCharsets.US_ASCII);
    }

    /** The names of all keys, in no order. */
    public static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(Sets::key).toList();
    }

    /** Payloads of entries that together set each key once, in no order. */
    public static List<byte[]> entries() {
        return IntStream.range(0, ENTRIES)
                .mapToObj(entry -> Entries.commands(1, 1, commands(entry)))
                .toList();
    }

    /** The payload of an entry. */
    public static byte[] entry() {
        return Entries.commands(1, 1, commands());
    }

    /** The commands of an entry. */
    public static List<Command> commands() {
        return commands(0);
    }

    /** The same commands as a client sends them. */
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
        return IntStream.range(entry * TOGETHER, (entry + 1) * TOGETHER)
                .mapToObj(i -> Command.of("SET", key(i), value()))
                .toList();
    }

    private static String key(int i) {
        return "key:" + (FIRST + (long) i * STRIDE % KEYS);
    }
}
