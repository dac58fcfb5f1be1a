package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.BackupStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Appends to an object by writing it again, for as long as it is small. Otherwise a group with few writes would leave an object for
 * each of them, and a restore would have to fetch them all. For one thread.
 */
final class GrowingObject {
    private static final int MAX_REWRITTEN_BYTES = 256 << 10;

    private final BackupStore store;
    private final String key;
    /** The object's content; null once it is full. */
    private byte @Nullable [] written = new byte[0];

    GrowingObject(BackupStore store, String key) {
        this.store = store;
        this.key = key;
    }

    boolean isFull() {
        return written == null;
    }

    /** Appends to an object that is not full, and returns its size. Large pieces are not copied. */
    long append(List<byte[]> pieces) throws IOException {
        byte[] earlier = Objects.requireNonNull(written);
        TreeMap<Long, byte[]> byOffset = new TreeMap<>(Map.of(0L, earlier));
        long size = earlier.length;
        for (byte[] piece : pieces) {
            byOffset.put(size, piece);
            size += piece.length;
        }
        BackupStore.Content content = (offset, length) -> {
            ByteBuffer out = ByteBuffer.allocate(length);
            while (out.hasRemaining()) {
                Map.Entry<Long, byte[]> piece = Objects.requireNonNull(byOffset.floorEntry(offset + out.position()));
                int from = (int) (offset + out.position() - piece.getKey());
                out.put(piece.getValue(), from, Math.min(out.remaining(), piece.getValue().length - from));
            }
            return out.array();
        };
        // A failed attempt may yet arrive, and would undo a longer write. So it makes the object full.
        written = null;
        boolean isReplaceable = store.write(key, size, content);
        written = isReplaceable && size < MAX_REWRITTEN_BYTES ? content.read(0, (int) size) : null;
        return size;
    }
}
