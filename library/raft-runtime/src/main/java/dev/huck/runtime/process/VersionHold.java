package dev.huck.runtime.process;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.env.ReplicaIdentity;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a node's replicas offer no newer versions than those in use, and announce no other schema, so that the
 * previous program can return. Nothing is stored: a release lasts as long as the process, whose program can't change.
 * Thread-safe.
 */
public final class VersionHold {
    /** Why a node holds the versions. Frames contain the constants' positions. */
    public enum Reason {
        NONE,
        /** The node has {@link Options#holdVersion}, and has not been released. */
        UNTIL_RAISED,
        /** The node has {@link Options#protocolMax}, from which only a restart releases it. */
        PROTOCOL_MAX
    }

    /** @param versionsInUse for each kind of group, the newest version that any group of that kind uses */
    private record ClusterView(boolean isHeldByOthers, Map<String, Integer> versionsInUse) {}

    private volatile Reason reason;

    /** Null until this node has polled the other members. */
    private volatile @Nullable ClusterView cluster;

    public VersionHold(Options options) {
        if (SupportedVersions.holdsVersions(options.protocolMax())) {
            reason = Reason.PROTOCOL_MAX;
        } else {
            reason = options.holdVersion() ? Reason.UNTIL_RAISED : Reason.NONE;
        }
    }

    public Reason reason() {
        return reason;
    }

    /** Ends the hold of {@link Options#holdVersion}, and returns whether there was one. */
    public synchronized boolean release() {
        boolean wasHeld = reason == Reason.UNTIL_RAISED;
        if (wasHeld) {
            reason = Reason.NONE;
        }
        return wasHeld;
    }

    /** Records what a poll of the members has found. */
    public void onPolled(boolean isHeldByOthers, Map<String, Integer> versionsInUse) {
        cluster = new ClusterView(isHeldByOthers, Map.copyOf(versionsInUse));
    }

    /**
     * Whether a replica holds its group's versions. A replica of the default kind never does, because it follows the default
     * group. A group of another kind may have no replica on a node with the option, so the other nodes hold it too.
     *
     * @param replica null for the default group
     */
    public boolean holds(@Nullable ReplicaIdentity replica) {
        if (replica == null) {
            return reason != Reason.NONE;
        }
        ClusterView known = cluster;
        return !followsDefaultGroup(replica) && (reason != Reason.NONE || known == null || known.isHeldByOthers());
    }

    /** Whether a replica holds its group's versions only because this node has not polled the other members yet. */
    public boolean isUndecided(@Nullable ReplicaIdentity replica) {
        return reason == Reason.NONE && cluster == null && holds(replica);
    }

    private static boolean followsDefaultGroup(ReplicaIdentity replica) {
        return replica.kind().equals(Groups.DEFAULT);
    }

    /** Lowers a member's limit to the versions in use, if that member holds them. */
    public VersionLimit limit(VersionLimit limit, @Nullable ReplicaIdentity replica, Configuration inUse) {
        if (!holds(replica)) {
            return limit;
        }
        boolean holdsProtocol = replica == null
                && reason == Reason.UNTIL_RAISED
                && !inUse.members().isEmpty();
        return new VersionLimit(holdsProtocol ? inUse.protocol() : limit.protocol(), inUse.machine());
    }

    /**
     * Lowers the limit of a held group's founder to a version that the previous program supports: the one that other
     * groups of the kind use, or else the oldest. A new cluster has no previous program.
     */
    public VersionLimit limitOfFounder(VersionLimit limit, @Nullable ReplicaIdentity replica, VersionRange program) {
        if (replica == null || !holds(replica) || isUndecided(replica)) {
            return limit;
        }
        ClusterView known = cluster;
        Map<String, Integer> inUse = known == null ? Map.of() : known.versionsInUse();
        return new VersionLimit(limit.protocol(), inUse.getOrDefault(replica.kind(), program.oldest()));
    }
}
