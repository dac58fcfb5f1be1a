package dev.huck.runtime.machine;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.request.InternalClient;
import dev.huck.runtime.request.InternalClients;
import dev.huck.runtime.request.Proposer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances replicated time while there are no writes, by writing a tick command to the log. The leader writes a tick
 * when a state machine timer is due, when a blocked command times out, and while the time is unconfirmed. Any node writes a tick when one of its reads
 * depends on the current time. State machine thread only, unless stated otherwise.
 */
public final class ReplicatedTimeTickScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedTimeTickScheduler.class);
    /** The wall clock may jump forward, so the next deadline is checked at least this often. */
    private static final long MAX_CHECK_INTERVAL_NANOS = 1_000_000_000L;

    private static final long RETRY_NANOS = 100_000_000L;
    private static final long MIN_BACK_OFF_NANOS = 1_000_000_000L;
    private static final int MAX_BACK_OFF_DOUBLINGS = 5;

    private final NodeEnvironment environment;
    private final ClusterClock clock;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final WriteExecutor executor;
    private final Proposer proposer;
    /** Whether this node accepts writes while it is a follower. */
    private final boolean isForwarding;

    private final InternalClients clients;
    private @Nullable InternalClient client;
    private @Nullable InternalClient forwardingClient;
    /** The reads that wait for the tick in flight, and the reads that arrived after that tick was sent. */
    private List<Runnable> readers = new ArrayList<>();

    private List<Runnable> nextReaders = new ArrayList<>();
    private boolean isTickInFlight;
    /** The replicated time of the last state change, and the monotonic time at which this node noticed it. */
    private long lastReplicatedTime;

    private long lastChangedAt;
    private EventThread.@Nullable Timer timer;
    private long timerAt;
    /** The index of the last dropped tick, and the monotonic time at which this node noticed it. */
    private long droppedTickIndex;

    private long droppedTickAt;
    /** The index of this node's last successful tick. */
    private long lastTickIndex;
    /** The wall clock when that tick was sent; 0 once it has been compared with the tick's time. */
    private long lastTickSentAt;
    /** How far this node's wall clock was ahead of the leader's at that tick. */
    private long clockSkew;
    /** The monotonic time at which the last tick that no read waits for was sent; null before the first. */
    private @Nullable Long backgroundTickAt;

    public ReplicatedTimeTickScheduler(
            ProcessResources host,
            BatchExecutor inbox,
            ReplicatedState state,
            WriteExecutor executor,
            Proposer proposer,
            InternalClients clients) {
        this.isForwarding = host.options().forward();
        this.environment = host.environment();
        this.clock = host.clock();
        this.inbox = inbox;
        this.state = state;
        this.executor = executor;
        this.proposer = proposer;
        this.clients = clients;
    }

    /**
     * Returns the time that a command would get if this node wrote it to the log now. That is the cluster's clock
     * or, if replicated time is ahead, the last replicated time plus the time elapsed since. On a follower, and while
     * the lead shrinks, the value is an estimate, which is good enough to decide whether a read needs a tick first.
     *
     * @return nanoseconds since the epoch; 0 while this node can't submit a tick
     */
    public long now() {
        return proposer.state().isLeader() || isForwarding
                ? Math.max(clockWithLead(), lastReplicatedTime + environment.nanoTime() - lastChangedAt)
                : 0;
    }

    /**
     * Estimates how far replicated time lags behind the leader's clock. The estimate discounts the skew of this node's
     * clock, because a follower whose clock is ahead would otherwise write a tick for every read.
     *
     * @return nanoseconds; 0 while this node can't submit a tick
     */
    public long timeLag() {
        if (!(proposer.state().isLeader() || isForwarding || proposer.canForward())) {
            return 0;
        }
        observeReplicatedTime();
        long wall = clockWithLead() - (proposer.state().isLeader() ? 0 : clockSkew);
        return Math.max(wall - lastReplicatedTime, environment.nanoTime() - lastChangedAt);
    }

    /** Returns the cluster's clock on the scale of replicated time; 0 while the time in the log is unconfirmed. */
    private long clockWithLead() {
        if (!state.clients().time().isConfirmed()) {
            return 0; // The clock may have been corrected, but the deadlines move only with the next entry.
        }
        // A clock that has jumped may be right, so a read that depends on the time waits for a tick.
        return (clock.hasJumped() ? environment.wallNanos() : clock.agreedNanos())
                + state.readContext().leadNanos();
    }

    /** Returns the index of this node's last successful tick, which a follower may not have applied yet. */
    public long lastTickIndex() {
        return lastTickIndex;
    }

    private void observeReplicatedTime() {
        if (state.readContext().appliedNanos() != lastReplicatedTime) {
            lastReplicatedTime = state.readContext().appliedNanos();
            lastChangedAt = environment.nanoTime();
        }
        if (lastTickSentAt != 0 && state.index() >= lastTickIndex) {
            clockSkew = Math.max(0, lastTickSentAt - lastReplicatedTime);
            lastTickSentAt = 0;
        }
    }

    /** Writes or schedules the next tick, after the state has changed. */
    public void scheduleNextTick() {
        observeReplicatedTime();
        recordDroppedTick();
        if (!isTickInFlight && !nextReaders.isEmpty()) {
            tick(); // These reads have waited for the back-off.
            return;
        }
        if (isTickInFlight || state.outOfServiceError() != null) {
            return;
        }
        long due = nextDeadline();
        if (due == Long.MAX_VALUE || !proposer.state().isLeader()) {
            return;
        }
        long left = due - now();
        if (left <= 0) {
            tick();
        } else {
            checkAfter(Math.min(left, MAX_CHECK_INTERVAL_NANOS));
        }
    }

    private long nextDeadline() {
        BlockedCommand first = state.blockedCommands().firstToExpire();
        long firstTimeout = Math.min(
                first == null ? Long.MAX_VALUE : first.deadline(),
                state.clients().time().nextTick());
        try {
            return Math.min(
                    firstTimeout, state.machine().nextTick(state.readContext().leadNanos()));
        } catch (RuntimeException e) {
            LOG.error("the state machine's nextTick() has failed, so no tick is scheduled for it", e);
            return firstTimeout;
        }
    }

    private void checkAfter(long nanos) {
        long at = environment.nanoTime() + nanos;
        if (timer != null && timerAt - at <= 0) {
            return; // The earlier timer will schedule the later deadline when it fires.
        }
        if (timer != null) {
            timer.cancel();
        }
        timerAt = at;
        timer = inbox.schedule(nanos, () -> {
            timer = null;
            scheduleNextTick();
        });
    }

    /** Writes a tick, and runs a task once the tick is applied or has failed. */
    public void afterTick(Runnable task) {
        nextReaders.add(task);
        if (!isTickInFlight) {
            tick();
        }
    }

    /** Writes a tick that no read waits for, unless a tick is on its way or was tried a moment ago. */
    public void tickInBackground() {
        long now = environment.nanoTime();
        boolean isRecent = backgroundTickAt != null && now - backgroundTickAt < RETRY_NANOS;
        if (!isTickInFlight && !isRecent && state.index() >= lastTickIndex) {
            backgroundTickAt = now;
            tick();
        }
    }

    private void recordDroppedTick() {
        if (executor.lastDroppedTickIndex() != droppedTickIndex) {
            droppedTickIndex = executor.lastDroppedTickIndex();
            droppedTickAt = environment.nanoTime();
        }
    }

    /**
     * Returns how long the next tick must wait. A tick that throws an {@link Error} takes all nodes out of service and
     * stays due, so without a back-off no write could correct the state.
     */
    private long remainingBackOffNanos() {
        if (state.outOfServiceError() == null && executor.policies().hasUnappliedDrop(state.index())) {
            return RETRY_NANOS; // The replay may not have reached a dropped tick yet.
        }
        recordDroppedTick();
        int dropped = executor.consecutiveDroppedTicks();
        if (dropped == 0) {
            return 0;
        }
        long backOff = MIN_BACK_OFF_NANOS << Math.min(dropped - 1, MAX_BACK_OFF_DOUBLINGS);
        return backOff - (environment.nanoTime() - droppedTickAt);
    }

    private void tick() {
        long backOff = remainingBackOffNanos();
        if (backOff > 0) {
            checkAfter(backOff);
            return;
        }
        isTickInFlight = true;
        readers = nextReaders;
        nextReaders = new ArrayList<>();
        long sentAt = clockWithLead();
        InternalClient sender = isForwarding || proposer.state().isLeader() ? client() : forwardingClient();
        sender.write(InternalLogCommands.TICK)
                .whenComplete(
                        (answer, none) -> inbox.execute(() -> onTickCompleted(answer, sender.lastIndex(), sentAt)));
    }

    private void onTickCompleted(Answer answer, long index, long sentAt) {
        isTickInFlight = false;
        boolean failed = answer.result().isError() || answer.result().asLong() == 0;
        if (!answer.result().isError()) {
            lastTickIndex = index;
            lastTickSentAt = sentAt;
        }
        readers.forEach(Runnable::run);
        readers = List.of();
        if (!nextReaders.isEmpty()) {
            tick();
        } else if (failed) {
            checkAfter(RETRY_NANOS);
        } else {
            scheduleNextTick();
        }
    }

    /** Writes an internal command to the log, and retries after a failure as long as this node is the leader. */
    public void propose(Command command) {
        client().write(command).whenComplete((answer, none) -> {
            if (answer.result().isError() && proposer.state().isLeader()) {
                inbox.schedule(RETRY_NANOS, () -> propose(command));
            }
        });
    }

    private InternalClient client() {
        InternalClient open = client;
        if (open == null || open.isClosed()) {
            open = clients.openInternal();
            client = open;
        }
        return open;
    }

    private InternalClient forwardingClient() {
        InternalClient open = forwardingClient;
        if (open == null || open.isClosed()) {
            open = clients.openForwarding();
            forwardingClient = open;
        }
        return open;
    }
}
