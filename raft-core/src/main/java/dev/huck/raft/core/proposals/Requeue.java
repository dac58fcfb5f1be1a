package dev.huck.raft.core.proposals;

import dev.huck.raft.core.contract.Request;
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
public final class Requeue {
    private final List<Request> held = new ArrayList<>();
    private final Set<Long> connections = new HashSet<>();
    /**
     * The ranks (positions in the old blocking order) of the cancelled commands, and of the commands that have arrived.
     * A command may arrive again before the state machine has cancelled it.
     */
    private final Set<Long> released = new HashSet<>();

    private final Set<Long> arrived = new HashSet<>();

    private long term;
    private long until;
    private boolean isOpen;
    private boolean knowsAll;

    /** Returns whether {@link #begin} was called for the given term. */
    public boolean hasBegun(long leadsIn) {
        return term == leadsIn;
    }

    /**
     * Starts holding back blocking commands, until the deadline at the latest. Called when this node becomes the
     * leader.
     */
    public void begin(long leadsIn, long deadline) {
        term = leadsIn;
        until = deadline;
        isOpen = true;
        knowsAll = false;
    }

    /**
     * Records the ranks of the blocked commands that the state machine cancelled when it applied the first entry of a
     * term.
     */
    public void released(long ofTerm, Collection<Long> ranks) {
        if (isOpen) {
            released.addAll(ranks);
            knowsAll |= ofTerm == term;
        }
    }

    /**
     * Holds back a write if it is a blocking command and reordering is in progress; returns whether the write is held.
     */
    public boolean takes(Request write) {
        if (!isOpen || write.rank() == Request.NO_RANK) {
            return false;
        }
        held.add(write);
        connections.add(write.connection());
        arrived.add(write.rank());
        return true;
    }

    /**
     * Whether a write would overtake a held write of the same connection. That can happen once the client's node has
     * given up on the earlier write.
     */
    public boolean isOvertakenBy(Request write) {
        return !held.isEmpty() && connections.contains(write.connection());
    }

    /**
     * Whether the held writes should be released by {@link #end}.
     *
     * @param leadsIn the term in which this node is the leader; 0 if it is not the leader
     */
    public boolean isDue(long leadsIn, long now) {
        return isOpen && (leadsIn != term || now - until >= 0 || (knowsAll && isEveryoneBack()));
    }

    private boolean isEveryoneBack() {
        return arrived.size() >= released.size() && arrived.containsAll(released);
    }

    /** Returns the held writes, longest blocked first, and stops holding writes for this term. */
    public List<Request> end() {
        List<Request> all =
                held.stream().sorted(Comparator.comparingLong(Request::rank)).toList();
        held.clear();
        connections.clear();
        released.clear();
        arrived.clear();
        isOpen = false;
        return all;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }
}
