package dev.huck.runtime.snapshot.file;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationCodec;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.storage.FileReads;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The header of a snapshot file: magic (8 bytes), format (4), length of the configuration (4), index (8), term (8),
 * timestamp (8), digest (8), the configuration, and the CRC32C of everything before (4).
 *
 * @param position the last entry that the state covers
 * @param configuration the configuration at that entry
 * @param stamp the replicated time at that entry
 * @param digest the digest of all entries applied up to that entry
 * @param isMarker whether the file has no data, because the state is on disk; such a file has format 2
 */
record SnapshotHeader(LogPosition position, Configuration configuration, long stamp, long digest, boolean isMarker) {
    private static final long MAGIC = 0x4855434b534e4150L; // "HUCKSNAP"
    private static final int FORMAT = 1;
    private static final int MARKER_FORMAT = 2;
    private static final int MAGIC_FORMAT_LENGTH = 8 + 4 + 4;
    private static final int FIXED = MAGIC_FORMAT_LENGTH + 8 + 8 + 8 + 8;
    private static final int CHECKSUM = 4;
    /** Larger than any real configuration; limits the allocation that a damaged length field can cause. */
    private static final int MAX_CONFIGURATION = 1 << 20;

    byte[] encode() {
        byte[] encoded = ConfigurationCodec.encode(configuration);
        ByteBuffer out = ByteBuffer.allocate(FIXED + encoded.length + CHECKSUM);
        out.putLong(MAGIC).putInt(isMarker ? MARKER_FORMAT : FORMAT).putInt(encoded.length);
        out.putLong(position.index())
                .putLong(position.term())
                .putLong(stamp)
                .putLong(digest)
                .put(encoded);
        return Checksums.putTrailer(out.array());
    }

    /**
     * Reads the header of a file.
     *
     * @param name its name, for error messages
     * @return the encoded header, for {@link #decode}
     * @throws CorruptSnapshotException if it is damaged
     * @throws IOException if it is of another format, or reading failed
     */
    static byte[] read(Disk.File file, String name) throws IOException {
        byte[] fixed = new byte[FIXED];
        if (!FileReads.tryReadFully(file, 0, fixed, 0, FIXED)) {
            throw new CorruptSnapshotException(name, "truncated in its header");
        }
        ByteBuffer front = ByteBuffer.wrap(fixed);
        if (front.getLong() != MAGIC) {
            throw new CorruptSnapshotException(name, "it does not start like a snapshot");
        }
        int format = front.getInt();
        int length = front.getInt();
        if (length < 0 || length > MAX_CONFIGURATION) {
            throw new CorruptSnapshotException(name, "its header claims a configuration of " + length + " bytes");
        }
        byte[] whole = new byte[FIXED + length + CHECKSUM];
        if (!FileReads.tryReadFully(file, 0, whole, 0, whole.length)) {
            throw new CorruptSnapshotException(name, "truncated in its header");
        }
        if (!Checksums.hasValidTrailer(whole)) {
            throw new CorruptSnapshotException(name, "wrong checksum of its header");
        }
        if (format != FORMAT && format != MARKER_FORMAT) {
            throw new IOException("snapshot file " + name + " has format " + format
                    + "; this version of Huck reads up to " + MARKER_FORMAT);
        }
        return whole;
    }

    /**
     * Decodes the header bytes that {@link #read} returned.
     *
     * @param encoded the header
     * @param name of its file, for error messages
     * @throws IOException if it is invalid
     */
    static SnapshotHeader decode(byte[] encoded, String name) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(encoded).position(MAGIC_FORMAT_LENGTH);
        try {
            LogPosition position = new LogPosition(in.getLong(), in.getLong());
            long stamp = in.getLong();
            long digest = in.getLong();
            boolean isMarker = in.getInt(Long.BYTES) == MARKER_FORMAT;
            return new SnapshotHeader(position, ConfigurationCodec.decode(in), stamp, digest, isMarker);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            // The checksum is correct, so this is not damage: a newer version wrote the header, or there is a bug.
            throw new IOException("the header of snapshot file " + name + " can't be read: " + e.getMessage(), e);
        }
    }
}
