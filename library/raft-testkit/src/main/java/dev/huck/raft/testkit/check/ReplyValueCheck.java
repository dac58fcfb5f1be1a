package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that every reply equals the result of replaying the log up to the reply's position. So reads return a
 * committed state, at every consistency level (Raft §8; dissertation §6.4).
 */
public final class ReplyValueCheck {
    private final InvariantViolationReporter report;
    private final StateMachineSafetyCheck applied;

    public ReplyValueCheck(InvariantViolationReporter report, StateMachineSafetyCheck applied) {
        this.report = report;
        this.applied = applied;
    }

    private record PositionedOperation(long position, SimClientOperation operation) {}

    /** Checks the replies of all operations of a run. */
    public void check(List<SimClientOperation> operations) {
        List<PositionedOperation> ordered = new ArrayList<>();
        for (SimClientOperation operation : operations) {
            long position = operation.isWrite() ? applied.positionOf(operation.id) : operation.position;
            if (position > 0 || (operation.outcome == OperationOutcome.DONE && !operation.isWrite())) {
                ordered.add(new PositionedOperation(position, operation));
            }
        }
        // At the same position, a read is ordered after the write whose result it returns.
        ordered.sort(
                Comparator.comparingLong(PositionedOperation::position).thenComparing(at -> !at.operation.isWrite()));
        Map<Integer, Long> values = new HashMap<>();
        for (PositionedOperation at : ordered) {
            SimClientOperation operation = at.operation;
            long value = operation.kind.apply(values.getOrDefault(operation.key, 0L), operation.id);
            values.put(operation.key, value);
            if (operation.outcome == OperationOutcome.DONE && operation.value != value) {
                report.violated("values", operation + " should have returned " + Long.toHexString(value));
            }
        }
    }
}
