package dev.huck.raft.core.platform.storage;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.platform.env.Disk;
import java.io.IOException;

/** A snapshot that is being received from a leader. */
final class IncomingSnapshot {
    private final LogPosition position;
    private final long total;
    private final Disk.File file;
    private long next;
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
     * Verifies and syncs the whole file.
     *
     * @param name of the file, for error messages
     * @return its header
     * @throws CorruptSnapshotException if it is damaged or not the announced snapshot
     */
    SnapshotHeader finish(String name) throws IOException {
        SnapshotInputStream in = new SnapshotInputStream(file, name);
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
