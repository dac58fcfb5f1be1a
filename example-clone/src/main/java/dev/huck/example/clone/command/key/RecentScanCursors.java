package dev.huck.example.clone.command.key;

import dev.huck.raft.api.StateChecksum;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of the most recently returned scan cursors, limited in number and in total length. */
public final class RecentScanCursors {
    private static final int MAX_CURSORS = 10_000;

    /**
     * Where a scan resumes.
     *
     * @param expected the number of keys at the scan's start, less those that it has visited
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Position(byte[] key, long expected) {
        /** Stands for the number of keys where it was not counted. */
        static final long UNCOUNTED = Long.MAX_VALUE;
    }

    private final Map<Long, Position> keys = new LinkedHashMap<>();
    private final long maxKeyBytes;
    private long keyBytes;

    RecentScanCursors(long maxKeyBytes) {
        this.maxKeyBytes = maxKeyBytes;
    }

    @Nullable
    Position get(long cursor) {
        return keys.get(cursor);
    }

    void put(long cursor, Position position) {
        byte[] key = position.key();
        if (key.length > maxKeyBytes) {
            return;
        }
        Position old = keys.remove(cursor);
        keys.put(cursor, position);
        keyBytes += key.length - (old == null ? 0 : old.key().length);
        for (Iterator<Position> oldest = keys.values().iterator();
                keys.size() > MAX_CURSORS || keyBytes > maxKeyBytes; ) {
            keyBytes -= oldest.next().key().length;
            oldest.remove();
        }
    }

    void clear() {
        keys.clear();
        keyBytes = 0;
    }

    RecentScanCursors copy() {
        RecentScanCursors copy = new RecentScanCursors(maxKeyBytes);
        keys.forEach(copy::put);
        return copy;
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    public void addTo(StateChecksum checksum) throws IOException {
        checksum.part("scan cursors").addBytesOf(out -> write(out, true));
    }

    /**
     * Writes the last section of a snapshot, oldest cursor first. Writes nothing if there are no cursors. The complement of a key's length says
     * that {@link Position#expected} follows the key.
     */
    public void write(DataOutput out, boolean hasLaterSection) throws IOException {
        if (isEmpty() && !hasLaterSection) {
            return;
        }
        out.writeInt(keys.size());
        for (Map.Entry<Long, Position> cursor : keys.entrySet()) {
            Position position = cursor.getValue();
            boolean isCounted = position.expected() != Position.UNCOUNTED;
            out.writeLong(cursor.getKey());
            out.writeInt(isCounted ? ~position.key().length : position.key().length);
            out.write(position.key());
            if (isCounted) {
                out.writeLong(position.expected());
            }
        }
    }

    void restore(DataInput in) throws IOException {
        int count;
        try {
            count = in.readInt();
        } catch (EOFException e) {
            return;
        }
        for (int i = 0; i < count; i++) {
            long cursor = in.readLong();
            int stored = in.readInt();
            int length = stored < 0 ? ~stored : stored;
            if (length > maxKeyBytes) {
                throw new IOException("a scan cursor with a key of " + length + " bytes in the snapshot");
            }
            byte[] key = new byte[length];
            in.readFully(key);
            put(cursor, new Position(key, stored < 0 ? in.readLong() : Position.UNCOUNTED));
        }
    }
}
