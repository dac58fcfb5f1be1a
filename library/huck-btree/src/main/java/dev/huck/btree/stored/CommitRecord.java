package dev.huck.btree.stored;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a commit stores beside the trees' entries: a format (1 byte), the next id (4), the number of ids (4), those ids (4 each), and the
 * owner's state.
 *
 * @param nextId the trees with this id or a greater one were created after the commit
 * @param ids the trees that may have entries in the store
 * @param state empty if nothing was ever committed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record CommitRecord(int nextId, SortedSet<Integer> ids, byte[] state) {
    /** The id 0 belongs to no tree. */
    static final CommitRecord NONE = new CommitRecord(1, new TreeSet<>(), new byte[0]);

    static final byte[] KEY = Keys.of(0, new byte[] {'c'});

    private static final byte FORMAT = 1;

    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + (2 + ids.size()) * Integer.BYTES + state.length)
                .put(FORMAT)
                .putInt(nextId)
                .putInt(ids.size());
        ids.forEach(bytes::putInt);
        return bytes.put(state).array();
    }

    static CommitRecord decode(byte[] encoded) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        if (bytes.get() != FORMAT) {
            throw new IOException("it was written by a newer version of Huck");
        }
        int nextId = bytes.getInt();
        SortedSet<Integer> ids = new TreeSet<>();
        for (int left = bytes.getInt(); left > 0; left--) {
            ids.add(bytes.getInt());
        }
        byte[] state = new byte[bytes.remaining()];
        bytes.get(state);
        return new CommitRecord(nextId, ids, state);
    }
}
