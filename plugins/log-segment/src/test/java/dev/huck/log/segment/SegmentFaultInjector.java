package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.StoredRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Locates and damages the records of a segment log, for the log store contract. */
final class SegmentFaultInjector implements LogStoreFaults {
    @Override
    public void damage(Path directory, LogEntry entry) throws IOException {
        int flipped = 0;
        for (LogSegment segment : SegmentFilePool.list(directory)) {
            for (StoredRecord record : records(segment, entry.index())) {
                if (record.length() != SegmentRecordHeader.HEADER_BYTES + entry.payload().length) {
                    continue; // The record of a truncated entry that had the same index.
                }
                byte[] bytes = Files.readAllBytes(segment.file());
                bytes[(int) record.offset() + SegmentRecordHeader.HEADER_BYTES + entry.payload().length / 2] ^= 0x10;
                Files.write(segment.file(), bytes);
                flipped++;
            }
        }
        if (flipped == 0) {
            throw new IOException("entry " + entry.index() + " is not in " + directory);
        }
    }

    /** Returns the first and last record of each segment, and the sync marker. */
    @Override
    public List<StoredRecord> records(Path directory) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        for (LogSegment segment : SegmentFilePool.list(directory)) {
            List<StoredRecord> all = records(segment, 0);
            if (!all.isEmpty()) {
                records.add(all.get(0));
                records.add(all.get(all.size() - 1));
            }
        }
        Path mark = directory.resolve(SegmentSyncMarker.FILE);
        records.add(new StoredRecord("mark", mark, 0, (int) Files.size(mark)));
        return records;
    }

    /** Returns a segment's records with the given log index, or all its records if the index is 0. */
    private static List<StoredRecord> records(LogSegment segment, long index) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        try (SegmentReader reader =
                new SegmentReader(segment, new RandomAccessFile(segment.file().toFile(), "r"), 0)) {
            for (SegmentRecordHeader record = reader.next(); record != null; record = reader.next()) {
                if (index == 0 || record.index() == index) {
                    int length = SegmentRecordHeader.HEADER_BYTES + record.length();
                    records.add(new StoredRecord("entry " + record.index(), segment.file(), reader.offset(), length));
                }
            }
        }
        return records;
    }
}
