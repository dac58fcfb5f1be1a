package dev.huck.runtime.clock;

import dev.huck.runtime.clock.ClockReport.Basis;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the clocks of the default group's voters once a second, and keeps the node's {@link ClusterClock} with their majority.
 * Without a majority, the time continues by the monotonic clock. Runs only on the given thread, unless stated otherwise.
 */
public final class ClockPoller {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STARTING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Stands for the clock of a member that does not tell it. */
    private static final long NO_CLOCK = -1;

    /** The default group, as an engine knows it. */
    public interface Cluster {
        /** Returns this node's store id. */
        long self();

        Configuration configuration();

        /** Returns the time of day of the log's last entry, in nanoseconds since the epoch. */
        long newestWallStamp();

        /** Asks a member for its {@link #report}, and passes an answer to {@link #onReply} with the same round. */
        void ask(Member member, long round);
    }

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final Cluster cluster;
    private final ClusterClock clock;
    private final NavigableMap<Long, ClockComparison> rounds = new TreeMap<>();

    /** The {@link NodeEnvironment#clockId} of each member that has answered. */
    private final Map<Long, Long> clockIds = new HashMap<>();

    private long lastRound;
    private @Nullable BelievedTime time;
    private volatile Basis basis = Basis.NONE;
    private boolean isStopped;

    /** @param firstRound must differ from the rounds of an earlier process, if replies to that process may still arrive */
    public ClockPoller(
            NodeEnvironment environment, EventThread thread, Cluster cluster, ClusterClock clock, long firstRound) {
        this.environment = environment;
        this.thread = thread;
        this.cluster = cluster;
        this.clock = clock;
        this.lastRound = firstRound;
        if (!mustBelieveOwnClock()) {
            clock.awaitAgreement();
        }
        clock.onJump(() -> thread.execute(this::pollAfterJump));
    }

    public void start() {
        if (!isStopped) {
            poll();
            thread.schedule(clock.isKnown() ? INTERVAL_NANOS : STARTING_INTERVAL_NANOS, this::start);
        }
    }

    public void stop() {
        isStopped = true;
    }

    private List<Long> voters() {
        Configuration configuration = cluster.configuration();
        return configuration.members().stream()
                .map(Member::storeId)
                .filter(configuration::isVoter)
                .toList();
    }

    /** Whether this node's clock is a majority by itself, or too few voters tell their clocks to make one. */
    private boolean mustBelieveOwnClock() {
        List<Long> voters = voters();
        long own = environment.clockId();
        int same = 0;
        int silent = 0;
        for (long voter : voters) {
            long id = clockIds.getOrDefault(voter, 0L);
            same += voter == cluster.self() || (id != 0 && id == own) ? 1 : 0;
            silent += id == NO_CLOCK ? 1 : 0;
        }
        return 2 * same > voters.size() || (silent > 0 && 2 * silent >= voters.size());
    }

    /** A jump is delayed only if entries can say so. Otherwise the deadlines that are set meanwhile would not move with it. */
    private long jumpDelay() {
        return cluster.configuration().protocol() >= LogEntryCodec.UNCONFIRMED_TIME_PROTOCOL
                ? environment.clockJumpDelayNanos()
                : 0;
    }

    private ClockComparison readOwnClock() {
        return new ClockComparison(environment.nanoTime(), environment.wallNanos(), environment.nanoTime());
    }

    /** Asks for the clocks now, for example because the voters have changed. */
    public void poll() {
        ClockComparison round = readOwnClock();
        Configuration configuration = cluster.configuration();
        clockIds.keySet().removeIf(member -> configuration.member(member) == null);
        rounds.values().removeIf(old -> round.askedAt() - old.askedAt() > REPLY_TIMEOUT_NANOS);
        if (configuration.isVoter(cluster.self())) {
            round.add(cluster.self(), round.own());
        }
        rounds.put(++lastRound, round);
        if (mustBelieveOwnClock()) {
            believeOwnClock();
        }
        for (Member member : configuration.members()) {
            // A starting node asks the learners too, because a group may have a quorum on them while the voters are
            // down.
            boolean isAsked = configuration.isVoter(member.storeId()) || !clock.isKnown();
            if (isAsked && member.storeId() != cluster.self()) {
                cluster.ask(member, lastRound);
            }
        }
    }

    private void pollAfterJump() {
        Map.Entry<Long, ClockComparison> last = rounds.lastEntry();
        long own = environment.wallNanos() - environment.nanoTime();
        if (!isStopped
                && (last == null || Math.abs(own - last.getValue().own().clamp(own)) > ClusterClock.MIN_JUMP_NANOS)) {
            poll();
        }
    }

    private void believeOwnClock() {
        ClockComparison alone = readOwnClock();
        alone.add(cluster.self(), alone.own());
        BelievedTime believed = time == null ? new BelievedTime(alone.own().low(), Basis.NONE) : time;
        time = believed;
        long delay = jumpDelay();
        believed.compare(alone, 1, alone.askedAt(), delay);
        if (delay == 0) {
            clock.followOwnClock();
        } else {
            clock.follow(believed.estimate(alone.own().clamp(believed.offset()) - believed.offset()));
        }
        basis = believed.basis();
    }

    /** Returns what this node tells the others. Thread-safe. */
    public ClockReport report() {
        Basis ofTime = basis; // It is written after the time, and so read before it.
        return new ClockReport(environment.wallNanos(), clock.agreedNanos(), ofTime, environment.clockId());
    }

    /**
     * Takes another node's clock into account.
     *
     * @param report null if the member does not tell its clock
     */
    public void onReply(long number, long member, @Nullable ClockReport report) {
        ClockComparison round = rounds.get(number);
        Configuration configuration = cluster.configuration();
        // This node gets its own request if it has taken the address of another member.
        if (round == null || member == cluster.self() || configuration.member(member) == null) {
            return;
        }
        long now = environment.nanoTime();
        clockIds.put(member, report == null ? NO_CLOCK : report.clockId());
        if (mustBelieveOwnClock()) {
            believeOwnClock();
            return;
        }
        boolean isVoter = configuration.isVoter(member);
        if (report != null && isVoter) {
            round.add(member, round.rangeOf(report.wall(), now));
        }
        int majority = voters().size() / 2 + 1;
        BelievedTime believed = time == null ? firstTime(round, report, majority, now) : time;
        if (believed == null) {
            return;
        }
        time = believed;
        long before = believed.offset();
        if (round.size() >= majority) {
            believed.compare(round, majority, now, jumpDelay());
            rounds.headMap(number).clear(); // Their late replies would undo what this round has shown.
        }
        if (report != null && isVoter && report.believed() != 0 && report.basis() != Basis.NONE) {
            believed.onConfirmedElsewhere(round.rangeOf(report.believed(), now));
        }
        long skew = round.own().clamp(believed.offset()) - believed.offset();
        CoverageMark.OWN_CLOCK_OUTVOTED.reachIf(Math.abs(skew) > INTERVAL_NANOS);
        // A jump of this node's clock is settled only by a majority.
        boolean isUnsettled = round.size() < majority
                && believed.offset() == before
                && Math.abs(clock.ownClockGain()) > ClusterClock.MIN_JUMP_NANOS;
        clock.follow(believed.estimate(isUnsettled ? clock.skewNanos() : skew));
        basis = believed.basis();
    }

    /**
     * Chooses the time of a starting node: that which another node believes, or else that of the log, from which the clocks move it as
     * far as they agree. Returns null while too few have answered.
     */
    private @Nullable BelievedTime firstTime(
            ClockComparison round, @Nullable ClockReport report, int majority, long now) {
        if (report == null) {
            return new BelievedTime(round.own().low(), Basis.ONE_CLOCK);
        }
        if (report.believed() != 0) {
            return new BelievedTime(
                    round.rangeOf(report.believed(), now).clamp(round.own().low()), report.basis());
        }
        return round.size() < majority ? null : new BelievedTime(cluster.newestWallStamp() - now, Basis.NONE);
    }
}
