package dev.huck.runtime.storage;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node.suspect}, which exists while a replica's state is known to differ from another's. It has the index (8
 * bytes), the two flags (1 each), and the CRC32C of these (4).
 *
 * @param index an entry after which the states differed
 * @param isOutlier whether a majority has found this replica wrong
 * @param isInChecksum whether checksums have shown a difference, which equal results then do not refute
 */
public record SuspicionFile(long index, boolean isOutlier, boolean isInChecksum) {
    private static final String NAME = "node.suspect";
    private static final int CHECKED_BYTES = Long.BYTES + 2;

    /** Returns null if the file is missing, and the worst case if it is damaged. */
    public static @Nullable SuspicionFile read(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return null;
        }
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length == CHECKED_BYTES + Integer.BYTES
                        && in.getInt(CHECKED_BYTES) == Checksums.of(bytes, 0, CHECKED_BYTES)
                ? new SuspicionFile(in.getLong(), in.get() != 0, in.get() != 0)
                : new SuspicionFile(Long.MAX_VALUE, true, true);
    }

    /** Writes in place, because a torn file still says that the state is suspect. Durable on return. */
    public void write(Disk disk) throws IOException {
        byte[] bytes = Checksums.putTrailer(ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES)
                .putLong(index)
                .put((byte) (isOutlier ? 1 : 0))
                .put((byte) (isInChecksum ? 1 : 0))
                .array());
        try (Disk.File file = disk.open(NAME)) {
            file.write(0, bytes, 0, bytes.length);
            file.force();
        }
        disk.forceFolder("");
    }

    public static void delete(Disk disk) throws IOException {
        disk.delete(NAME);
        disk.forceFolder("");
    }
}
