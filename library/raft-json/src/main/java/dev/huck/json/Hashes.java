package dev.huck.json;

/** Hashes of 64 bits that are the same in every JVM. Nodes store and exchange them, so they must not change. */
final class Hashes {
    private Hashes() {}

    /** Returns the hash of a pair, whose order matters. It ends with the finalizer of SplitMix64. */
    static long of(long first, long second) {
        long bits = first * 0xD1342543DE82EF95L + second + 0x9E3779B97F4A7C15L;
        bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        return bits ^ bits >>> 31;
    }

    /** Hashes the characters, because an encoding would lose unpaired surrogates. */
    static long of(String text) {
        long hash = text.length();
        long word = 0;
        for (int i = 0; i < text.length(); i++) {
            word = word << Character.SIZE | text.charAt(i);
            if (i % 4 == 3) {
                hash = of(hash, word);
                word = 0;
            }
        }
        return of(of(hash, word), text.length());
    }

    static long of(byte[] bytes, int offset, int length) {
        long hash = length;
        long word = 0;
        for (int i = 0; i < length; i++) {
            word = word << Byte.SIZE | Byte.toUnsignedLong(bytes[offset + i]);
            if (i % 8 == 7) {
                hash = of(hash, word);
                word = 0;
            }
        }
        return of(of(hash, word), length);
    }
}
