package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.model.coverage.CoverageMark;
import dev.huck.raft.core.model.message.MemberStatusMessage;
import dev.huck.raft.core.model.message.MemberStatusMessage.StatusReply;
import dev.huck.raft.core.model.message.MemberStatusMessage.StatusRequest;
import dev.huck.raft.core.platform.env.ClusterClock;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Reads the clocks of the default group's voters once a second, and keeps the node's {@link ClusterClock} with their majority.
 * Without a majority, the time continues by the monotonic clock. The requests are status requests with a marked number, so that
 * they work in a cluster that is held at an earlier protocol; an earlier release answers them without its clock. Runs only on the
 * event-loop thread.
 */
public final class ClockPoller {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STARTING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The upper three bytes of the number of each request for a clock. */
    private static final long MARK = 0xC10C_4B00_0000_0000L;

    private static final long ROUND_BITS = (1L << 40) - 1;

    private static final String WALL = "wall";
    private static final String AGREED = "agreed";
    private static final String CLOCK_ID = "clock";

    /** Stands for the clock of a member that does not tell it. */
    private static final long NO_CLOCK = -1;

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final PeerMessenger peers;
    private final Raft raft;
    private final ClusterClock clock;
    private final boolean isSupported;
    private final NavigableMap<Long, ClockComparison> rounds = new TreeMap<>();

    /** The {@link NodeEnvironment#clockId} of each member that has answered. */
    private final Map<Long, Long> clockIds = new HashMap<>();

    /** The members of the cluster that this node is about to create. */
    private Configuration planned = Configuration.EMPTY;

    private long lastCall;
    private long offset;
    private boolean isStopped;

    /** @param protocolMax the newest version of the protocol that this node may use */
    public ClockPoller(
            NodeEnvironment environment,
            EventThread thread,
            PeerMessenger peers,
            Raft raft,
            ClusterClock clock,
            int protocolMax) {
        this.environment = environment;
        this.thread = thread;
        this.peers = peers;
        this.raft = raft;
        this.clock = clock;
        this.isSupported = protocolMax >= MemberStatusMessage.STATISTICS_PROTOCOL;
        // Replies to an earlier process of this node may still arrive.
        this.lastCall = MARK | ((environment.nanoTime() ^ environment.wallNanos() >> 8) & ROUND_BITS >> 1);
        if (!mustBelieveOwnClock()) {
            clock.awaitAgreement();
        }
        clock.onJump(() -> thread.execute(this::pollAfterJump));
    }

    /** Whether a status request or reply belongs to a poll of the clocks. */
    public static boolean isForClock(long call) {
        return (call & ~ROUND_BITS) == MARK;
    }

    public void start() {
        if (!isStopped) {
            poll();
            thread.schedule(clock.isAgreed() ? INTERVAL_NANOS : STARTING_INTERVAL_NANOS, this::start);
        }
    }

    public void stop() {
        isStopped = true;
    }

    /** Returns the time for the first entry of a new cluster; 0 until one of its other members has told its clock. */
    public long timeAmong(Configuration first) {
        planned = first;
        if (!clock.isAgreed()) {
            poll();
        }
        return clock.agreedNanos();
    }

    private Configuration configuration() {
        return raft.configuration().members().isEmpty() ? planned : raft.configuration();
    }

    private List<Long> voters() {
        Configuration configuration = configuration();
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
            same += voter == raft.storeId() || (id != 0 && id == own) ? 1 : 0;
            silent += id == NO_CLOCK ? 1 : 0;
        }
        return !isSupported || 2 * same > voters.size() || (silent > 0 && 2 * silent >= voters.size());
    }

    /** Asks for the clocks now, for example because the voters have changed. */
    public void poll() {
        long now = environment.nanoTime();
        ClockComparison round = new ClockComparison(now, environment.wallNanos(), environment.nanoTime());
        Configuration configuration = configuration();
        clockIds.keySet().removeIf(member -> configuration.member(member) == null);
        rounds.values().removeIf(old -> now - old.askedAt() > REPLY_TIMEOUT_NANOS);
        if (configuration.isVoter(raft.storeId())) {
            round.add(raft.storeId(), round.own());
        }
        rounds.put(++lastCall, round);
        if (mustBelieveOwnClock()) {
            believeOwnClock(round);
        }
        for (Member member : configuration.members()) {
            // A starting node asks the learners too, because a group may have a quorum on them while the voters are
            // down.
            boolean isAsked = configuration.isVoter(member.storeId()) || !clock.isAgreed();
            if (isSupported && isAsked && member.storeId() != raft.storeId()) {
                ask(member);
            }
        }
    }

    /** A member that has moved may be known only by the address from which it last sent. */
    private void ask(Member member) {
        peers.send(member.address(), 0, new StatusRequest(lastCall));
        String heard = peers.lastKnownAddressOf(member.storeId());
        if (heard != null && !heard.equals(member.address())) {
            peers.send(heard, 0, new StatusRequest(lastCall));
        }
    }

    private void pollAfterJump() {
        Map.Entry<Long, ClockComparison> last = rounds.lastEntry();
        long own = environment.wallNanos() - environment.nanoTime();
        if (!isStopped && (last == null || own - last.getValue().own().high() > ClusterClock.MIN_JUMP_NANOS)) {
            poll();
        }
    }

    private void believeOwnClock(ClockComparison round) {
        offset = round.own().low();
        clock.followOwnClock();
    }

    /** Tells another node this node's clock. */
    public void onRequest(StatusRequest request, String sender, Role role) {
        Map<String, Long> times = isSupported
                ? Map.of(WALL, environment.wallNanos(), AGREED, clock.agreedNanos(), CLOCK_ID, environment.clockId())
                : Map.of();
        peers.send(sender, 0, new StatusReply(request.call(), raft.storeId(), role, times));
    }

    /** Takes another node's clock into account. */
    public void onReply(StatusReply reply) {
        ClockComparison round = rounds.get(reply.call());
        Configuration configuration = configuration();
        // This node gets its own request if it has taken the address of another member.
        if (round == null || reply.storeId() == raft.storeId() || configuration.member(reply.storeId()) == null) {
            return;
        }
        long now = environment.nanoTime();
        Long wall = reply.statistics().get(WALL);
        clockIds.put(reply.storeId(), reply.statistics().getOrDefault(CLOCK_ID, NO_CLOCK));
        if (mustBelieveOwnClock()) {
            believeOwnClock(round);
            return;
        }
        if (!clock.isAgreed()) {
            long agreed = reply.statistics().getOrDefault(AGREED, 0L);
            if (wall != null && agreed == 0 && raft.isRepairing() && raft.newestWallStamp() == 0) {
                return; // A log that has lost all its entries can't tell which of two clocks is wrong.
            }
            offset = wall == null ? round.own().low() : firstOffset(round, wall, agreed, now);
        }
        if (wall != null && configuration.isVoter(reply.storeId())) {
            round.add(reply.storeId(), round.rangeOf(wall, now));
        }
        int majority = voters().size() / 2 + 1;
        long corrected = round.correct(offset, majority);
        if (corrected != offset) {
            rounds.headMap(reply.call()).clear(); // Their late replies would undo the correction.
            offset = corrected;
        }
        long skew = round.own().clamp(offset) - offset;
        CoverageMark.OWN_CLOCK_OUTVOTED.reachIf(Math.abs(skew) > INTERVAL_NANOS);
        // A jump of this node's clock is settled only by a majority.
        clock.follow(offset, clock.hasJumped() && round.size() < majority ? clock.skewNanos() : skew);
    }

    /**
     * Chooses a time from the first reply, because the third of three nodes may stay down. The time that the other node believes
     * is best. Otherwise the earlier clock is safer, unless the later one is nearer to the time of the log.
     */
    private long firstOffset(ClockComparison round, long wall, long agreed, long now) {
        long own = round.own().low();
        long other = round.rangeOf(agreed == 0 ? wall : agreed, now).clamp(own);
        if (agreed != 0) {
            return other;
        }
        long earlier = Math.min(own, other);
        long later = Math.max(own, other);
        long logged = raft.newestWallStamp() - now;
        return logged - earlier > later - logged ? later : earlier;
    }
}
