package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import java.util.List;

/**
 * Checks that clients are told the true outcome of writes: an acknowledged write is in the log at the reported
 * position, and a refused write is not in the log (Raft §8; dissertation §6.3).
 */
public final class WriteOutcomeCheck {
    private final InvariantViolationReporter report;
    private final StateMachineSafetyCheck applied;

    public WriteOutcomeCheck(InvariantViolationReporter report, StateMachineSafetyCheck applied) {
        this.report = report;
        this.applied = applied;
    }

    /** Checks a whole history, once all state machines have applied the whole log. */
    public void check(List<SimClientOperation> operations) {
        for (SimClientOperation operation : operations) {
            if (!operation.isWrite()) {
                continue;
            }
            long position = applied.positionOf(operation.id);
            if (operation.outcome == OperationOutcome.DONE && position != operation.position) {
                report.violated(
                        "acknowledged writes are never lost", operation + " is in the log at position " + position);
            }
            if (operation.outcome == OperationOutcome.FAILED && position == 0) {
                report.violated("acknowledged writes are never lost", operation + " is not in the log");
            }
            if (operation.outcome == OperationOutcome.REFUSED && position != 0) {
                report.violated(
                        "refused writes are never applied", operation + " is in the log at position " + position);
            }
        }
    }
}
