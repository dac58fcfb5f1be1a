package dev.huck.runtime.backup;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.Checksums;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file of consecutive committed entries, to which one node appends. Each record is: the payload's length (4 bytes),
 * index (8), term (8), the payload's CRC32C (4), the CRC32C of those fields (4), and the payload. An incomplete last
 * record is no damage, because the node may be writing it, or may have been killed.
 *
 * @param first the index of the first entry
 * @param writer the store id of the node that writes the file
 */
record ArchiveSegment(BackupPath file, long first, long writer) {
    private static final int HEADER_BYTES = 28;
    private static final int INDEX_OFFSET = 4;
    private static final int TERM_OFFSET = 12;
    private static final int BUFFER_BYTES = 1 << 16;

    /** Receives entries in order. */
    @FunctionalInterface
    interface EntryVisitor {
        /** Returns whether further entries are wanted. */
        boolean visit(LogEntry entry) throws IOException;
    }

    /**
     * How the reading of a segment has ended.
     *
     * @param next the index after the last record that was read
     * @param isStopped whether the visitor wanted no further entry
     * @param isDamaged whether the record of entry {@code next} is damaged
     */
    record End(long next, boolean isStopped, boolean isDamaged) {}

    /**
     * Appends entries durably, and verifies them by reading them back.
     *
     * @param offset the length after the last successful call, beyond which the file is overwritten; 0 creates the file
     * @throws NoSuchFileException if the file has been deleted
     */
    long append(long offset, List<LogEntry> entries) throws IOException {
        long length;
        try (FileChannel channel = offset == 0
                ? ArchiveFiles.create(file.local())
                : FileChannel.open(file.local(), StandardOpenOption.WRITE)) {
            if (channel.size() < offset) {
                throw new NoSuchFileException(file.toString(), null, "its end was cut off");
            }
            OutputStream out =
                    new BufferedOutputStream(Channels.newOutputStream(channel.position(offset)), BUFFER_BYTES);
            for (LogEntry entry : entries) {
                byte[] payload = entry.payload();
                out.write(headerOf(entry));
                for (int at = 0; at < payload.length; at += BUFFER_BYTES) {
                    out.write(payload, at, Math.min(BUFFER_BYTES, payload.length - at));
                }
            }
            out.flush();
            channel.force(false);
            length = channel.position();
        }
        if (offset == 0) {
            ArchiveFiles.syncParent(file.local());
        }
        long index = entries.get(0).index();
        if (read(offset, index, index, entry -> true).next() != index + entries.size()) {
            throw new IOException(file + " does not contain what was just written to it");
        }
        return length;
    }

    /** Returns the bytes that precede an entry's payload. */
    static byte[] headerOf(LogEntry entry) {
        byte[] payload = entry.payload();
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putInt(payload.length).putLong(entry.index()).putLong(entry.term());
        header.putInt(Checksums.of(payload, 0, payload.length));
        return Checksums.putTrailer(header.array());
    }

    /** Passes the entries from an index on to a visitor, until the file ends or is damaged. */
    End read(long from, EntryVisitor visitor) throws IOException {
        return read(0, first, from, visitor);
    }

    private End read(long offset, long indexAtOffset, long from, EntryVisitor visitor) throws IOException {
        long next = indexAtOffset;
        try (SeekableByteChannel channel = file.newByteChannel()) {
            long remaining = channel.size() - offset;
            InputStream in = new BufferedInputStream(Channels.newInputStream(channel.position(offset)), BUFFER_BYTES);
            for (; remaining >= HEADER_BYTES; next++) {
                ByteBuffer header = ByteBuffer.wrap(readFully(in, HEADER_BYTES));
                int length = header.getInt();
                long index = header.getLong();
                long term = header.getLong();
                int payloadChecksum = header.getInt();
                if (!Checksums.hasValidTrailer(header.array()) || index != next || length <= 0) {
                    return new End(next, false, true);
                }
                remaining -= HEADER_BYTES + (long) length;
                if (remaining < 0) {
                    break;
                }
                if (index < from) {
                    in.skipNBytes(length);
                    continue;
                }
                byte[] payload = readFully(in, length);
                if (payloadChecksum != Checksums.of(payload, 0, length)) {
                    return new End(next, false, true);
                }
                if (!visitor.visit(new LogEntry(index, term, payload))) {
                    return new End(next + 1, true, false);
                }
            }
        }
        return new End(next, false, false);
    }

    /** Returns the term of the first entry; 0 if its header is incomplete or damaged. */
    long firstTerm() throws IOException {
        try (InputStream in = file.newInputStream()) {
            byte[] header = in.readNBytes(HEADER_BYTES);
            return header.length == HEADER_BYTES && Checksums.hasValidTrailer(header)
                    ? ByteBuffer.wrap(header).getLong(TERM_OFFSET)
                    : 0;
        }
    }

    /** Searches a damaged file at every offset for the header of an entry with at least the given index. */
    boolean hasHeaderFrom(long index) throws IOException {
        try (InputStream in = new BufferedInputStream(file.newInputStream(), BUFFER_BYTES)) {
            long maxIndex = first + file.size() / HEADER_BYTES;
            byte[] window = new byte[HEADER_BYTES];
            ByteBuffer header = ByteBuffer.wrap(window);
            for (int read = in.read(); read >= 0; read = in.read()) {
                System.arraycopy(window, 1, window, 0, HEADER_BYTES - 1);
                window[HEADER_BYTES - 1] = (byte) read;
                long found = header.getLong(INDEX_OFFSET);
                if (found >= index && found <= maxIndex && Checksums.hasValidTrailer(window)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Reads in pieces, because a channel keeps a direct buffer as large as its largest read. */
    private byte[] readFully(InputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; at += BUFFER_BYTES) {
            int wanted = Math.min(BUFFER_BYTES, length - at);
            if (in.readNBytes(bytes, at, wanted) < wanted) {
                throw new EOFException(file + " has become shorter");
            }
        }
        return bytes;
    }

    /** Deletes the file, and the {@linkplain ArchivedOutcomes outcomes} beside it. */
    void delete() throws IOException {
        ArchivedOutcomes.fileOf(this).deleteIfExists();
        file.deleteIfExists();
    }

    /** Describes the damage at which reading has ended. */
    NodeDirectory.Damage damage(End end) {
        return new NodeDirectory.Damage(file.name(), end.next(), end.next(), "the record is damaged");
    }
}
