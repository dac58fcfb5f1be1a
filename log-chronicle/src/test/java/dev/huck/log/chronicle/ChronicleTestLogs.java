package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Test helpers that create and read Chronicle logs, and locate records in their files. */
final class ChronicleTestLogs {
    /** A segment size so small that one entry fills a segment. */
    static final long ONE_ENTRY_SEGMENT = 1;

    static final long LARGE_SEGMENT = 64 << 20;

    private ChronicleTestLogs() {}

    static ChronicleLogStore open(Path directory) throws IOException {
        return ChronicleLogStore.open(directory, ChronicleDiskOperations.REAL, LARGE_SEGMENT);
    }

    static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, payload(index, term));
    }

    static byte[] payload(long index, long term) {
        return ("entry " + index + " of term " + term + ", and some more to be damaged")
                .getBytes(StandardCharsets.US_ASCII);
    }

    static List<LogEntry> entries(long from, long to, long term) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> entry(index, term))
                .toList();
    }

    /** Shrinks a store until it can release no more disk space. */
    static void shrink(LogStore store) throws IOException {
        boolean more = true;
        while (more) {
            more = store.shrink();
        }
    }

    /** Reads all entries and returns them as text. */
    static List<String> read(LogStore store) throws IOException {
        List<String> read = new ArrayList<>();
        store.read(store.base().index() + 1, entry -> {
            read.add(describe(entry));
            return true;
        });
        return read;
    }

    /** Reads all intact entries of a damaged log and returns them as text. */
    static List<String> readSkippingDamage(LogStore store) throws IOException {
        List<String> read = new ArrayList<>();
        long next = store.base().index() + 1;
        while (next <= store.last().index()) {
            try {
                next += store.read(next, entry -> read.add(describe(entry)));
            } catch (CorruptLogException e) {
                next = e.through() + 1;
            }
        }
        return read;
    }

    static List<String> described(List<LogEntry> entries) {
        return entries.stream().map(ChronicleTestLogs::describe).toList();
    }

    private static String describe(LogEntry entry) {
        return entry.index() + "@" + entry.term() + ":" + new String(entry.payload(), StandardCharsets.ISO_8859_1);
    }

    /** The file and offset of a record's length prefix. */
    record RecordLocation(Path file, long offset) {
        /** Overwrites bytes at an offset relative to the record's length prefix. */
        void write(long at, byte... bytes) throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(file().toFile(), "rw")) {
                file.seek(offset + at);
                file.write(bytes);
            }
        }

        void flip(long at) throws IOException {
            flip(at, 0x10);
        }

        void flip(long at, int bits) throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(file().toFile(), "rw")) {
                file.seek(offset + at);
                int found = file.read();
                file.seek(offset + at);
                file.write(found ^ bits);
            }
        }

        void truncateHere() throws IOException {
            try (RandomAccessFile file = new RandomAccessFile(file().toFile(), "rw")) {
                file.setLength(offset);
            }
        }
    }

    /** Finds the newest record with the given type and log index. */
    static RecordLocation find(Path directory, ChronicleRecordType kind, long index) throws IOException {
        RecordLocation found = null;
        for (ChronicleSegment segment : ChronicleSegment.list(directory)) {
            try (ChronicleSegmentReader reader = new ChronicleSegmentReader(segment)) {
                for (ChronicleRecordHeader header = reader.next(); header != null; header = reader.next()) {
                    if (header.type() == kind && header.index() == index) {
                        found = new RecordLocation(segment.file(), reader.offset());
                    }
                }
            }
            segment.close();
        }
        if (found == null) {
            throw new IOException("no " + kind + " record of " + index);
        }
        return found;
    }

    /** Returns the directory of the existing queue that starts with the given segment number. */
    static Path queue(Path log, int first) throws IOException {
        String prefix = String.format(Locale.ROOT, "queue-%08x-", first);
        return ChronicleSegment.queues(log).stream()
                .filter(queue -> queue.getFileName().toString().startsWith(prefix))
                .findAny()
                .orElseThrow();
    }

    /** Rewrites an entry's record with an unknown format version and a valid checksum. */
    static void writeUnknownFormat(Path directory, long index) throws IOException {
        RecordLocation record = find(directory, ChronicleRecordType.ENTRY, index);
        byte[] header = new byte[ChronicleRecordCodec.HEADER_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(record.file().toFile(), "r")) {
            file.seek(record.offset() + Integer.BYTES);
            file.readFully(header);
        }
        header[4] = 9;
        new ChronicleRecordCodec(new ChronicleSegment(0, record.file()).key())
                .writeHeaderChecksum(header, record.offset());
        record.write(Integer.BYTES, header);
    }

    static List<Path> segmentFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".cq4"))
                    .sorted()
                    .toList();
        }
    }
}
