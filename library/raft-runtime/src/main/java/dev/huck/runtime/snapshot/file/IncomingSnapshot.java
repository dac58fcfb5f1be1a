package dev.huck.runtime.snapshot.file;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is being received from a leader. It is verified and synced in parts: doing that at the end would
 * delay the log's syncs on the same disk, and the leader would take the silence for a failed transfer.
 */
final class IncomingSnapshot {
    static final int PART_BYTES = 8 << 20;

    private final LogPosition position;
    private final long total;
    private final Disk.File file;
    private @Nullable SnapshotInputStream verifier;
    private long next;
    private long synced;
    private boolean closed;

    private IncomingSnapshot(LogPosition position, long total, Disk.File file) {
        this.position = position;
        this.total = total;
        this.file = file;
    }

    /**
     * Starts receiving a snapshot into a temporary file.
     *
     * @param position what it covers, according to the leader
     * @param total its length, according to the leader
     * @param file the temporary file; emptied, and closed if that fails
     */
    static IncomingSnapshot begin(LogPosition position, long total, Disk.File file) throws IOException {
        boolean begun = false;
        try {
            file.truncate(0);
            begun = true;
        } finally {
            if (!begun) {
                file.close();
            }
        }
        return new IncomingSnapshot(position, total, file);
    }

    boolean is(LogPosition wanted, long wantedTotal) {
        return position.equals(wanted) && total == wantedTotal;
    }

    /** Returns the offset of the next chunk. */
    long next() {
        return next;
    }

    boolean isComplete() {
        return next == total;
    }

    /** Writes the chunk at {@link #next}; returns false if the chunk is longer than the rest of the snapshot. */
    boolean append(byte[] bytes) throws IOException {
        if (bytes.length > total - next) {
            return false;
        }
        file.write(next, bytes, 0, bytes.length);
        next += bytes.length;
        return true;
    }

    /**
     * Verifies and syncs the bytes received so far, if they have grown by a part.
     *
     * @param name of the file, for error messages
     * @throws CorruptSnapshotException if they are damaged
     */
    void syncPart(String name) throws IOException {
        if (next - synced >= PART_BYTES) {
            verifier(name).verifyBefore(file, next);
            file.force();
            synced = next;
        }
    }

    private SnapshotInputStream verifier(String name) throws IOException {
        if (verifier == null) {
            verifier = new SnapshotInputStream(file, name, total);
        }
        return verifier;
    }

    /**
     * Verifies and syncs the rest of the file.
     *
     * @param name of the file, for error messages
     * @throws CorruptSnapshotException if it is damaged or not the announced snapshot
     */
    SnapshotHeader finish(String name) throws IOException {
        SnapshotInputStream in = verifier(name);
        in.verifyRest();
        SnapshotHeader header = in.header();
        if (!header.position().equals(position)) {
            throw new CorruptSnapshotException(name, "it covers " + header.position() + " instead of " + position);
        }
        file.force();
        return header;
    }

    void close() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
        }
    }
}
