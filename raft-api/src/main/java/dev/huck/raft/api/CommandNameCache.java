package dev.huck.raft.api;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/** Caches the lower-case strings of command names, so that parsing a command allocates no string. */
final class CommandNameCache {
    private static final int SIZE = 1024;
    private static final Entry[] ENTRIES = new Entry[SIZE];

    private record Entry(byte[] typed, String lowerCase) {}

    private CommandNameCache() {}

    /**
     * Returns a name in lower case. Races on the cache are harmless: entries are immutable, and a lost entry is created
     * again.
     */
    static String lowerCase(byte[] bytes, int start, int end) {
        int hash = 1;
        for (int i = start; i < end; i++) {
            hash = 31 * hash + bytes[i];
        }
        int slot = (hash ^ (hash >>> 16)) & (SIZE - 1);
        Entry entry = ENTRIES[slot];
        if (entry != null && Arrays.equals(entry.typed, 0, entry.typed.length, bytes, start, end)) {
            return entry.lowerCase;
        }
        String lowerCase = new String(bytes, start, end - start, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
        if (end - start <= 64) {
            ENTRIES[slot] = new Entry(Arrays.copyOfRange(bytes, start, end), lowerCase);
        }
        return lowerCase;
    }
}
