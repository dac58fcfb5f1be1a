package dev.huck.simulator.search;

import java.util.Arrays;

/**
 * The tokens that encode a node state or a message, with their hashes cached for different permutations of the nodes
 * and ranks.
 */
final class HashedStateTokenRow {
    final long[] tokens;
    /** The tokens of heartbeat rounds and replication streams, in order of occurrence. */
    final long[] ranked;

    private long[] keys = new long[8];
    private long[] hashes = new long[8];
    private int known;

    HashedStateTokenRow(long[] tokens) {
        this.tokens = tokens;
        this.ranked = Arrays.stream(tokens)
                .filter(token -> ModelCheckStateTokens.kind(token) == ModelCheckStateTokens.ROUND
                        || ModelCheckStateTokens.kind(token) == ModelCheckStateTokens.STREAM)
                .toArray();
    }

    /** Returns the hash table slot of a key. Keys are never 0. */
    int slot(long key) {
        int at = (int) (ModelCheckStateTokens.mix(key) >>> 40) & (keys.length - 1);
        while (keys[at] != 0 && keys[at] != key) {
            at = (at + 1) & (keys.length - 1);
        }
        return at;
    }

    boolean isCached(int slot) {
        return keys[slot] != 0;
    }

    long hash(int slot) {
        return hashes[slot];
    }

    void cache(long key, long hash) {
        if (2 * known >= keys.length) {
            long[] oldKeys = keys;
            long[] oldHashes = hashes;
            keys = new long[2 * oldKeys.length];
            hashes = new long[2 * oldKeys.length];
            for (int i = 0; i < oldKeys.length; i++) {
                if (oldKeys[i] != 0) {
                    put(oldKeys[i], oldHashes[i]);
                }
            }
        }
        put(key, hash);
        known++;
    }

    private void put(long key, long hash) {
        int at = slot(key);
        keys[at] = key;
        hashes[at] = hash;
    }
}
