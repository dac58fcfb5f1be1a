package dev.huck.log.chronicle;

import dev.huck.log.chronicle.ChronicleRecordHeader.UnknownFormatException;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the state of a log by reading the records of all segments in order. Changes no file.
 *
 * <p>Damaged or missing records lose only their own entries. The next intact record tells how many entries are missing,
 * and its count of bounds changes tells whether a bounds record was lost too. In that case the next bounds record
 * decides which earlier entries are still in the log. If there is no such record, or if the last entry is unknown, the
 * log can't be opened.
 *
 * <p>Only the newest segment may end in records that were being written when the process died or the power failed. The
 * log is truncated at the first damaged record there that was never synced.
 */
final class ChronicleLogRecovery {
    private final ChronicleSyncMarker mark;
    private ChronicleLogView log = ChronicleLogView.EMPTY;

    /** The highest queue position that is known to have been synced. */
    private long syncedPosition;

    /** Whether a bounds record was lost, and no later bounds record has been read yet. */
    private boolean boundsUncertain;

    /** Describes the latest damage, for error messages about lost entries. */
    private String damageReason = "";

    private ChronicleLogRecovery(ChronicleSyncMarker mark) {
        this.mark = mark;
        this.syncedPosition = mark.queuePosition();
    }

    /**
     * Reads all segments and returns the log's state.
     *
     * @param directory the log's directory
     * @param segments the log's segments, oldest first
     * @param mark the sync marker, which records outside the queue how far the log was synced
     * @throws CorruptLogException if it is uncertain where the log begins or ends
     * @throws IOException if a segment can't be read or has a later format version
     */
    static ChronicleLogView recover(Path directory, List<ChronicleSegment> segments, ChronicleSyncMarker mark)
            throws IOException {
        ChronicleLogRecovery recovery = new ChronicleLogRecovery(mark);
        int before = -1;
        for (ChronicleSegment segment : segments) {
            recovery.noteMissingSegments(directory, before, segment.number());
            recovery.read(segment, segment == segments.get(segments.size() - 1));
            before = segment.number();
        }
        recovery.finish(directory, before);
        return recovery.log;
    }

    /**
     * Remembers a gap in the segment numbers as a possible cause of damage. The gap is harmless if the missing segments
     * held no live entries.
     */
    private void noteMissingSegments(Path directory, int before, int number) {
        if (number > before + 1) {
            String missing = directory + ": there is no segment between numbers " + before + " and " + number;
            damageReason = damageReason.isEmpty() ? missing : damageReason + "; or it was elsewhere: " + missing;
        }
    }

    private void read(ChronicleSegment segment, boolean newest) throws IOException {
        try (ChronicleSegmentReader reader = new ChronicleSegmentReader(segment)) {
            new SegmentScan(reader, newest).run();
        } catch (UnknownFormatException e) {
            throw new IOException(segment.file() + ": " + e.getMessage(), e);
        }
    }

    private void finish(Path directory, int newest) throws CorruptLogException {
        if (ChronicleQueuePosition.segment(mark.queuePosition()) > newest) {
            noteMissingSegments(directory, newest, ChronicleQueuePosition.segment(mark.queuePosition()) + 1);
            applySyncMarker(true);
        }
        if (boundsUncertain) {
            throw new CorruptLogException(
                    damageReason + "; a change of the log's bounds is lost with it, so they are unknown", 0);
        }
    }

    /**
     * Adopts the log's bounds from the sync marker.
     *
     * @param last whether no records follow the marker's position
     */
    private void applySyncMarker(boolean last) throws CorruptLogException {
        if (last && !mark.isCurrent()) {
            throw new CorruptLogException(
                    damageReason + "; data that had been synced is missing there, so the last entry is unknown",
                    log.last().index() + 1);
        }
        apply(mark.bounds(), mark.bounds().truncations().boundsChanges());
    }

    /**
     * Adopts bounds that were read from a record or from the sync marker.
     *
     * @param before the count of bounds changes just before these bounds were written
     */
    private void apply(LogBounds bounds, int before) throws CorruptLogException {
        boolean simple = !boundsUncertain
                && before == log.truncations().boundsChanges()
                && bounds.base().index() >= log.base().index()
                && bounds.last().index() <= log.last().index();
        log = simple ? log.withBounds(bounds) : restrictToBounds(bounds);
        boundsUncertain = false;
        SameTermEntryRun newest =
                log.runs().size() == 0 ? null : log.runs().get(log.runs().size() - 1);
        if (newest != null
                && newest.term() != SameTermEntryRun.UNKNOWN_TERM
                && newest.term() != bounds.last().term()) {
            throw new CorruptLogException(
                    "entry " + bounds.last().index() + " has term " + newest.term() + ", but term "
                            + bounds.last().term() + " according to a later record: " + damageReason,
                    bounds.last().index());
        }
    }

    /** Returns the entries read so far that lie within these bounds, with the gaps marked as lost. */
    private ChronicleLogView restrictToBounds(LogBounds bounds) {
        ChronicleLogView selected =
                new ChronicleLogView(bounds.base(), bounds.base(), bounds.truncations(), SameTermEntryRunList.NONE);
        for (int i = 0; i < log.runs().size(); i++) {
            SameTermEntryRun run = log.runs().get(i);
            long first = Math.max(run.firstIndex(), bounds.base().index() + 1);
            long end = Math.min(log.lastIndexOfRun(i), bounds.last().index());
            end = Math.min(end, bounds.truncations().firstTruncatedIndex(run.queuePosition()) - 1);
            if (first <= end) {
                selected =
                        selected.withLostBefore(first, run.term(), damageReason).withRun(run, end);
            }
        }
        return selected.last().index() < bounds.last().index()
                ? selected.withLost(bounds.last(), damageReason)
                : selected;
    }

    /** The state of recovery while it reads one segment. */
    private final class SegmentScan {
        private final ChronicleSegmentReader reader;
        private final boolean newest;

        /** The queue position at which the next record is expected. */
        private long queuePosition;

        // These fields describe a multi-record entry whose last part has not been read yet.
        private int parts;
        private long firstPartPosition;
        private long firstPartOffset;
        private @Nullable LogPosition partialEntry;
        private @Nullable String partialEntryDamage;

        SegmentScan(ChronicleSegmentReader reader, boolean newest) {
            this.reader = reader;
            this.newest = newest;
            this.queuePosition = ChronicleQueuePosition.of(reader.segment().number(), 0);
        }

        void run() throws IOException {
            for (ChronicleRecordHeader header = reader.next(); header != null; header = reader.next()) {
                boolean missing = header.queuePosition() != queuePosition;
                String damage = reader.payload() == null ? reader.describeDamage() : null;
                if ((missing && isTorn(queuePosition)) || (damage != null && isTorn(header.queuePosition()))) {
                    return;
                }
                if (missing) {
                    damageReason = reader.describeGap();
                }
                if (mark.queuePosition() >= queuePosition && mark.queuePosition() < header.queuePosition()) {
                    applySyncMarker(false);
                }
                apply(header, damage);
                if (boundsUncertain && mark.queuePosition() == header.queuePosition()) {
                    applySyncMarker(false);
                }
                queuePosition = header.queuePosition() + 1;
                reader.segment().setDataEnd(reader.end());
            }
            damageReason = reader.describeGap();
            if (ChronicleQueuePosition.segment(mark.queuePosition())
                            == reader.segment().number()
                    && mark.queuePosition() >= queuePosition) {
                applySyncMarker(newest);
                // The damaged end of the file is kept, so that tools can inspect it.
                reader.segment().setDataEnd(Files.size(reader.segment().file()));
            } else if (newest && isUnreadable()) {
                throw new CorruptLogException(
                        damageReason + "; the disk can't read what is there, so the last entry is unknown",
                        log.last().index() + 1);
            }
        }

        /** Whether a damaged record is a torn write, which means that it was never synced. */
        private boolean isTorn(long damaged) throws IOException {
            if (newest && syncedPosition < damaged) {
                try (ChronicleSegmentReader rest = new ChronicleSegmentReader(reader.segment())) {
                    rest.seek(reader.offset());
                    for (ChronicleRecordHeader later = rest.next(); later != null; later = rest.next()) {
                        syncedPosition = Math.max(syncedPosition, later.syncedPosition());
                    }
                }
            }
            return newest && syncedPosition < damaged && !isUnreadable();
        }

        /**
         * Whether the disk can't read a sector after the last intact record. That sector was written, and its entries
         * may have been acknowledged without a sync.
         */
        private boolean isUnreadable() {
            return reader.lastUnreadableOffset() >= reader.segment().bytes();
        }

        private void apply(ChronicleRecordHeader header, @Nullable String damage) throws IOException {
            LogPosition position = new LogPosition(header.index(), header.term());
            boolean isKnown = header.boundsChanges() == log.truncations().boundsChanges();
            switch (header.type()) {
                case SEGMENT, BOUNDS -> {
                    ByteSlice payload = reader.payload();
                    if (payload != null) {
                        ChronicleLogRecovery.this.apply(
                                LogBounds.decode(position, header.boundsChanges(), payload.buffer()),
                                header.type() == ChronicleRecordType.BOUNDS
                                        ? header.boundsChanges() - 1
                                        : header.boundsChanges());
                    } else if (!isKnown || !position.equals(log.last())) {
                        damageReason = reader.describeDamage();
                        noteLostBoundsRecord(header);
                    }
                }
                case PART, ENTRY -> {
                    if (!isKnown) {
                        noteLostBoundsRecord(header);
                    }
                    applyPart(header, position, damage);
                }
            }
        }

        /** Notes that a bounds record is lost, which makes the log's state before this record uncertain. */
        private void noteLostBoundsRecord(ChronicleRecordHeader header) {
            boundsUncertain = true;
            log = log.withBoundsChanges(header.boundsChanges());
        }

        private void applyPart(ChronicleRecordHeader header, LogPosition entry, @Nullable String damage)
                throws IOException {
            if (header.part() == 0) {
                partialEntryDamage = null;
            } else if (header.part() != parts || !entry.equals(partialEntry)) {
                partialEntryDamage = damageReason;
            }
            if (header.part() == 0 || !entry.equals(partialEntry)) {
                partialEntry = entry;
                firstPartPosition = header.queuePosition();
                firstPartOffset = reader.offset();
            }
            if (damage != null) {
                partialEntryDamage = damage;
            }
            parts = header.part() + 1;
            if (header.type() == ChronicleRecordType.ENTRY) {
                applyEntry(entry);
                parts = 0;
            }
        }

        private void applyEntry(LogPosition entry) throws IOException {
            if (boundsUncertain) {
                log = log.truncatedFrom(entry.index());
            } else if (entry.index() <= log.last().index()
                    || entry.term() < log.last().term()) {
                throw new CorruptLogException(
                        segment() + ": entry " + entry.index() + " of term " + entry.term() + " does not follow entry "
                                + log.last().index() + " of term " + log.last().term(),
                        entry.index());
            }
            log = log.withLostBefore(entry.index(), entry.term(), damageReason);
            log = partialEntryDamage == null
                    ? log.withEntry(entry, reader.segment(), firstPartPosition, firstPartOffset)
                    : log.withDamaged(entry, reader.segment(), firstPartPosition, partialEntryDamage);
        }

        private String segment() {
            return reader.segment().file() + ", offset " + reader.offset();
        }
    }
}
