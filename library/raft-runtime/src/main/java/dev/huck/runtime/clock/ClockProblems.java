package dev.huck.runtime.clock;

import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.process.ProblemSources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reports clocks that disagree or have jumped, and replicated time that is ahead of the clocks. Thread-safe. */
public final class ClockProblems implements ProblemSources.Source {
    private static final Duration MAX_SKEW = Duration.ofMillis(500);
    private static final Duration MAX_LEAD = Duration.ofSeconds(2);

    /** A lead of this length stays. Nobody can mend that, so the report ends after as long. */
    private static final Duration DAY = Duration.ofDays(1);

    private final ClusterClock clock;
    private final LongSupplier nanoTime;
    private final IntSupplier protocol;
    private @Nullable Long aheadSince;

    /** @param protocol returns the version of the protocol that the cluster uses */
    public ClockProblems(ClusterClock clock, LongSupplier nanoTime, IntSupplier protocol) {
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.protocol = protocol;
    }

    @Override
    public synchronized List<NodeProblem> find(String self) {
        List<NodeProblem> problems = new ArrayList<>();
        String doubt = describeDoubt(self, clock.estimate());
        if (doubt != null) {
            problems.add(new NodeProblem(NodeProblem.Kind.CLOCK, self, doubt));
        }
        Duration lead = Duration.ofNanos(clock.leadNanos());
        if (isReported(lead)) {
            problems.add(new NodeProblem(
                    NodeProblem.Kind.TIME_AHEAD,
                    self,
                    "replicated time at " + self + " is " + describe(lead) + " ahead of the time of day, because clocks"
                            + " were set back: " + remedy(lead)));
        }
        return problems;
    }

    private static @Nullable String describeDoubt(String self, ClusterClock.Estimate estimate) {
        boolean isSkewed = Math.abs(estimate.skew()) > MAX_SKEW.toNanos();
        if (estimate.jump() != 0) {
            return "the clocks that " + self + " goes by have jumped, and are " + describeOffset(estimate.jump())
                    + " the cluster's time: they are believed after a minute, so set them now if they are wrong";
        }
        if (estimate.isDisputed()) {
            return "the clocks that " + self + " can read disagree, and no majority says which is right. Its own is "
                    + (isSkewed ? describeOffset(estimate.skew()) : "at") + " the unconfirmed time that the cluster"
                    + " uses: check the clocks of all nodes, and start those that are down";
        }
        return isSkewed
                ? "the clock of " + self + " is " + describeOffset(estimate.skew())
                        + " the cluster's time, and is ignored: set it, for example with NTP"
                : null;
    }

    private static String describeOffset(long nanos) {
        return describe(Duration.ofNanos(nanos).abs()) + (nanos < 0 ? " behind" : " ahead of");
    }

    private boolean isReported(Duration lead) {
        long now = nanoTime.getAsLong();
        if (lead.compareTo(MAX_LEAD) <= 0) {
            aheadSince = null;
            return false;
        }
        long since = aheadSince == null ? now : aheadSince;
        aheadSince = since;
        return lead.compareTo(DAY) <= 0 || now - since < DAY.toNanos() || !isRecorded();
    }

    private boolean isRecorded() {
        return protocol.getAsInt() >= LogEntryCodec.LEAD_PROTOCOL;
    }

    private String remedy(Duration lead) {
        if (!isRecorded()) {
            return "absolute expiry times are too early by that much until all nodes are upgraded, and run without"
                    + " --protocol-max";
        }
        return "check that the clocks are right now. Clients' absolute times follow the clocks, and the lead "
                + (lead.compareTo(DAY) > 0 ? "stays" : "is gone in " + describe(lead.multipliedBy(10)));
    }

    private static String describe(Duration duration) {
        if (duration.toDays() >= 2) {
            return duration.plusHours(12).toDays() + " days";
        }
        if (duration.toMinutes() >= 2) {
            long minutes = duration.plusSeconds(30).toMinutes();
            return minutes >= 120 ? (minutes + 30) / 60 + " hours" : minutes + " minutes";
        }
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
