package dev.huck.runtime.storage;

import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node}: the node's identity, term and vote, stored twice.
 *
 * <p><b>Durability.</b> When {@link #write} returns, both copies hold the record, and each was synced before the other
 * was touched. So a torn write leaves either the old or the new record, and if one copy is damaged later, the other is
 * just as new: a node never falls back to an older vote.
 *
 * <p><b>Threading.</b> One thread writes; {@link #record} is thread-safe.
 *
 * <p><b>On failure.</b> A failed write or sync is final: every later write is refused.
 */
public final class NodeFile implements AutoCloseable {
    private static final String NAME = "node";
    private static final String TEMPORARY = "node.tmp";

    /** Offset of the second copy, in bytes; the first is at 0. */
    public static final int SECOND_COPY = NodeFileSlot.SIZE;

    private static final String FORCE = "bin/huck-log force-config DIR lets this one continue with what it has";

    private static final String ADVICE =
            "; do not restore it from a backup, whose vote may be older. If its cluster is running without it, move"
                    + " this directory away and start the node with an empty one, --join and --readmit: it rejoins as a"
                    + " learner, and votes once it has caught up. If no other node has the data, " + FORCE;

    private static final String ADVICE_ALONE = "; it knows no other node, so no other can have voted: " + FORCE;

    /** The error message for a node file of which neither copy can be read. */
    public static final String LOST =
            "both copies of the file " + NAME + ", which holds this node's identity and vote, are damaged" + ADVICE;

    /** The error message for a missing node file in a directory that has a log or snapshots. */
    public static final String MISSING = "the file " + NAME
            + ", which holds this node's identity and vote, is missing, but"
            + " the node's data is still there. Nothing was changed. If the file was moved, put it back" + ADVICE;

    private static final String DAMAGED = "node.bad";

    private final Disk disk;
    private Disk.@Nullable File file;
    private long sequence;
    private volatile @Nullable NodeRecord record;
    private volatile boolean hasGroups;
    private boolean failed;

    private NodeFile(Disk disk, Disk.@Nullable File file, @Nullable NodeFileSlot newest) {
        this.disk = disk;
        this.file = file;
        this.sequence = newest == null ? 0 : newest.sequence();
        this.record = newest == null ? null : newest.record();
        this.hasGroups = newest != null && newest.hasGroups();
    }

    /** Whether this node's cluster has had a second group. Thread-safe. */
    public boolean hasGroups() {
        return hasGroups;
    }

    /** Makes later writes use a format that builds without groups refuse. Thread-safe. */
    public void markGroups() {
        hasGroups = true;
    }

    /**
     * Reads the file if it exists, and updates a copy that is damaged or was left outdated by a crash.
     *
     * @return the file; its record is null in a new or emptied directory
     * @throws CorruptNodeFileException if the file exists and neither copy can be read
     * @throws IOException if reading or repairing failed, or the file is of a newer version of Huck
     */
    public static NodeFile open(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return new NodeFile(disk, null, null);
        }
        Disk.File file = disk.open(NAME);
        boolean opened = false;
        try {
            NodeFileSlot newest = file.length() == 0 ? null : repair(file);
            // There may have been a crash between the first rename and its sync.
            disk.forceFolder("");
            opened = newest != null;
            return new NodeFile(disk, opened ? file : null, newest);
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /** Renames a node file of which neither copy can be read, before the node gets a new identity. */
    public static void setAside(Disk disk) throws IOException {
        if (disk.list("").contains(NAME)) {
            disk.rename(NAME, DAMAGED);
            disk.forceFolder("");
        }
    }

    private static NodeFileSlot repair(Disk.File file) throws IOException {
        NodeFileSlot first = readSlot(file, 0);
        NodeFileSlot second = readSlot(file, 1);
        NodeFileSlot newest = newest(first, second);
        if (newest == null) {
            // Read again and throw read errors: they are no reason to give up the directory, as the disk may recover.
            newest = newest(decodeSlot(file, 0), decodeSlot(file, 1));
        }
        if (newest == null) {
            throw new CorruptNodeFileException(LOST);
        }
        // If the process was killed, the record just read may never have reached the disk. Sync it before touching the
        // other copy, which may be the only intact one on disk.
        file.force();
        if (newest.equals(first) && newest.equals(second)) {
            return newest;
        }
        CoverageMark.NODE_FILE_COPY_UNREADABLE.reachIf(first == null || second == null);
        byte[] bytes = newest.encode();
        if (!newest.equals(first)) {
            file.write(0, bytes, 0, NodeFileSlot.SIZE);
        }
        if (!newest.equals(second)) {
            file.write(NodeFileSlot.SIZE, bytes, 0, NodeFileSlot.SIZE);
        }
        file.force();
        return newest;
    }

    /**
     * Returns an error message if the disk has lost the newest term and vote: a node that continued could vote twice in
     * a term.
     *
     * @param logTerm the term of the log's last entry, which is always written after the node file has that term
     * @return null if nothing was lost
     */
    public static @Nullable String checkNotOutdated(NodeRecord record, long logTerm) {
        long term = record.hardState().term();
        return logTerm <= term
                ? null
                : "the file " + NAME + " has term " + term + ", but the log ends in term " + logTerm
                        + ": the disk has lost this node's newest term and vote"
                        + (record.seen().isEmpty() ? ADVICE_ALONE : ADVICE);
    }

    /**
     * The two copies of the record in the node file, for read-only use.
     *
     * @param first the first copy; null if it is damaged
     * @param second the second copy; null if it is damaged
     * @param newest the newer of the two
     * @param hasGroups see {@link NodeFile#hasGroups}
     */
    public record NodeRecordCopies(
            @Nullable NodeRecord first,
            @Nullable NodeRecord second,
            @Nullable NodeRecord newest,
            boolean hasGroups) {}

    /**
     * Reads both copies of the node record and changes neither.
     *
     * @return null if the file is missing or empty, as before a node's first run
     * @throws IOException if reading failed, or the file is of a newer version of Huck
     */
    public static @Nullable NodeRecordCopies readCopies(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return null;
        }
        try (Disk.File file = disk.open(NAME)) {
            if (file.length() == 0) {
                return null;
            }
            NodeFileSlot first = readSlot(file, 0);
            NodeFileSlot second = readSlot(file, 1);
            NodeFileSlot newest = newest(first, second);
            return new NodeRecordCopies(
                    record(first), record(second), record(newest), newest != null && newest.hasGroups());
        }
    }

    private static @Nullable NodeRecord record(@Nullable NodeFileSlot slot) {
        return slot == null ? null : slot.record();
    }

    private static @Nullable NodeFileSlot newest(@Nullable NodeFileSlot first, @Nullable NodeFileSlot second) {
        return second == null || (first != null && first.sequence() >= second.sequence()) ? first : second;
    }

    private static @Nullable NodeFileSlot readSlot(Disk.File file, int slot) throws IOException {
        byte[] bytes = new byte[NodeFileSlot.SIZE];
        return FileReads.tryReadFully(file, (long) slot * NodeFileSlot.SIZE, bytes, 0, bytes.length)
                ? NodeFileSlot.decode(bytes)
                : null;
    }

    /** Like {@link #readSlot}, but a read error is thrown instead of counting as damage. */
    private static @Nullable NodeFileSlot decodeSlot(Disk.File file, int slot) throws IOException {
        byte[] bytes = new byte[NodeFileSlot.SIZE];
        return FileReads.readFully(file, (long) slot * NodeFileSlot.SIZE, bytes, 0, bytes.length)
                ? NodeFileSlot.decode(bytes)
                : null;
    }

    /**
     * Returns the newest durable record.
     *
     * @return null in a new or emptied directory
     */
    public @Nullable NodeRecord record() {
        return record;
    }

    /**
     * Replaces the record; both copies are durable on return.
     *
     * @throws IOException if the record may not be durable; all later writes are then refused
     */
    public void write(NodeRecord changed) throws IOException {
        if (failed) {
            throw new IOException("an earlier write to the file " + NAME + " failed, so no more writes are accepted");
        }
        failed = true;
        byte[] slot = new NodeFileSlot(sequence + 1, changed, hasGroups).encode();
        Disk.File existing = file;
        if (existing == null) {
            file = create(slot);
        } else {
            existing.write(0, slot, 0, NodeFileSlot.SIZE);
            existing.force();
            existing.write(NodeFileSlot.SIZE, slot, 0, NodeFileSlot.SIZE);
            existing.force();
        }
        sequence++;
        record = changed;
        failed = false;
    }

    /**
     * Creates the file under a temporary name and then renames it, so that a crash leaves either no file or a complete
     * one.
     */
    private Disk.File create(byte[] slot) throws IOException {
        try (Disk.File temporary = disk.open(TEMPORARY)) {
            temporary.truncate(0);
            temporary.write(0, slot, 0, NodeFileSlot.SIZE);
            temporary.write(NodeFileSlot.SIZE, slot, 0, NodeFileSlot.SIZE);
            temporary.force();
        }
        disk.rename(TEMPORARY, NAME);
        disk.forceFolder("");
        return disk.open(NAME);
    }

    /** Closes the file; later writes are refused. */
    @Override
    public void close() throws IOException {
        failed = true;
        Disk.File open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
