package dev.huck.raft.testkit.check;

import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that the commands of one connection take effect in the order in which they were sent, at every consistency
 * level. Each command sees all earlier accepted commands of its connection and none of the later ones, even if their
 * outcome is unknown. The paper requires less, because its clients send one command at a time (Raft §8; dissertation
 * §6.3).
 */
public final class ConnectionOrderCheck {
    private final InvariantViolationReporter report;
    private final StateMachineSafetyCheck applied;

    public ConnectionOrderCheck(InvariantViolationReporter report, StateMachineSafetyCheck applied) {
        this.report = report;
        this.applied = applied;
    }

    /**
     * Checks the order of all operations of a run.
     *
     * @param operations all operations; those of one connection in the order in which they were sent
     */
    public void check(List<SimClientOperation> operations) {
        Map<Integer, SimClientOperation> latest = new HashMap<>();
        Map<Integer, Long> written = new HashMap<>();
        for (SimClientOperation operation : operations) {
            long position = operation.isWrite() ? applied.positionOf(operation.id) : operation.position;
            boolean done = operation.outcome == OperationOutcome.DONE;
            if (position == 0 && !done) {
                continue;
            }
            SimClientOperation before = latest.get(operation.connection);
            long least = before == null ? 0 : operation.isWrite() ? before.position + 1 : before.position;
            if (operation.isWrite()) {
                // The map includes writes whose outcome the client does not know.
                Long earlier = written.put(operation.connection, position);
                least = earlier == null ? least : Math.max(least, earlier + 1);
            }
            if (position < least) {
                report.violated("order of a connection", operation + " comes after " + before);
            }
            if (done) {
                latest.put(operation.connection, operation);
            }
        }
    }
}
