package dev.huck.runtime.snapshot.file;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupDirectoryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.FileReads;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A copy of a snapshot file, outside of any node's directory. A line break at its end is ignored: {@code redis-cli} adds
 * one when it writes a reply to a file.
 */
public final class BackupFile {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Disk.File file;
    private final SnapshotInfo info;

    private BackupFile(Disk.File file, SnapshotInfo info) {
        this.file = file;
        this.info = info;
    }

    /**
     * Verifies the checksums of the whole backup file.
     *
     * @param file the file; stays open
     * @param name its name, for error messages
     * @throws CorruptSnapshotException if it is damaged, or not a snapshot
     * @throws IOException if it is of a newer version of Huck, or can't be read
     */
    public static BackupFile check(Disk.File file, String name) throws IOException {
        long length = file.length();
        try {
            return check(file, name, length);
        } catch (CorruptSnapshotException damage) {
            for (int extra = 1; extra <= 2 && isLineBreak(file, length - extra); extra++) {
                try {
                    return check(file, name, length - extra);
                } catch (CorruptSnapshotException e) {
                    // Ignoring the trailing line break does not help: the file is damaged elsewhere.
                }
            }
            throw damage;
        }
    }

    private static BackupFile check(Disk.File file, String name, long length) throws IOException {
        SnapshotInputStream in = new SnapshotInputStream(file, name, length);
        in.verifyRest();
        if (in.header().isMarker()) {
            throw new IOException(name + " has no data, because this node keeps its state on disk: use a backup, which"
                    + " RAFT SNAPSHOT NOW writes while the node runs");
        }
        return new BackupFile(file, SnapshotStore.info(in.header(), length, name));
    }

    /** Describes a backup by its header, without verifying the rest of the file. */
    public static SnapshotInfo readHeader(Disk.File file, String name) throws IOException {
        return SnapshotStore.info(SnapshotHeader.decode(SnapshotHeader.read(file, name), name), file.length(), name);
    }

    /** Opens the content of a backup. Only what is read is verified. */
    public static InputStream content(Disk.File file, String name) throws IOException {
        return new SnapshotInputStream(file, name);
    }

    /** Reads the directory of groups with which a backup begins, without verifying the rest of the file. */
    public static GroupDirectory readGroups(Disk.File file, String name) throws IOException {
        SnapshotInputStream in = new SnapshotInputStream(file, name);
        int tag = in.header().isMarker() ? -1 : in.read();
        return GroupDirectoryCodec.isTag(tag)
                ? GroupDirectoryCodec.read(tag, new DataInputStream(in))
                : GroupDirectory.EMPTY;
    }

    /** Opens the content, which begins with the client state. The stream needs no closing. */
    public InputStream content() throws IOException {
        return new SnapshotInputStream(file, info.name(), info.length());
    }

    private static boolean isLineBreak(Disk.File file, long position) throws IOException {
        byte[] last = new byte[1];
        return position >= 0 && file.read(position, last, 0, 1) == 1 && (last[0] == '\n' || last[0] == '\r');
    }

    /**
     * @return the description of the snapshot in the backup
     */
    public SnapshotInfo info() {
        return info;
    }

    /**
     * Restores the backup's state into the given target.
     *
     * @param target the empty state to restore into
     * @throws CorruptSnapshotException if the file is damaged
     * @throws IOException if the state rejected the data, or reading failed
     */
    public void read(SnapshotStore.SnapshotRestorer target) throws IOException {
        SnapshotStore.restore(new SnapshotInputStream(file, info.name(), info.length()), target);
    }

    /** Copies the backup durably into a node's directory, as a snapshot. */
    public SnapshotInfo copyTo(SnapshotStore to) throws IOException {
        SnapshotStore.ChunkReceipt received = new SnapshotStore.ChunkReceipt(0, null);
        do {
            long at = received.next();
            byte[] piece = new byte[(int) Math.min(CHUNK_BYTES, info.length() - at)];
            if (!FileReads.tryReadFully(file, at, piece, 0, piece.length)) {
                throw new CorruptSnapshotException(info.name(), "it has become shorter");
            }
            received = to.receive(info.position(), info.length(), at, piece);
            SnapshotInfo copy = received.published();
            if (copy != null) {
                return copy;
            }
        } while (received.next() > 0);
        throw new IOException("the copy of " + info.name() + " is damaged: check the disk");
    }
}
