package dev.huck.runtime.blocking;

import dev.huck.runtime.request.ClientRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Preserves the order of blocked commands across a leader change. A new term cancels all blocked commands, and their
 * nodes send them again, each at its own pace. So a new leader holds back all blocking commands until the cancelled
 * ones have arrived again or a timeout expires, and then proposes them in their old order. Runs only on the event-loop
 * thread.
 */
public final class BlockedCommandOrderKeeper {
    private final List<ClientRequest> held = new ArrayList<>();
    private final Set<Long> connections = new HashSet<>();
    /**
     * The ranks (positions in the old blocking order) of the cancelled commands, and of the commands that have arrived.
     * A command may arrive again before the state machine has cancelled it.
     */
    private final Set<Long> released = new HashSet<>();

    private final Set<Long> resentRanks = new HashSet<>();

    private long term;
    private long holdDeadline;
    private boolean isHolding;
    private boolean knowsAllCancelled;

    /** Returns whether {@link #begin} was called for the given term. */
    public boolean hasBegun(long leaderTerm) {
        return term == leaderTerm;
    }

    /**
     * Starts holding back blocking commands, until the deadline at the latest. Called when this node becomes the
     * leader.
     */
    public void begin(long leaderTerm, long deadline) {
        term = leaderTerm;
        holdDeadline = deadline;
        isHolding = true;
        knowsAllCancelled = false;
    }

    /**
     * Records the ranks of the blocked commands that the state machine cancelled when it applied the first entry of a
     * term.
     */
    public void onCancelled(long ofTerm, Collection<Long> ranks) {
        if (isHolding) {
            released.addAll(ranks);
            knowsAllCancelled |= ofTerm == term;
        }
    }

    /**
     * Holds back a write if it is a blocking command and reordering is in progress; returns whether the write is held.
     */
    public boolean tryHold(ClientRequest write) {
        if (!isHolding || write.rank() == ClientRequest.NO_RANK) {
            return false;
        }
        held.add(write);
        connections.add(write.connection());
        resentRanks.add(write.rank());
        return true;
    }

    /**
     * Whether a write would overtake a held write of the same connection. That can happen once the client's node has
     * given up on the earlier write.
     */
    public boolean wouldBeOvertakenBy(ClientRequest write) {
        return !held.isEmpty() && connections.contains(write.connection());
    }

    /**
     * Whether the held writes should be released by {@link #releaseInOrder}.
     *
     * @param leaderTerm the term in which this node is the leader; 0 if it is not the leader
     */
    public boolean isDue(long leaderTerm, long now) {
        return isHolding && (leaderTerm != term || now - holdDeadline >= 0 || (knowsAllCancelled && areAllResent()));
    }

    private boolean areAllResent() {
        return resentRanks.size() >= released.size() && resentRanks.containsAll(released);
    }

    /** Returns the held writes, longest blocked first, and stops holding writes for this term. */
    public List<ClientRequest> releaseInOrder() {
        List<ClientRequest> all = held.stream()
                .sorted(Comparator.comparingLong(ClientRequest::rank))
                .toList();
        held.clear();
        connections.clear();
        released.clear();
        resentRanks.clear();
        isHolding = false;
        return all;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }
}
