package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.check.SimClientOperation.OperationType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExactlyOnceCheckTest {
    private final List<String> found = new ArrayList<>();
    private final InvariantViolationReporter report = (invariant, message) -> found.add(invariant);

    /**
     * Runs the check on a session whose operations have the ids 1, 2, 3, … and on a log with the given ids, in the
     * given order.
     */
    private void check(List<OperationOutcome> outcomes, long... log) {
        CommittedLog committed = new CommittedLog();
        StateMachineSafetyCheck history = new StateMachineSafetyCheck(report, committed);
        for (int i = 0; i < log.length; i++) {
            committed.add(i + 1, 1);
            history.applied(i, StateMachineSafetyCheck.position(i + 1, 0), log[i], i);
        }
        List<SimClientOperation> numbered = new ArrayList<>();
        for (OperationOutcome outcome : outcomes) {
            SimClientOperation operation =
                    new SimClientOperation(numbered.size() + 1, 1, OperationType.INCR, 0, 0, Consistency.HIGH, 0);
            operation.outcome = outcome;
            numbered.add(operation);
        }
        new ExactlyOnceCheck(report, history).check(numbered);
    }

    private void expect(String... violations) {
        assertEquals(List.of(violations), found);
    }

    @Test
    void commandWithUnknownOutcomeMayBeAppliedOrNot() {
        check(List.of(OperationOutcome.DONE, OperationOutcome.UNKNOWN, OperationOutcome.UNKNOWN), 1, 2);
        expect();
    }

    @Test
    void acknowledgedCommandMissingFromLogIsDetected() {
        check(List.of(OperationOutcome.DONE, OperationOutcome.DONE), 1);
        expect("exactly once");
    }

    @Test
    void refusedCommandThatWasAppliedIsDetected() {
        check(List.of(OperationOutcome.REFUSED), 1);
        expect("exactly once");
    }

    @Test
    void gapInSessionSequenceNumbersIsDetected() {
        check(List.of(OperationOutcome.DONE, OperationOutcome.UNKNOWN, OperationOutcome.UNKNOWN), 1, 3);
        expect("exactly once");
    }

    @Test
    void sessionCommandsAppliedOutOfOrderAreDetected() {
        check(List.of(OperationOutcome.DONE, OperationOutcome.DONE), 2, 1);
        expect("exactly once");
    }

    @Test
    void sessionCommandAppliedTwiceIsDetected() {
        check(List.of(OperationOutcome.DONE, OperationOutcome.DONE), 1, 2, 1);
        expect("state machine safety");
    }
}
