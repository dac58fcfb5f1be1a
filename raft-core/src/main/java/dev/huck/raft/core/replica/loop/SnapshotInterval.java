package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Member;
import java.util.List;

/**
 * The number of bytes by which the log grows between two snapshots. All members have the same log, so they would write large
 * snapshots at the same time, and no quorum would be free of the longer garbage collections that this causes. Each member
 * therefore shortens the first interval that follows a large snapshot, according to its place among the members.
 */
final class SnapshotInterval {
    private final Options options;
    private long bytes;
    private boolean followsLargeSnapshot;

    /** @param snapshotBytes the size of the newest snapshot; 0 if there is none */
    SnapshotInterval(Options options, long snapshotBytes) {
        this.options = options;
        this.bytes = options.snapshotIntervalBytes(snapshotBytes);
        this.followsLargeSnapshot = bytes > options.snapshotEveryBytes();
    }

    long bytes() {
        return bytes;
    }

    /**
     * Gives each member another interval before its first snapshot, unless the options fix the interval.
     *
     * @return whether the interval has changed
     */
    boolean staggerFirst(List<Member> members, long self) {
        long usual = options.snapshotEveryBytes();
        if (options.snapshotIntervalBytes(Long.MAX_VALUE) == usual) {
            return false;
        }
        long later = members.stream().filter(member -> member.storeId() > self).count();
        long before = bytes;
        bytes = usual - usual / (2 * Math.max(1L, members.size())) * later;
        return bytes != before;
    }

    /** Adapts the interval to a new snapshot, and returns whether it has changed. */
    boolean update(long snapshotBytes, List<Member> members, long self) {
        long next = options.snapshotIntervalBytes(snapshotBytes);
        boolean isLarge = next > options.snapshotEveryBytes();
        if (isLarge && !followsLargeSnapshot) {
            long earlier =
                    members.stream().filter(member -> member.storeId() < self).count();
            next = next / Math.max(earlier + 1, members.size()) * (earlier + 1);
        }
        followsLargeSnapshot = isLarge;
        boolean hasChanged = next != bytes;
        bytes = next;
        return hasChanged;
    }
}
