package dev.huck.runtime.storage;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node.program}, which identifies the program that has recorded the newest outcomes. It has the program's newest
 * version (4 bytes), the fingerprint of its code (8), and the CRC32C of both (4).
 */
public record ProgramFile(int version, long fingerprint) {
    private static final String NAME = "node.program";
    private static final int CHECKED_BYTES = Integer.BYTES + Long.BYTES;

    /** Returns null if the file is missing or damaged. */
    public static @Nullable ProgramFile read(Disk disk) throws IOException {
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return bytes.length == CHECKED_BYTES + Integer.BYTES
                        && in.getInt(CHECKED_BYTES) == Checksums.of(bytes, 0, CHECKED_BYTES)
                ? new ProgramFile(in.getInt(), in.getLong())
                : null;
    }

    /** Like the outcomes, the file is not synced. */
    public void write(Disk disk) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES);
        byte[] bytes =
                Checksums.putTrailer(out.putInt(version).putLong(fingerprint).array());
        try (Disk.File file = disk.open(NAME)) {
            file.write(0, bytes, 0, bytes.length);
        }
    }

    /** Whether this program has other code than an earlier one, but no other version. */
    public boolean isUnannouncedChangeOf(ProgramFile earlier) {
        return version == earlier.version && fingerprint != earlier.fingerprint;
    }
}
