package dev.huck.raft.testkit.check;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.check.Report;
import java.util.Map;
import java.util.TreeMap;

/**
 * An operation that starts after another one was answered takes effect after it. A read that may be stale is as recent
 * as its bound requires. The machine's replies contain their position in the log, so no search is needed, and a stale
 * read is noticed even if its value happens to be right. This is linearizability (Raft §8; dissertation §6.3, for reads
 * §6.4).
 */
public final class RealTimeOrder {
    private final Report report;
    /** When this became the highest position that any client had seen. */
    private final TreeMap<Long, Long> history = new TreeMap<>();

    private long shown;

    /**
     * A check.
     *
     * @param report told of violations
     */
    public RealTimeOrder(Report report) {
        this.report = report;
    }

    /** @return the highest position that any client has seen */
    public long shown() {
        return shown;
    }

    /**
     * Returns the earliest position that an operation may show if it starts now.
     *
     * @param consistency how it reads; {@code HIGH} for a write
     * @param since for a read at {@code LOW} with a bound: it must include everything that clients had seen by then;
     *     below 0 for none
     * @param minIndex it must include the log up to here
     * @return the position
     */
    public long floor(Consistency consistency, long since, long minIndex) {
        if (consistency != Consistency.LOW) {
            return shown;
        }
        Map.Entry<Long, Long> then = since < 0 ? null : history.floorEntry(since);
        return Math.max(then == null ? 0 : then.getValue(), AppliedHistory.position(minIndex, 0));
    }

    /**
     * A client has received an answer.
     *
     * @param operation the operation; its floor is from {@link #floor}
     */
    public void answered(ClientOperation operation) {
        // Every write has its own position; several reads may show the same state.
        long least = operation.isWrite() ? operation.floor + 1 : operation.floor;
        if (operation.position < least) {
            report.violated(
                    operation.consistency == Consistency.LOW ? "staleness" : "linearizability",
                    operation + " began when " + (operation.floor >> 16) + "." + (operation.floor & 0xffff)
                            + " had to be seen");
        }
        if (operation.position > shown) {
            shown = operation.position;
            history.put(operation.returned, shown);
        }
    }
}
