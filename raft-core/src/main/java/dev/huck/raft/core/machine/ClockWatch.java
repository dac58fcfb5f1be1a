package dev.huck.raft.core.machine;

import dev.huck.raft.core.contract.Mail;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning when another member's wall clock differs from this node's clock. Clock skew is safe, because
 * replicated time never goes back, but keys and timeouts expire by the leader's clock. State machine thread only.
 */
final class ClockWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
    /** The tolerated clock skew, which is longer than the usual delay of a message. */
    private static final long TOLERATED_MILLIS = 2_000;
    /**
     * The number of consecutive skewed reports that triggers the warning. A single report may merely be late, for
     * example after a pause.
     */
    private static final int ENOUGH = 2;

    private final Mail mail;
    /** For each member, the number of consecutive reports with a skewed clock, capped at {@link #ENOUGH}. */
    private final Map<Long, Integer> wrong = new HashMap<>();

    ClockWatch(Mail mail) {
        this.mail = mail;
    }

    /**
     * Compares the wall clock that a member has reported with this node's clock.
     *
     * @param member the member's store id
     * @param theirs the member's wall clock, in nanoseconds since the epoch
     * @param own this node's wall clock, in nanoseconds since the epoch
     */
    void told(long member, long theirs, long own) {
        long ahead = (theirs - own) / 1_000_000;
        if (Math.abs(ahead) <= TOLERATED_MILLIS) {
            wrong.remove(member);
            return;
        }
        int before = wrong.getOrDefault(member, 0);
        wrong.put(member, Math.min(before + 1, ENOUGH));
        if (before == ENOUGH - 1) {
            LOG.warn(
                    "the clock of the member at {} is {} ms {} this node's: synchronise them, for example with NTP."
                            + " Keys and timeouts expire by the leader's clock",
                    mail.addressOf(member),
                    Math.abs(ahead),
                    ahead > 0 ? "ahead of" : "behind");
        }
    }
}
