package dev.huck.runtime.group.placement;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a group's leader hands over to a voter that should lead instead: one with a higher priority, or the group's
 * preferred leader. Priorities never refuse a vote, so they can't leave a group without a leader. Pure.
 */
final class LeaderPreference {
    /** A voter that may have just returned must keep up for this many election timeouts: half a minute by default. */
    static final int STEADY_ELECTION_TIMEOUTS = 25;

    private static final int MAX_BACKOFF_FACTOR = 8;

    private final LongPredicate isUnresponsive;

    /** The other members during this leadership, by store id. */
    private final Map<Long, Follower> followers = new HashMap<>();

    private long term;
    private long earlierCommitIndex;
    private long earlierCommitAt;

    /** The last hand-over, and the factor by which the next one to the same voter waits longer. */
    private long lastTransferee;

    private long lastTransferAt;
    private int backoffFactor = 1;

    private static final class Follower {
        long keepsUpSince;

        /** Whether the member has kept up ever since a moment at which it was not wanted as leader, so it has not just returned. */
        boolean isSteady;

        boolean hasLagged;
    }

    /** @param isUnresponsive whether the leader does not hear from the member with a store id */
    LeaderPreference(LongPredicate isUnresponsive) {
        this.isUnresponsive = isUnresponsive;
    }

    /**
     * Observes the group, and returns the voter that should take over now; null for none. Called regularly on the leader.
     *
     * @param priority the priority of a node's id
     * @param preferred the id of the node that goes first among equal priorities; empty for none
     * @param timeout the maximum election timeout in nanoseconds
     */
    @Nullable
    MemberInfo next(NodeStatus status, ToIntFunction<String> priority, String preferred, long now, long timeout) {
        ToIntFunction<String> rank = id -> 2 * priority.applyAsInt(id) + (id.equals(preferred) ? 1 : 0);
        int ownRank = rank.applyAsInt(status.id());
        observe(status, member -> member.voter() && rank.applyAsInt(member.id()) > ownRank, now, timeout);
        boolean isLastResort = priority.applyAsInt(status.id()) == 0;
        return status.members().stream()
                .filter(member -> member.voter() && rank.applyAsInt(member.id()) > ownRank)
                .filter(member -> isReady(member, isLastResort && priority.applyAsInt(member.id()) > 0, now, timeout))
                .max(Comparator.comparingInt(member -> rank.applyAsInt(member.id())))
                .orElse(null);
    }

    private void observe(NodeStatus status, Predicate<MemberInfo> isWanted, long now, long timeout) {
        boolean isNewTerm = status.term() != term;
        if (isNewTerm) {
            term = status.term();
            followers.clear();
            earlierCommitIndex = 0;
            if (now - lastTransferAt > 2L * STEADY_ELECTION_TIMEOUTS * timeout) {
                lastTransferee = 0; // The last hand-over has lasted.
            }
        }
        boolean checksProgress = isNewTerm || now - earlierCommitAt > timeout;
        followers
                .keySet()
                .retainAll(status.members().stream().map(MemberInfo::storeId).toList());
        for (MemberInfo member : status.members()) {
            Follower follower = followers.get(member.storeId());
            if (follower == null) {
                follower = new Follower();
                follower.keepsUpSince = now;
                followers.put(member.storeId(), follower);
            }
            boolean lags = isUnresponsive.test(member.storeId())
                    || (checksProgress && member.appliedIndex().orElse(earlierCommitIndex) < earlierCommitIndex);
            if (lags || !isWanted.test(member)) {
                follower.keepsUpSince = now;
            }
            follower.hasLagged |= lags && member.voter();
            follower.isSteady = !follower.hasLagged && (follower.isSteady || !isWanted.test(member));
        }
        if (checksProgress) {
            earlierCommitIndex = status.commitIndex();
            earlierCommitAt = now;
        }
    }

    private boolean isReady(MemberInfo member, boolean isUrgent, long now, long timeout) {
        Follower follower = followers.get(member.storeId());
        if (follower == null) {
            return false;
        }
        long timeouts = isUrgent || follower.isSteady ? 2 : STEADY_ELECTION_TIMEOUTS;
        if (member.storeId() == lastTransferee) {
            timeouts = (isUrgent ? 2L : STEADY_ELECTION_TIMEOUTS) * backoffFactor;
        }
        return now - follower.keepsUpSince > timeouts * timeout;
    }

    /** Records a hand-over. Commands wait during each, so one that fails or does not last is repeated ever more rarely. */
    void onTransfer(MemberInfo transferee, long now) {
        backoffFactor = transferee.storeId() == lastTransferee ? Math.min(MAX_BACKOFF_FACTOR, 2 * backoffFactor) : 1;
        lastTransferee = transferee.storeId();
        lastTransferAt = now;
        followers.values().forEach(follower -> follower.keepsUpSince = now);
    }
}
