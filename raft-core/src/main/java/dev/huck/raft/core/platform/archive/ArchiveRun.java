package dev.huck.raft.core.platform.archive;

import dev.huck.raft.api.DirectoryDamage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of reading consecutive entries from an archive, each from the segments of any node that has it.
 *
 * @param next the index after the last entry that was read
 * @param resumesAt the first index of the next segment, if the run has ended at a gap; otherwise 0
 * @param isBroken whether the run has ended at a gap or at damage, so that later entries exist or did exist
 * @param damages the damaged records that were met, including those of which another node has an intact copy
 */
public record ArchiveRun(long next, long resumesAt, boolean isBroken, List<DirectoryDamage> damages) {
    /** Reads from an index until the visitor stops, the archive ends, or no node has the next entry. */
    public static ArchiveRun read(ArchiveFolder archive, long from, ArchiveSegment.EntryVisitor visitor)
            throws IOException {
        List<DirectoryDamage> damages = new ArrayList<>();
        Map<Long, ArchiveSegment> starts = archive.lastSegmentsFrom(from);
        long next = from;
        boolean isAtDamage = false;
        for (ArchiveSegment segment : archive.segments()) {
            if (segment.first() > next) {
                return new ArchiveRun(next, segment.first(), true, damages);
            }
            if (segment.first() <= from && !segment.equals(starts.get(segment.writer()))) {
                continue;
            }
            ArchiveSegment.End end = segment.read(next, visitor);
            if (end.isStopped()) {
                return new ArchiveRun(end.next(), 0, false, damages);
            }
            if (end.next() > next) {
                next = end.next();
                isAtDamage = false;
            }
            if (end.isDamaged()) {
                damages.add(segment.damage(end));
                // Damage at an earlier entry may hide later entries too, unless another copy shows where the log ends.
                isAtDamage |= end.next() == next || next == from;
            }
        }
        return new ArchiveRun(next, 0, isAtDamage, damages);
    }

    /** Describes why a {@linkplain #isBroken broken} run has ended. */
    public String describeBreak() {
        String missing = resumesAt == 0
                ? "entry " + next + " and any later ones can't be read"
                : "entries " + next + " to " + (resumesAt - 1) + " are missing";
        return missing
                + damages.stream()
                        .map(damage -> "; " + damage.file() + " is damaged at entry " + damage.index())
                        .collect(Collectors.joining());
    }
}
