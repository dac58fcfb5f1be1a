package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks linearizability: an operation that starts after another operation was answered takes effect after that
 * operation (Raft §8; dissertation §6.3, for reads §6.4). A read that may be stale must be as recent as its staleness
 * bound requires. The state machine's replies contain their log position, so no search is needed, and a stale read is
 * detected even if its value happens to be right.
 */
public final class RealTimeOrderCheck {
    private final InvariantViolationReporter report;
    /** Maps a time to the highest log position that any client had seen by then. */
    private final TreeMap<Long, Long> history = new TreeMap<>();

    private long highestSeen;

    public RealTimeOrderCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /** Returns the highest log position that any client has seen. */
    public long highestSeen() {
        return highestSeen;
    }

    /**
     * Returns the earliest log position that an operation may reflect if it starts now.
     *
     * @param consistency the read consistency; {@code HIGH} for a write
     * @param since a read at {@code LOW} must reflect everything that clients had seen by this time; negative for no
     *     bound
     * @param minIndex a read at {@code LOW} must reflect the log up to this index
     */
    public long minPosition(Consistency consistency, long since, long minIndex) {
        if (consistency != Consistency.LOW) {
            return highestSeen;
        }
        Map.Entry<Long, Long> then = since < 0 ? null : history.floorEntry(since);
        return Math.max(then == null ? 0 : then.getValue(), StateMachineSafetyCheck.position(minIndex, 0));
    }

    /**
     * Checks the reply that a client has received.
     *
     * @param operation the operation, whose minimum position was computed by {@link #minPosition}
     */
    public void answered(SimClientOperation operation) {
        // Every write has its own position; several reads may return the same state.
        long least = operation.isWrite() ? operation.minPosition + 1 : operation.minPosition;
        if (operation.position < least) {
            report.violated(
                    operation.consistency == Consistency.LOW ? "staleness" : "linearizability",
                    operation + " began when " + (operation.minPosition >> 16) + "." + (operation.minPosition & 0xffff)
                            + " was the minimum position");
        }
        if (operation.position > highestSeen) {
            highestSeen = operation.position;
            history.put(operation.returned, highestSeen);
        }
    }
}
