package dev.huck.runtime.program;

import dev.huck.raft.api.StateChecksum;
import dev.huck.runtime.reply.DeterministicHash;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A state's checksum as it is recorded beside the outcomes. It is recorded often, so each part takes one number: the hash of its
 * name in the upper half, and of its value in the lower half.
 */
final class RecordedState {
    private RecordedState() {}

    static long[] of(StateChecksum checksum) {
        return checksum.values().entrySet().stream()
                .mapToLong(part -> encode(part.getKey(), part.getValue()))
                .toArray();
    }

    private static long encode(String name, long value) {
        return DeterministicHash.mix(0, name) << Integer.SIZE | Integer.toUnsignedLong(Long.hashCode(value));
    }

    /** Like {@link StateChecksum#firstDifference}, for the result of {@link #of}. */
    static Optional<String> firstDifference(StateChecksum checksum, long[] recorded) {
        Map<Long, Long> byName = new HashMap<>();
        for (long part : recorded) {
            byName.put(part >>> Integer.SIZE, part);
        }
        return checksum.values().entrySet().stream()
                .filter(part -> {
                    long own = encode(part.getKey(), part.getValue());
                    return byName.getOrDefault(own >>> Integer.SIZE, own) != own;
                })
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
