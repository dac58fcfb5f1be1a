package dev.huck.log.chronicle;

import dev.huck.log.chronicle.RecordHeader.UnknownFormatException;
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
final class Recovery {
    private final SyncedMark mark;
    private LogView log = LogView.EMPTY;

    /** The highest queue position that is known to have been synced. */
    private long durable;

    /** Whether a bounds record was lost, and no later bounds record has been read yet. */
    private boolean uncertain;

    /** Describes the latest damage, for error messages about lost entries. */
    private String why = "";

    private Recovery(SyncedMark mark) {
        this.mark = mark;
        this.durable = mark.place();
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
    static LogView recover(Path directory, List<Segment> segments, SyncedMark mark) throws IOException {
        Recovery recovery = new Recovery(mark);
        int before = -1;
        for (Segment segment : segments) {
            recovery.lookForMissing(directory, before, segment.number());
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
    private void lookForMissing(Path directory, int before, int number) {
        if (number > before + 1) {
            String missing = directory + ": there is no segment between numbers " + before + " and " + number;
            why = why.isEmpty() ? missing : why + "; or it was elsewhere: " + missing;
        }
    }

    private void read(Segment segment, boolean newest) throws IOException {
        try (SegmentReader reader = new SegmentReader(segment)) {
            new Scan(reader, newest).run();
        } catch (UnknownFormatException e) {
            throw new IOException(segment.file() + ": " + e.getMessage(), e);
        }
    }

    private void finish(Path directory, int newest) throws CorruptLogException {
        if (Place.segment(mark.place()) > newest) {
            lookForMissing(directory, newest, Place.segment(mark.place()) + 1);
            applyMark(true);
        }
        if (uncertain) {
            throw new CorruptLogException(
                    why + "; a change of the log's bounds is lost with it, so they are unknown", 0);
        }
    }

    /**
     * Adopts the log's bounds from the sync marker.
     *
     * @param last whether no records follow the marker's position
     */
    private void applyMark(boolean last) throws CorruptLogException {
        if (last && !mark.isCurrent()) {
            throw new CorruptLogException(
                    why + "; data that had been synced is missing there, so the last entry is unknown",
                    log.last().index() + 1);
        }
        apply(mark.ends(), mark.ends().cuts().changes());
    }

    /**
     * Adopts bounds that were read from a record or from the sync marker.
     *
     * @param before the count of bounds changes just before these bounds were written
     */
    private void apply(Ends ends, int before) throws CorruptLogException {
        boolean simple = !uncertain
                && before == log.cuts().changes()
                && ends.base().index() >= log.base().index()
                && ends.last().index() <= log.last().index();
        log = simple ? log.withEnds(ends) : select(ends);
        uncertain = false;
        Run newest = log.runs().size() == 0 ? null : log.runs().get(log.runs().size() - 1);
        if (newest != null
                && newest.term() != Run.UNKNOWN
                && newest.term() != ends.last().term()) {
            throw new CorruptLogException(
                    "entry " + ends.last().index() + " has term " + newest.term() + ", but term "
                            + ends.last().term() + " according to a later record: " + why,
                    ends.last().index());
        }
    }

    /** Returns the entries read so far that lie within these bounds, with the gaps marked as lost. */
    private LogView select(Ends ends) {
        LogView selected = new LogView(ends.base(), ends.base(), ends.cuts(), Runs.NONE);
        for (int i = 0; i < log.runs().size(); i++) {
            Run run = log.runs().get(i);
            long first = Math.max(run.first(), ends.base().index() + 1);
            long end = Math.min(log.end(i), ends.last().index());
            end = Math.min(end, ends.cuts().firstDead(run.place()) - 1);
            if (first <= end) {
                selected = selected.withLostBefore(first, run.term(), why).withRun(run, end);
            }
        }
        return selected.last().index() < ends.last().index() ? selected.withLost(ends.last(), why) : selected;
    }

    /** The state of recovery while it reads one segment. */
    private final class Scan {
        private final SegmentReader reader;
        private final boolean newest;

        /** The queue position at which the next record is expected. */
        private long place;

        // These fields describe a multi-record entry whose last part has not been read yet.
        private int parts;
        private long partsPlace;
        private long partsOffset;
        private @Nullable LogPosition partsOf;
        private @Nullable String partsDamage;

        Scan(SegmentReader reader, boolean newest) {
            this.reader = reader;
            this.newest = newest;
            this.place = Place.of(reader.segment().number(), 0);
        }

        void run() throws IOException {
            for (RecordHeader header = reader.next(); header != null; header = reader.next()) {
                boolean missing = header.place() != place;
                String damage = reader.payload() == null ? reader.damage() : null;
                if ((missing && isTorn(place)) || (damage != null && isTorn(header.place()))) {
                    return;
                }
                if (missing) {
                    why = reader.gap();
                }
                if (mark.place() >= place && mark.place() < header.place()) {
                    applyMark(false);
                }
                apply(header, damage);
                if (uncertain && mark.place() == header.place()) {
                    applyMark(false);
                }
                place = header.place() + 1;
                reader.segment().reached(reader.end());
            }
            why = reader.gap();
            if (Place.segment(mark.place()) == reader.segment().number() && mark.place() >= place) {
                applyMark(newest);
                // The damaged end of the file is kept, so that tools can inspect it.
                reader.segment().reached(Files.size(reader.segment().file()));
            } else if (newest && isUnreadable()) {
                throw new CorruptLogException(
                        why + "; the disk can't read what is there, so the last entry is unknown",
                        log.last().index() + 1);
            }
        }

        /** Whether a damaged record is a torn write, which means that it was never synced. */
        private boolean isTorn(long damaged) throws IOException {
            if (newest && durable < damaged) {
                try (SegmentReader rest = new SegmentReader(reader.segment())) {
                    rest.moveTo(reader.offset());
                    for (RecordHeader later = rest.next(); later != null; later = rest.next()) {
                        durable = Math.max(durable, later.durable());
                    }
                }
            }
            return newest && durable < damaged && !isUnreadable();
        }

        /**
         * Whether the disk can't read a sector after the last intact record. That sector was written, and its entries
         * may have been acknowledged without a sync.
         */
        private boolean isUnreadable() {
            return reader.unreadable() >= reader.segment().bytes();
        }

        private void apply(RecordHeader header, @Nullable String damage) throws IOException {
            LogPosition position = new LogPosition(header.index(), header.term());
            boolean isKnown = header.changes() == log.cuts().changes();
            switch (header.kind()) {
                case SEGMENT, BOUNDS -> {
                    Slice payload = reader.payload();
                    if (payload != null) {
                        Recovery.this.apply(
                                Ends.decode(position, header.changes(), payload.buffer()),
                                header.kind() == Kind.BOUNDS ? header.changes() - 1 : header.changes());
                    } else if (!isKnown || !position.equals(log.last())) {
                        why = reader.damage();
                        missedChange(header);
                    }
                }
                case PART, ENTRY -> {
                    if (!isKnown) {
                        missedChange(header);
                    }
                    applyPart(header, position, damage);
                }
            }
        }

        /** Notes that a bounds record is lost, which makes the log's state before this record uncertain. */
        private void missedChange(RecordHeader header) {
            uncertain = true;
            log = log.withChanges(header.changes());
        }

        private void applyPart(RecordHeader header, LogPosition entry, @Nullable String damage) throws IOException {
            if (header.part() == 0) {
                partsDamage = null;
            } else if (header.part() != parts || !entry.equals(partsOf)) {
                partsDamage = why;
            }
            if (header.part() == 0 || !entry.equals(partsOf)) {
                partsOf = entry;
                partsPlace = header.place();
                partsOffset = reader.offset();
            }
            if (damage != null) {
                partsDamage = damage;
            }
            parts = header.part() + 1;
            if (header.kind() == Kind.ENTRY) {
                applyEntry(entry);
                parts = 0;
            }
        }

        private void applyEntry(LogPosition entry) throws IOException {
            if (uncertain) {
                log = log.before(entry.index());
            } else if (entry.index() <= log.last().index()
                    || entry.term() < log.last().term()) {
                throw new CorruptLogException(
                        segment() + ": entry " + entry.index() + " of term " + entry.term() + " does not follow entry "
                                + log.last().index() + " of term " + log.last().term(),
                        entry.index());
            }
            log = log.withLostBefore(entry.index(), entry.term(), why);
            log = partsDamage == null
                    ? log.withEntry(entry, reader.segment(), partsPlace, partsOffset)
                    : log.withDamaged(entry, reader.segment(), partsPlace, partsDamage);
        }

        private String segment() {
            return reader.segment().file() + ", offset " + reader.offset();
        }
    }
}
