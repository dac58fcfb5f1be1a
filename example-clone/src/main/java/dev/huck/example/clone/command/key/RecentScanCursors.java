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

    private final Map<Long, byte[]> keys = new LinkedHashMap<>();
    private final long maxKeyBytes;
    private long keyBytes;

    RecentScanCursors(long maxKeyBytes) {
        this.maxKeyBytes = maxKeyBytes;
    }

    byte @Nullable [] get(long cursor) {
        return keys.get(cursor);
    }

    void put(long cursor, byte[] key) {
        if (key.length > maxKeyBytes) {
            return;
        }
        byte[] old = keys.remove(cursor);
        keys.put(cursor, key);
        keyBytes += key.length - (old == null ? 0 : old.length);
        for (Iterator<byte[]> oldest = keys.values().iterator();
                keys.size() > MAX_CURSORS || keyBytes > maxKeyBytes; ) {
            keyBytes -= oldest.next().length;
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

    /** Writes the last section of a snapshot, oldest cursor first. Writes nothing if there are no cursors. */
    public void write(DataOutput out, boolean hasLaterSection) throws IOException {
        if (isEmpty() && !hasLaterSection) {
            return;
        }
        out.writeInt(keys.size());
        for (Map.Entry<Long, byte[]> cursor : keys.entrySet()) {
            out.writeLong(cursor.getKey());
            out.writeInt(cursor.getValue().length);
            out.write(cursor.getValue());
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
            int length = in.readInt();
            if (length < 0 || length > maxKeyBytes) {
                throw new IOException("a scan cursor with a key of " + length + " bytes in the snapshot");
            }
            byte[] key = new byte[length];
            in.readFully(key);
            put(cursor, key);
        }
    }
}
