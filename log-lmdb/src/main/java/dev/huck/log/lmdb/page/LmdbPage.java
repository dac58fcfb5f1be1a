package dev.huck.log.lmdb.page;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A page of LMDB's data file (data version 1, as in LMDB 0.9). Numbers are in the computer's native byte order.
 *
 * <p>Header: page number (8 bytes), unused (2), kind (2). Branch and leaf pages continue with the end of their node
 * table (2) and the start of their nodes (2), overflow pages with their page count (4). A node is a record or a child
 * pointer: length of the data or number of the child page (4, and the next 2 for a child), flags (2), length of the key
 * (2), key, data. Nodes begin at even offsets and fill the end of the page without gaps.
 */
final class LmdbPage {
    static final int HEADER_BYTES = 16;

    /** The kinds of pages, as stored in the page header. */
    static final int BRANCH = 1;

    static final int LEAF = 2;
    static final int OVERFLOW = 4;
    static final int META = 8;

    /**
     * The flags of a record. The first says that its data is the number of an overflow page, the second that its data
     * is a {@link LmdbBTreeDescriptor}.
     */
    static final int IS_OVERFLOW = 1;

    static final int IS_DATABASE = 2;

    private static final int NODE_HEADER_BYTES = 8;
    private static final VarHandle SHORT = view(short[].class);
    private static final VarHandle INT = view(int[].class);
    private static final VarHandle LONG = view(long[].class);

    final byte[] bytes;
    private final int[] offsets;

    LmdbPage(int size) {
        this.bytes = new byte[size];
        this.offsets = new int[size / NODE_HEADER_BYTES];
    }

    private static VarHandle view(Class<?> type) {
        return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.nativeOrder());
    }

    static int shortAt(byte[] bytes, int at) {
        return Short.toUnsignedInt((short) SHORT.get(bytes, at));
    }

    static int intAt(byte[] bytes, int at) {
        return (int) INT.get(bytes, at);
    }

    static long longAt(byte[] bytes, int at) {
        return (long) LONG.get(bytes, at);
    }

    long number() {
        return longAt(bytes, 0);
    }

    int kind() {
        return shortAt(bytes, 10);
    }

    /** Returns the number of pages of the overflow value that starts on this page. */
    long pages() {
        return Integer.toUnsignedLong(intAt(bytes, 12));
    }

    private int tableEnd() {
        return shortAt(bytes, 12);
    }

    private int nodesBegin() {
        return shortAt(bytes, 14);
    }

    /** Returns the number of nodes in this page. */
    int nodes() {
        return (tableEnd() - HEADER_BYTES) / Short.BYTES;
    }

    /** Returns the offset of a node, which identifies the node in the other methods. */
    int node(int index) {
        return shortAt(bytes, HEADER_BYTES + index * Short.BYTES);
    }

    int flags(int node) {
        return shortAt(bytes, node + 4);
    }

    long child(int node) {
        return dataBytes(node) | (long) flags(node) << 32;
    }

    int keyBegin(int node) {
        return node + NODE_HEADER_BYTES;
    }

    int keyEnd(int node) {
        return keyBegin(node) + shortAt(bytes, node + 6);
    }

    /** Returns the length of a record's data, whether it is stored inline or on overflow pages. */
    long dataBytes(int node) {
        return Integer.toUnsignedLong(intAt(bytes, node));
    }

    /** Returns the number of the first overflow page of a record that has the overflow flag. */
    long firstOverflowPage(int node) {
        return longAt(bytes, keyEnd(node));
    }

    /** Checks that this page is the first overflow page of a value of the given size. */
    void checkOverflowPage(long number, long dataBytes, int pageBytes) throws DamagedPageException {
        if (number() != number
                || kind() != OVERFLOW
                || dataBytes > Integer.MAX_VALUE
                || pages() * pageBytes < HEADER_BYTES + dataBytes) {
            throw new DamagedPageException(number, "is not the start of a value of " + dataBytes + " bytes");
        }
    }

    /**
     * Checks that this page has the expected number and kind, and that its nodes fill the end of the page without gaps
     * or overlaps.
     */
    void check(long number, int kind) throws DamagedPageException {
        if (number() != number || kind() != kind) {
            throw new DamagedPageException(
                    number, "is page " + number() + " of kind " + kind() + ", but should be of kind " + kind);
        }
        int begin = nodesBegin();
        if (nodes() < 1 || tableEnd() % 2 != 0 || tableEnd() > begin || begin > bytes.length) {
            throw new DamagedPageException(number, "has a damaged header");
        }
        int count = nodes();
        for (int i = 0; i < count; i++) {
            offsets[i] = node(i);
        }
        Arrays.sort(offsets, 0, count);
        long end = begin;
        for (int i = 0; i < count; i++) {
            if (offsets[i] != end || end + NODE_HEADER_BYTES > bytes.length) {
                throw new DamagedPageException(number, "has a damaged node near byte " + Math.min(offsets[i], end));
            }
            end += nodeBytes(offsets[i], kind);
        }
        if (end != bytes.length) {
            throw new DamagedPageException(number, "has a damaged node near its end");
        }
    }

    private long nodeBytes(int node, int kind) {
        long size = keyEnd(node) - (long) node;
        if (kind == LEAF) {
            size += (flags(node) & IS_OVERFLOW) == 0 ? dataBytes(node) : Long.BYTES;
        }
        return size + (size & 1);
    }
}
