package dev.huck.runtime.backup;

import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.entry.LoggedEntryDecoder;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Where the restore of one archive ends.
 *
 * @param position the position after the last command to restore
 * @param completeUntil the restored data has every write that was acknowledged before this time, in nanoseconds since the epoch
 * @param lastWrite the time of the last entry to restore, which is not after {@code completeUntil}
 * @param reachesPoint whether the archive reaches the point that was asked for; false if there is no point
 * @param isRecorded whether a node has recorded the archive's progress. Otherwise an idle group can't be told from lost entries
 * @param loss describes the entries after the position that did exist, and would be restored; null if none are known
 * @param lead the group's replicated time at the end, minus {@code completeUntil}
 * @param confirmed the latest confirmation in the archive
 * @param doubt why the group's times may not tell which writes were before {@code completeUntil}; null if nothing suggests that
 */
record ArchiveEnd(
        RestorePoint.Position position,
        long completeUntil,
        long lastWrite,
        boolean reachesPoint,
        boolean isRecorded,
        @Nullable String loss,
        long lead,
        ConfirmedTime confirmed,
        @Nullable String doubt) {

    Instant time() {
        return LoggedEntryDecoder.time(completeUntil);
    }

    /** Returns the end before an earlier command. */
    ArchiveEnd movedTo(RestorePoint.Position earlier, long time) {
        return new ArchiveEnd(
                earlier,
                Math.min(time, completeUntil),
                Math.min(time, lastWrite),
                reachesPoint,
                isRecorded,
                loss,
                lead,
                confirmed,
                doubt);
    }

    /** Returns this end before a part of a split command, whose time in this group is later than its real time by {@code ahead}. */
    ArchiveEnd beforePart(long ahead) {
        return reachesPoint
                ? new ArchiveEnd(
                        position,
                        completeUntil - ahead,
                        lastWrite - ahead,
                        true,
                        isRecorded,
                        loss,
                        lead + ahead,
                        confirmed,
                        null)
                : this;
    }

    ArchiveEnd withDoubt(@Nullable String other) {
        return new ArchiveEnd(
                position, completeUntil, lastWrite, reachesPoint, isRecorded, loss, lead, confirmed, other);
    }

    /** Returns the warning about a doubt, to follow the group's name. */
    static String describeDoubt(String doubt) {
        return "may not end where the time suggests, because " + doubt
                + ". For an exact end, give the time that huck-log commands prints for the first command to leave out";
    }

    /** Describes the doubt that arises if a group's times are ahead. */
    static String describeAhead(long nanos) {
        return "its times were ahead by at least " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s";
    }
}
