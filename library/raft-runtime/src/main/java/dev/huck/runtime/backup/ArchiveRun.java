package dev.huck.runtime.backup;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading consecutive entries from an archive, each from the segments of any node that has it.
 *
 * @param next the index after the last entry that was read
 * @param resumesAt the first index of the next segment, if the run has ended at a gap; otherwise 0
 * @param isBroken whether the run has ended at a gap or at damage, so that later entries exist or did exist
 * @param damages the damaged records that were met, including those of which another node has an intact copy
 */
record ArchiveRun(long next, long resumesAt, boolean isBroken, List<NodeDirectory.Damage> damages) {
    /** Reads from an index until the visitor stops, the archive ends, or no node has the next entry. */
    static ArchiveRun read(ArchiveFolder archive, long from, ArchiveSegment.EntryVisitor visitor) throws IOException {
        List<NodeDirectory.Damage> damages = new ArrayList<>();
        List<ArchiveSegment> damaged = new ArrayList<>();
        List<ArchiveSegment> segments = archive.segmentsFrom(from);
        LostEntryFilter filter = new LostEntryFilter(segments, from, visitor);
        boolean isAtDamage = false;
        for (ArchiveSegment segment : segments) {
            long start = filter.next();
            if (segment.first() > start) {
                return new ArchiveRun(start, segment.first(), true, damages);
            }
            ArchiveSegment.End end = segment.read(start, filter);
            if (filter.isStopped()) {
                return new ArchiveRun(filter.next(), 0, false, damages);
            }
            isAtDamage &= filter.next() == start;
            if (end.isDamaged()) {
                damaged.add(segment);
                damages.add(segment.damage(end));
                isAtDamage |= end.next() == filter.next() || filter.next() == from;
            }
        }
        // The copy that has bridged a damaged record may end before the damaged file does.
        for (ArchiveSegment segment : damaged) {
            isAtDamage = isAtDamage || segment.hasHeaderFrom(filter.next());
        }
        return new ArchiveRun(filter.next(), 0, isAtDamage, damages);
    }

    /** Reads all entries that exist from an index on, until the visitor stops. */
    static void readAcrossGaps(ArchiveFolder archive, long from, ArchiveSegment.EntryVisitor visitor)
            throws IOException {
        for (long next = from; next > 0; ) {
            next = read(archive, next, visitor).resumesAt();
        }
    }

    /** Returns null if no node has an intact copy of the entry. */
    static @Nullable LogEntry readOne(ArchiveFolder archive, long index) throws IOException {
        List<LogEntry> found = new ArrayList<>();
        read(archive, index, entry -> !found.add(entry));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Describes why a {@linkplain #isBroken broken} run has ended. */
    String describeBreak() {
        String missing = resumesAt == 0
                ? "entry " + next + " and any later ones can't be read"
                : "entries " + next + " to " + (resumesAt - 1) + " are missing";
        return missing
                + damages.stream()
                        .map(damage -> "; " + damage.file() + " is damaged at entry " + damage.index())
                        .collect(Collectors.joining());
    }
}
