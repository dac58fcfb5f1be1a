package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.OutcomeRecord;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Appends to one new segment and to its outcomes, in a folder or in a store. For one thread. */
interface SegmentWriter {
    static SegmentWriter of(ArchiveSegment segment) {
        BackupPath log = segment.file();
        return log.isInStore()
                ? new InStore(
                        segment,
                        new GrowingObject(log.store(), log.key()),
                        new GrowingObject(
                                log.store(), ArchivedOutcomes.fileOf(segment).key()))
                : new InFolder(segment);
    }

    ArchiveSegment segment();

    /** Whether further entries need another segment, given the length of this one. */
    boolean isFull(long length);

    /** See {@link ArchiveSegment#append}. */
    long append(long offset, List<LogEntry> entries) throws IOException;

    /** Writes the queued outcomes, or leaves them for the next segment. */
    void appendOutcomes(ArchiveQueue queue) throws IOException;

    /** Appends to files. */
    record InFolder(ArchiveSegment segment) implements SegmentWriter {
        private static final long MAX_BYTES = 64L << 20;

        @Override
        public boolean isFull(long length) {
            return length >= MAX_BYTES;
        }

        @Override
        public long append(long offset, List<LogEntry> entries) throws IOException {
            return segment.append(offset, entries);
        }

        @Override
        public void appendOutcomes(ArchiveQueue queue) throws IOException {
            List<OutcomeRecord> records = queue.drainOutcomes();
            if (!records.isEmpty()) {
                ArchivedOutcomes.append(segment, records);
            }
        }
    }

    /** Replaces objects. */
    record InStore(ArchiveSegment segment, GrowingObject log, GrowingObject outcomes) implements SegmentWriter {
        @Override
        public boolean isFull(long length) {
            return log.isFull() || outcomes.isFull();
        }

        @Override
        public long append(long offset, List<LogEntry> entries) throws IOException {
            return log.append(entries.stream()
                    .flatMap(entry -> Stream.of(ArchiveSegment.headerOf(entry), entry.payload()))
                    .toList());
        }

        @Override
        public void appendOutcomes(ArchiveQueue queue) throws IOException {
            List<OutcomeRecord> records = outcomes.isFull() ? List.of() : queue.drainOutcomes();
            if (!records.isEmpty()) {
                outcomes.append(records.stream().map(OutcomeRecord::encode).toList());
            }
        }
    }
}
