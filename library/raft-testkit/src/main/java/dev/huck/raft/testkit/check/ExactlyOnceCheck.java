package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import java.util.List;

/**
 * Checks that the commands of a client session take effect once and in the order of their sequence numbers, however
 * often and to whichever node they are sent (dissertation §6.3). All commands up to the last acknowledged one must have
 * taken effect; of the later commands, only those that the client still retries may have. {@link StateMachineSafetyCheck}
 * detects a command that takes effect twice, and {@link WriteOutcomeCheck} and {@link ReplyValueCheck} detect a reply to a retry
 * that differs from the first reply.
 */
public final class ExactlyOnceCheck {
    private final InvariantViolationReporter report;
    private final StateMachineSafetyCheck applied;

    public ExactlyOnceCheck(InvariantViolationReporter report, StateMachineSafetyCheck applied) {
        this.report = report;
        this.applied = applied;
    }

    /**
     * Checks one session, once all state machines have applied the whole log.
     *
     * @param numbered the session's writes, starting with sequence number 1
     */
    public void check(List<SimClientOperation> numbered) {
        SimClientOperation missing = null;
        long last = 0;
        for (SimClientOperation operation : numbered) {
            long position = applied.positionOf(operation.id);
            if (position == 0) {
                if (operation.outcome == OperationOutcome.DONE) {
                    report.violated("exactly once", operation + " was acknowledged and is not in the log");
                }
                missing = missing == null ? operation : missing;
                continue;
            }
            if (missing != null) {
                report.violated("exactly once", operation + " took effect and " + missing + " before it did not");
            }
            if (operation.outcome == OperationOutcome.REFUSED) {
                report.violated("exactly once", operation + " took effect and was refused");
            }
            if (position <= last) {
                report.violated("exactly once", operation + " took effect before one with a lower number");
            }
            last = position;
        }
    }
}
