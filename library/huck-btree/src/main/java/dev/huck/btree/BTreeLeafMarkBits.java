package dev.huck.btree;

/** Operations on the bit set that holds one mark bit for each entry of a leaf. */
final class BTreeLeafMarkBits {
    private BTreeLeafMarkBits() {}

    static boolean has(long marks, int at) {
        return (marks >>> at & 1) != 0;
    }

    static long set(long marks, int at, boolean marked) {
        return marked ? marks | 1L << at : marks & ~(1L << at);
    }

    /** Inserts the mark bit of a new entry, shifting the bits of later entries. */
    static long insert(long marks, int at, boolean marked) {
        long shifted = (marks & below(at)) | ((marks & ~below(at)) << 1);
        return set(shifted, at, marked);
    }

    static long remove(long marks, int at) {
        return (marks & below(at)) | ((marks >>> 1) & ~below(at));
    }

    /** Returns only the mark bits of the first {@code count} entries. */
    static long first(long marks, int count) {
        return marks & below(count);
    }

    private static long below(int at) {
        return (1L << at) - 1;
    }
}
