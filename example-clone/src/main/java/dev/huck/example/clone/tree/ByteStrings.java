package dev.huck.example.clone.tree;

/**
 * A list of byte strings that holds the keys or values of a tree node. A method that returns a list may invalidate this
 * list, so the caller must use only the result.
 */
sealed interface ByteStrings permits PackedStrings, LooseStrings {

    /** Returns the string at an index. The caller must not modify the array. */
    byte[] get(int at);

    int length(int at);

    /** Passes a string to a visitor as the value of a key, without copying it. */
    boolean show(int at, byte[] key, boolean marked, KeyTree.Visitor visitor);

    /** Compares the string at an index with another string, as unsigned bytes. */
    int compare(int at, byte[] other);

    /**
     * Compares the first {@code length} bytes of the string at an index with the start of another string, which may be
     * shorter.
     */
    int compareStart(int at, int length, byte[] other);

    ByteStrings set(int at, byte[] string);

    ByteStrings insert(int at, byte[] string);

    ByteStrings remove(int at);

    /** Returns a copy of the strings from index {@code from} (inclusive) to index {@code to} (exclusive). */
    ByteStrings part(int from, int to);

    /** Returns a copy of all strings, for a node whose original belongs to a capture. */
    ByteStrings copy(Captures captures);

    /** Returns the concatenation of this list and another list. */
    ByteStrings and(ByteStrings right);
}
