package dev.huck.raft.testkit.check;

import dev.huck.raft.core.check.Report;
import dev.huck.raft.testkit.check.ClientOperation.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that every reply equals the result of replaying the log up to the reply's position. So reads return a
 * committed state, at every consistency level (Raft §8; dissertation §6.4).
 */
public final class ReadValues {
    private final Report report;
    private final AppliedHistory applied;

    public ReadValues(Report report, AppliedHistory applied) {
        this.report = report;
        this.applied = applied;
    }

    private record At(long position, ClientOperation operation) {}

    /** Checks the replies of all operations of a run. */
    public void check(List<ClientOperation> operations) {
        List<At> ordered = new ArrayList<>();
        for (ClientOperation operation : operations) {
            long position = operation.isWrite() ? applied.positionOf(operation.id) : operation.position;
            if (position > 0 || (operation.outcome == Outcome.DONE && !operation.isWrite())) {
                ordered.add(new At(position, operation));
            }
        }
        // At the same position, a read is ordered after the write whose result it returns.
        ordered.sort(Comparator.comparingLong(At::position).thenComparing(at -> !at.operation.isWrite()));
        Map<Integer, Long> values = new HashMap<>();
        for (At at : ordered) {
            ClientOperation operation = at.operation;
            long value = operation.kind.apply(values.getOrDefault(operation.key, 0L), operation.id);
            values.put(operation.key, value);
            if (operation.outcome == Outcome.DONE && operation.value != value) {
                report.violated("values", operation + " should have returned " + Long.toHexString(value));
            }
        }
    }
}
