package dev.huck.script.lua.legacy;

import dev.huck.script.lua.binding.LuaCallback;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Charges steps for long strings that have the same hash. Lua 5.1 hashes at most 32 bytes of a string, and compares a
 * new string with all others of that hash in a single step. So a million records that differ only in a number could
 * take hours.
 *
 * <p>Only a sample of the strings is remembered. The sample is chosen by content, so it is the same on all nodes, and a
 * string that is created again is not counted twice.
 */
final class LuaHashCollisionCounter {
    /** Lua hashes all bytes of a string that is shorter than this number of bytes. */
    static final int LONG_STRING_BYTES = 32;
    /** This many string comparisons count as one step. */
    static final int COMPARISONS_PER_STEP = 8;
    /** Each block of this many bytes in a string counts as one more comparison. */
    private static final int BYTES_PER_COMPARISON = 256;
    /** One string in this many is remembered. */
    private static final int SAMPLE_RATE = 128;

    private final CRC32C checksum = new CRC32C();

    private Set<Long> sample = new HashSet<>();
    /** The estimated number of strings for each hash. */
    private Map<Integer, Integer> counts = new HashMap<>();

    private int largest;
    private long steps;

    /** Returns the callbacks that collisions.lua uses. */
    Map<String, LuaCallback> functions() {
        return Map.of(
                "made",
                stack -> {
                    onStringCreated(stack.view(1));
                    return 0;
                },
                "kept",
                stack -> {
                    ByteBuffer text = stack.view(1);
                    remember(text, hash(text));
                    return 0;
                },
                "forget",
                stack -> {
                    forget();
                    return 0;
                },
                "colliding",
                stack -> {
                    stack.lua.lua_pushnumber(stack.state, counts.getOrDefault(hash(stack.view(1)), 0));
                    return 1;
                },
                "mostColliding",
                stack -> {
                    stack.lua.lua_pushnumber(stack.state, largest);
                    return 1;
                });
    }

    /** Resets the counts for a new script. */
    void reset() {
        forget();
        steps = 0;
    }

    long steps() {
        return steps;
    }

    /** Charges the comparisons for a string that Lua has created or is about to create. */
    void onStringCreated(byte[] bytes, int offset, int length) {
        if (length >= LONG_STRING_BYTES) {
            onStringCreated(ByteBuffer.wrap(bytes).slice(offset, length));
        }
    }

    /** Charges the comparisons for a new string that fills a buffer whose position is 0. */
    void onStringCreated(ByteBuffer text) {
        if (text.limit() >= LONG_STRING_BYTES) {
            int hash = hash(text);
            int own = remember(text, hash) ? SAMPLE_RATE : 0;
            steps += (counts.getOrDefault(hash, 0) - own)
                    * (1L + text.limit() / BYTES_PER_COMPARISON)
                    / COMPARISONS_PER_STEP;
        }
    }

    /** Adds a string to the sample if its checksum selects it, and returns whether it was selected. */
    private boolean remember(ByteBuffer text, int hash) {
        checksum.reset();
        checksum.update(text);
        long content = checksum.getValue();
        // Checksums of similar strings form a pattern, which the multiplication breaks up.
        boolean isChosen = ((content * 0x9e3779b97f4a7c15L) >>> 48) % SAMPLE_RATE == 0;
        if (isChosen && sample.add(((long) hash << 32) | content)) {
            largest = Math.max(largest, counts.merge(hash, SAMPLE_RATE, Integer::sum));
        }
        return isChosen;
    }

    private void forget() {
        if (largest > 0) {
            sample = new HashSet<>();
            counts = new HashMap<>();
            largest = 0;
        }
    }

    /** Hashes the same input as Lua does: the length, the last byte, and evenly spaced bytes before it. */
    private static int hash(ByteBuffer text) {
        int length = text.limit();
        int distance = length / LONG_STRING_BYTES + 1;
        int hash = length;
        for (int end = length; end >= distance; end -= distance) {
            hash = (hash ^ text.get(end - 1)) * 0x01000193;
        }
        return hash;
    }
}
