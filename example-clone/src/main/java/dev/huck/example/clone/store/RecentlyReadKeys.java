package dev.huck.example.clone.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the keys that this node's clients have recently read. Reads are not in the log but decide which keys are
 * evicted, so each node proposes its collected keys ten times a second. This buffer is not replicated state.
 */
public final class RecentlyReadKeys {
    /** The name of the internal write that reports reads. Its arguments are triples of database, key and read count. */
    public static final String COMMAND = "keys-were-read";
    /** The read count of one key in one report is capped at this value. */
    public static final int MAX_READS_PER_KEY = 100_000;

    private static final Duration DELAY = Duration.ofMillis(100);
    /**
     * The size limit of one report. Further keys are dropped; frequently read keys are most likely included already.
     */
    private static final int MAX_COMMAND_BYTES = 256 << 10;

    private static final int OVERHEAD = 16;

    private record DatabaseKey(int database, String name) {}

    private final Map<DatabaseKey, Integer> readCounts = new HashMap<>();
    private long bytes;

    void add(ReadContext context, int database, byte[] name) {
        DatabaseKey key = new DatabaseKey(database, new String(name, ISO_8859_1));
        if (readCounts.computeIfPresent(key, (same, before) -> Math.min(before + 1, MAX_READS_PER_KEY)) != null
                || bytes + name.length > MAX_COMMAND_BYTES) {
            return;
        }
        if (readCounts.isEmpty()) {
            context.propose(DELAY, this::drainToCommand);
        }
        readCounts.put(key, 1);
        bytes += name.length + OVERHEAD;
    }

    private Command drainToCommand() {
        List<Object> words = new ArrayList<>();
        readCounts.forEach((key, count) -> words.addAll(List.of(key.database, key.name.getBytes(ISO_8859_1), count)));
        readCounts.clear();
        bytes = 0;
        return Command.of(COMMAND, words.toArray());
    }
}
