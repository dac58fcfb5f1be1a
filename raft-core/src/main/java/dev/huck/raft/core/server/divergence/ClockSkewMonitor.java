package dev.huck.raft.core.server.divergence;

import dev.huck.raft.core.engine.StateDigestChannel;
import dev.huck.raft.core.platform.logging.EngineLogger;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Logs a warning when another member's wall clock differs from this node's clock. Clock skew is safe, because
 * replicated time never goes back, but keys and timeouts expire by the leader's clock. State machine thread only.
 */
final class ClockSkewMonitor {
    private static final Logger LOG = EngineLogger.of(ClockSkewMonitor.class);
    /** The tolerated clock skew, which is longer than the usual delay of a message. */
    private static final long MAX_SKEW_MILLIS = 2_000;
    /**
     * The number of consecutive skewed reports that triggers the warning. A single report may merely be late, for
     * example after a pause.
     */
    private static final int REPORTS_BEFORE_WARNING = 2;

    /** Reports that arrive closer together than this were queued, for example while this node was down. */
    private static final long MIN_REPORT_GAP_NANOS = 500_000_000L;

    /** A clock's skew is steady, while the delay of the reports varies as a paused member catches up. */
    private static final long MAX_SKEW_CHANGE_MILLIS = 250;

    private final StateDigestChannel channel;
    /** For each member, by how many milliseconds its clock was ahead in its last report. */
    private final Map<Long, Long> lastAhead = new HashMap<>();
    /** For each member, this node's wall clock at the member's last report. */
    private final Map<Long, Long> reportedAt = new HashMap<>();
    /** For each member, the number of consecutive reports with a skewed clock, capped at {@link #REPORTS_BEFORE_WARNING}. */
    private final Map<Long, Integer> skewedReports = new HashMap<>();

    ClockSkewMonitor(StateDigestChannel channel) {
        this.channel = channel;
    }

    /**
     * Compares the wall clock that a member has reported with this node's clock.
     *
     * @param theirs the member's wall clock, in nanoseconds since the epoch
     * @param own this node's wall clock, in nanoseconds since the epoch
     */
    void compareClock(long member, long theirs, long own) {
        Long previous = reportedAt.put(member, own);
        long ahead = (theirs - own) / 1_000_000;
        Long aheadBefore = lastAhead.put(member, ahead);
        if (Math.abs(ahead) <= MAX_SKEW_MILLIS) {
            skewedReports.remove(member);
            return;
        }
        if (previous != null && Math.abs(own - previous) < MIN_REPORT_GAP_NANOS) {
            return;
        }
        int before = skewedReports.getOrDefault(member, 0);
        if (before < REPORTS_BEFORE_WARNING
                && aheadBefore != null
                && Math.abs(ahead - aheadBefore) > MAX_SKEW_CHANGE_MILLIS) {
            before = 0;
        }
        skewedReports.put(member, Math.min(before + 1, REPORTS_BEFORE_WARNING));
        if (before == REPORTS_BEFORE_WARNING - 1) {
            LOG.warn(
                    "the clock of the member at {} is {} ms {} this node's: synchronise them, for example with NTP."
                            + " Keys and timeouts expire by the leader's clock",
                    channel.addressOf(member),
                    Math.abs(ahead),
                    ahead > 0 ? "ahead of" : "behind");
        }
    }
}
