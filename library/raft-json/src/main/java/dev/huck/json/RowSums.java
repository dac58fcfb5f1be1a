package dev.huck.json;

import dev.huck.raft.api.StateChecksum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of a checksum from which a replica finds a row that differs, without another message.
 *
 * <p>Each row has a level by its key's hash, and each level has half as many rows as the one before. So however many rows differ, some
 * level probably has exactly one of them. A level has the sum of its rows' hashes, and the sum of those hashes multiplied by the keys'
 * hashes. If one row differs, the second sum changes by its key's hash times the change of the first.
 */
final class RowSums {
    private static final int LEVELS = 24;
    private static final int MAX_KEY_CHARACTERS = 100;
    private static final String SUM = "sum of rows ";
    private static final String WEIGHTED_SUM = "weighted sum of rows ";

    private final long[] sums = new long[LEVELS];
    private final long[] weightedSums = new long[LEVELS];

    static long hashOfKey(TreeStore store, byte[] key) {
        return Hashes.of(store.nameHash(), Hashes.of(key, 0, key.length));
    }

    private static int levelOf(long keyHash) {
        return Math.min(Long.numberOfLeadingZeros(keyHash), LEVELS - 1);
    }

    void add(long keyHash, long rowHash) {
        sums[levelOf(keyHash)] += rowHash;
        weightedSums[levelOf(keyHash)] += rowHash * keyHash;
    }

    /** @param layouts the names of the tables' parts, so that only programs with the same tables compare these sums */
    void addTo(StateChecksum checksum, String layouts) {
        String suffix = " #" + Integer.toHexString((int) Hashes.of(layouts));
        for (int level = 0; level < LEVELS; level++) {
            checksum.part(SUM + level + suffix).addToValue(sums[level]);
            checksum.part(WEIGHTED_SUM + level + suffix).addToValue(weightedSums[level]);
        }
    }

    /** Names a row that differs between two checksums; empty if none is found, or if these tables lack its key. */
    static Optional<String> locate(StateChecksum own, StateChecksum other, Collection<RowStore<?, ?>> tables) {
        RowSums changes = new RowSums();
        Map<String, Long> theirs = other.values();
        own.values().forEach((name, value) -> {
            for (int level = 0; level < LEVELS && theirs.containsKey(name); level++) {
                changes.sums[level] += name.startsWith(SUM + level + " ") ? value - theirs.get(name) : 0;
                changes.weightedSums[level] +=
                        name.startsWith(WEIGHTED_SUM + level + " ") ? value - theirs.get(name) : 0;
            }
        });
        return Arrays.stream(changes.sums).allMatch(sum -> sum == 0)
                ? Optional.empty()
                : tables.stream()
                        .flatMap(table -> changes.findIn(table).stream())
                        .findFirst();
    }

    private Optional<String> findIn(RowStore<?, ?> table) {
        List<String> found = new ArrayList<>();
        table.tree().visit(new byte[0], (key, marked, bytes, offset, length) -> {
            long keyHash = hashOfKey(table, key);
            int level = levelOf(keyHash);
            if (sums[level] != 0 && sums[level] * keyHash == weightedSums[level]) {
                found.add(String.valueOf(table.decodeKey(key)).replaceAll("\\p{Cntrl}", "?"));
            }
            return found.isEmpty();
        });
        return found.stream()
                .findFirst()
                .map(key ->
                        "key " + key.substring(0, Math.min(key.length(), MAX_KEY_CHARACTERS)) + " of " + table.name());
    }
}
