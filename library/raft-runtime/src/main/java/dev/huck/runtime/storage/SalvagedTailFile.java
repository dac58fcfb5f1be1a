package dev.huck.runtime.storage;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code remnant}: the intact entries that were truncated from a damaged log, kept until the log is complete
 * again. Header: format (4 bytes), the last entry before the truncation point (index 8, term 8), the log's last entry
 * (16), CRC32C of all this (4). Then the entries: length of the payload (4), index (8), term (8), payload, CRC32C of
 * all this (4). Numbers are big-endian.
 *
 * <p><b>Durability.</b> The file is renamed to its final name once it is synced, so it is either complete or missing.
 * Entries in it that are damaged later are lost as well.
 *
 * <p><b>Threading.</b> One thread at a time.
 */
public final class SalvagedTailFile implements AutoCloseable {
    private static final String NAME = "remnant";
    private static final String TEMPORARY = "remnant.tmp";
    private static final String DAMAGED = "remnant.bad";
    private static final int FORMAT = 1;
    private static final int CHECKSUM = 4;
    private static final int HEADER = 4 + 4 * 8 + CHECKSUM;
    private static final int ENTRY_HEADER = 4 + 8 + 8;
    /** The in-memory index records a file offset at intervals of about this many bytes. */
    private static final int INDEX_INTERVAL_BYTES = 64 << 10;

    private final Disk disk;
    private final Disk.File file;
    private final SalvagedTail salvagedTail;
    /** File offsets of some entries, by index; the other entries are found by reading on from there. */
    private final TreeMap<Long, Long> offsets = new TreeMap<>();

    private SalvagedTailFile(Disk disk, Disk.File file, SalvagedTail salvagedTail) {
        this.disk = disk;
        this.file = file;
        this.salvagedTail = salvagedTail;
    }

    /** Writes the file with the salvaged tail of a damaged log. */
    public static final class Writer implements AutoCloseable {
        private final Disk disk;
        private final Disk.File file;
        private long position;

        /**
         * Starts writing; an existing salvaged tail stays until {@link #publish}.
         *
         * @param before the last entry before the cut
         * @param last the log's last entry
         */
        public Writer(Disk disk, LogPosition before, LogPosition last) throws IOException {
            this.disk = disk;
            this.file = disk.open(TEMPORARY);
            file.truncate(0);
            byte[] header = new byte[HEADER];
            ByteBuffer out = ByteBuffer.wrap(header);
            out.putInt(FORMAT).putLong(before.index()).putLong(before.term());
            out.putLong(last.index()).putLong(last.term());
            write(header);
        }

        /**
         * Adds an intact entry.
         *
         * @param entry later than all previous ones
         */
        public void add(LogEntry entry) throws IOException {
            byte[] record = new byte[Math.toIntExact(length(entry))];
            ByteBuffer out = ByteBuffer.wrap(record);
            out.putInt(entry.payload().length).putLong(entry.index()).putLong(entry.term());
            out.put(entry.payload());
            write(record);
        }

        private void write(byte[] record) throws IOException {
            file.write(position, Checksums.putTrailer(record), 0, record.length);
            position += record.length;
        }

        /**
         * Renames the file to its final name, replacing an existing one. Durable on return.
         *
         * @throws IOException if it may not be durable
         */
        public void publish() throws IOException {
            file.force();
            disk.rename(TEMPORARY, NAME);
            disk.forceFolder("");
        }

        /** Deletes the file unless it was {@linkplain #publish published}. */
        @Override
        public void close() throws IOException {
            file.close();
            disk.delete(TEMPORARY);
        }
    }

    /**
     * Whether the directory has a salvaged tail.
     *
     * @return also true if it is damaged
     */
    public static boolean existsIn(Disk disk) throws IOException {
        return disk.list("").contains(NAME);
    }

    /**
     * Opens the existing salvaged tail.
     *
     * @return the file; null if there is none
     * @throws CorruptSalvagedTailException if it is no longer known where the log ended
     */
    public static @Nullable SalvagedTailFile open(Disk disk) throws IOException {
        if (!existsIn(disk)) {
            return null;
        }
        Disk.File file = disk.open(NAME);
        SalvagedTailFile opened = null;
        try {
            byte[] bytes = new byte[HEADER];
            if (!FileReads.tryReadFully(file, 0, bytes, 0, HEADER) || !Checksums.hasValidTrailer(bytes)) {
                throw new CorruptSalvagedTailException(
                        "the file " + NAME + ", which records where a damaged log ended, is damaged");
            }
            ByteBuffer header = ByteBuffer.wrap(bytes);
            int format = header.getInt();
            if (format != FORMAT) {
                throw new IOException(
                        "the file " + NAME + " has format " + format + "; this version of Huck reads " + FORMAT);
            }
            LogPosition before = new LogPosition(header.getLong(), header.getLong());
            LogPosition last = new LogPosition(header.getLong(), header.getLong());
            SalvagedTailFile found = new SalvagedTailFile(disk, file, new SalvagedTail(before, last));
            found.buildIndex();
            opened = found;
            return opened;
        } finally {
            if (opened == null) {
                file.close();
            }
        }
    }

    /** Indexes the entries up to the first damaged one; entries after that can't be located. */
    private void buildIndex() throws IOException {
        long position = HEADER;
        long remembered = Long.MIN_VALUE / 2;
        LogEntry entry = entryAt(position);
        while (entry != null) {
            salvagedTail.add(entry);
            if (position - remembered >= INDEX_INTERVAL_BYTES) {
                offsets.put(entry.index(), position);
                remembered = position;
            }
            position += length(entry);
            entry = entryAt(position);
        }
    }

    /**
     * @return the description of the file's entries; the caller may modify it
     */
    public SalvagedTail salvagedTail() {
        return salvagedTail;
    }

    /**
     * Reads consecutive entries from the salvaged tail.
     *
     * @param from index of the first
     * @param maxBytes stop after this many bytes; at least one entry
     * @return consecutive entries; empty if the first is missing or has been damaged meanwhile
     */
    public List<LogEntry> read(long from, long maxBytes) throws IOException {
        List<LogEntry> found = new ArrayList<>();
        Map.Entry<Long, Long> place = offsets.floorEntry(from);
        long position = place == null ? HEADER : place.getValue();
        long bytes = 0;
        LogEntry entry = entryAt(position);
        while (entry != null && entry.index() <= from + found.size() && bytes < maxBytes) {
            if (entry.index() == from + found.size()) {
                found.add(entry);
                bytes += entry.cost();
            }
            position += length(entry);
            entry = entryAt(position);
        }
        return found;
    }

    private static long length(LogEntry entry) {
        return (long) ENTRY_HEADER + entry.payload().length + CHECKSUM;
    }

    /** Returns the entry at a position; null at the end, or if it is damaged. */
    private @Nullable LogEntry entryAt(long position) throws IOException {
        byte[] header = new byte[ENTRY_HEADER];
        if (!FileReads.tryReadFully(file, position, header, 0, ENTRY_HEADER)) {
            return null;
        }
        int length = ByteBuffer.wrap(header).getInt();
        if (length < 0 || length > file.length() - position - ENTRY_HEADER - CHECKSUM) {
            return null;
        }
        byte[] record = new byte[ENTRY_HEADER + length + CHECKSUM];
        if (!FileReads.tryReadFully(file, position, record, 0, record.length) || !Checksums.hasValidTrailer(record)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(record).position(4);
        long index = in.getLong();
        long term = in.getLong();
        byte[] payload = new byte[length];
        in.get(payload);
        return new LogEntry(index, term, payload);
    }

    /**
     * Deletes the file, once the log is complete again and synced. If a crash undoes the deletion, the next start
     * notices that the file is obsolete.
     */
    public void delete() throws IOException {
        close();
        disk.delete(NAME);
    }

    /** Deletes an existing salvaged tail whose missing entries are no longer needed. */
    public static void delete(Disk disk) throws IOException {
        disk.delete(NAME);
        disk.forceFolder("");
    }

    /**
     * Renames a damaged salvaged tail instead of deleting it: it may hold the last copy of some entries, which an
     * operator may want to inspect.
     *
     * @return its new name
     */
    public static String setAside(Disk disk) throws IOException {
        disk.rename(NAME, DAMAGED);
        disk.forceFolder("");
        return DAMAGED;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
