package dev.huck.raft.core.server.machine;

/**
 * Computes Redis Cluster's hash slot of a key, by which cluster clients choose a node. Huck's leader owns all slots,
 * but clients verify the slot in a redirect.
 */
public final class HashSlot {
    /** The number of hash slots, which are numbered from 0. */
    public static final int COUNT = 16384;

    private HashSlot() {}

    /**
     * Returns a key's slot: the CRC16 (XMODEM) of the hash tag between the first { and the next }, or of the whole key
     * if the key has no tag.
     *
     * @return a slot from 0 to 16383
     */
    public static int of(byte[] key) {
        int from = 0;
        int to = key.length;
        int open = find(key, '{', 0);
        int close = find(key, '}', open + 1);
        if (close < key.length && close > open + 1) {
            from = open + 1;
            to = close;
        }
        int crc = 0;
        for (int i = from; i < to; i++) {
            crc ^= (key[i] & 0xff) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
            }
        }
        return (crc & 0xffff) % COUNT;
    }

    /** Returns the position of a character in the key, or the key's length if the character is absent. */
    private static int find(byte[] key, char wanted, int from) {
        int at = from;
        while (at < key.length && key[at] != wanted) {
            at++;
        }
        return at;
    }
}
