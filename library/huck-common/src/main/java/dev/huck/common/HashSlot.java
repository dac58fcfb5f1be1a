package dev.huck.common;

import java.util.stream.IntStream;

/** Redis Cluster's hash slots, and their assignment to shards. */
public final class HashSlot {
    /** The number of hash slots, which are numbered from 0. */
    public static final int COUNT = 16384;

    /** Redis's error for keys in several slots. */
    public static final String CROSS_SLOT_ERROR = "CROSSSLOT Keys in request don't hash to the same slot";

    private static final int[] CRC16 =
            IntStream.range(0, 256).map(HashSlot::crcOfByte).toArray();

    private HashSlot() {}

    private static int crcOfByte(int value) {
        int crc = value << 8;
        for (int bit = 0; bit < 8; bit++) {
            crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
        }
        return crc & 0xffff;
    }

    /**
     * Returns a key's slot: the CRC16 (XMODEM) of the hash tag between the first { and the next }, or of the whole key if the
     * key has no tag.
     *
     * @param key the key
     * @return a slot from 0 to 16383
     */
    public static int of(byte[] key) {
        int open = find(key, '{', 0);
        int close = find(key, '}', open + 1);
        boolean hasTag = close < key.length && close > open + 1;
        int crc = 0;
        for (int i = hasTag ? open + 1 : 0; i < (hasTag ? close : key.length); i++) {
            crc = ((crc << 8) & 0xffff) ^ CRC16[((crc >>> 8) ^ key[i]) & 0xff];
        }
        return crc % COUNT;
    }

    /** Returns the position of a character in the key, or at least the key's length if the character is absent. */
    private static int find(byte[] key, char wanted, int from) {
        int at = from;
        while (at < key.length && key[at] != wanted) {
            at++;
        }
        return at;
    }

    /**
     * Returns the shard of a slot. Each shard has one range of slots, and all ranges are about equally long.
     *
     * @param slot the slot
     * @param shards the number of shards
     * @return the shard's number, from 0
     */
    public static int shardOf(int slot, int shards) {
        return slot * shards / COUNT;
    }

    /**
     * Returns the first slot of a shard.
     *
     * @param shard the shard's number; the number of shards gives {@link #COUNT}
     * @param shards the number of shards
     * @return the slot
     */
    public static int firstOf(int shard, int shards) {
        return (shard * COUNT + shards - 1) / shards;
    }

    /**
     * Returns the lowest bits of a {@code SCAN} cursor, which hold the number of the shard.
     *
     * @param shards the number of shards
     * @return the mask; 0 without shards
     */
    public static long cursorMask(int shards) {
        return shards <= 1 ? 0 : 2L * Integer.highestOneBit(shards - 1) - 1;
    }
}
