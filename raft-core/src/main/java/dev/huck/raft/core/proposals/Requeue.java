package dev.huck.raft.core.proposals;

import dev.huck.raft.core.contract.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets commands that waited under the last leader keep their order. A new term ends them, and their nodes send them again, each at its
 * own pace. So a new leader holds all writes that may wait until those are back, or its patience has ended. Loop stage only.
 */
public final class Requeue {
    private final List<Request> held = new ArrayList<>();
    private final Set<Long> connections = new HashSet<>();
    /** The ranks of the commands that have ended, and of those that are here. One may be back before the machine has ended it. */
    private final Set<Long> released = new HashSet<>();

    private final Set<Long> arrived = new HashSet<>();

    private long term;
    private long until;
    private boolean isOpen;
    private boolean knowsAll;

    /** Returns whether this node has begun to lead in a term, as far as this object knows. */
    public boolean hasBegun(long leadsIn) {
        return term == leadsIn;
    }

    /** This node has begun to lead, and waits for commands until a time at the latest. */
    public void begin(long leadsIn, long deadline) {
        term = leadsIn;
        until = deadline;
        isOpen = true;
        knowsAll = false;
    }

    /** The machine has applied the first entry of a term, which has ended the commands with these ranks. */
    public void released(long ofTerm, Collection<Long> ranks) {
        if (isOpen) {
            released.addAll(ranks);
            knowsAll |= ofTerm == term;
        }
    }

    /** Returns whether a write is held from now on. */
    public boolean takes(Request write) {
        if (!isOpen || write.rank() == Request.NO_RANK) {
            return false;
        }
        held.add(write);
        connections.add(write.connection());
        arrived.add(write.rank());
        return true;
    }

    /** Whether a write would overtake one of its connection. That is possible once the client's node has given up the earlier one. */
    public boolean isOvertakenBy(Request write) {
        return !held.isEmpty() && connections.contains(write.connection());
    }

    /**
     * Whether it is time to {@link #end}.
     *
     * @param leadsIn the term in which this node leads; 0 if it does not
     */
    public boolean isDue(long leadsIn, long now) {
        return isOpen && (leadsIn != term || now - until >= 0 || (knowsAll && isEveryoneBack()));
    }

    private boolean isEveryoneBack() {
        return arrived.size() >= released.size() && arrived.containsAll(released);
    }

    /** Returns the writes that were held, the oldest first, and holds no more in this term. */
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
