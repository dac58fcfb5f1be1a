package dev.huck.raft.testkit.check;

import dev.huck.raft.core.check.Report;
import dev.huck.raft.testkit.check.ClientOperation.Outcome;
import java.util.List;

/**
 * The commands of a client session take effect once and in the order of their numbers, however often and wherever they
 * are sent (dissertation §6.3). Everything up to the last acknowledged command has taken effect; of the others, at most
 * those that the client still repeats. {@link AppliedHistory} notices if a command takes effect twice, and {@link
 * KnownOutcomes} and {@link ReadValues} if a repeated reply differs from the first.
 */
public final class ExactlyOnce {
    private final Report report;
    private final AppliedHistory applied;

    /**
     * A check.
     *
     * @param report told of violations
     * @param applied knows where writes took effect
     */
    public ExactlyOnce(Report report, AppliedHistory applied) {
        this.report = report;
        this.applied = applied;
    }

    /**
     * Checks one session, once all machines have applied everything.
     *
     * @param numbered its writes, starting with number 1
     */
    public void check(List<ClientOperation> numbered) {
        ClientOperation missing = null;
        long last = 0;
        for (ClientOperation operation : numbered) {
            long position = applied.positionOf(operation.id);
            if (position == 0) {
                if (operation.outcome == Outcome.DONE) {
                    report.violated("exactly once", operation + " was acknowledged and is not in the log");
                }
                missing = missing == null ? operation : missing;
                continue;
            }
            if (missing != null) {
                report.violated("exactly once", operation + " took effect and " + missing + " before it did not");
            }
            if (operation.outcome == Outcome.REFUSED) {
                report.violated("exactly once", operation + " took effect and was refused");
            }
            if (position <= last) {
                report.violated("exactly once", operation + " took effect before one with a lower number");
            }
            last = position;
        }
    }
}
