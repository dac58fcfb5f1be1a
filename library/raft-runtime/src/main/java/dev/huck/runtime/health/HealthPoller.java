package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.GroupHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.process.VersionHold;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members for their reports, through other members where a link is broken. Polls once a second in a cluster with groups or
 * with a problem, otherwise every five seconds, and when asked. Public methods are thread-safe; all others run on the poller's thread.
 */
public final class HealthPoller implements ClusterHealthSource {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_INTERVAL_NANOS = 5 * INTERVAL_NANOS;
    private static final long RECENT_NANOS = 5 * INTERVAL_NANOS;

    /** Requests are counted instead of timed, so that a pause of this node does not make the others appear down. */
    private static final int REQUESTS_PER_POLL = 4;

    /** A group whose majority responds is unavailable after this many timeouts without a leader. */
    private static final int TIMEOUTS_PER_ELECTION = 3;

    /** The node on which the poller runs. */
    public interface LocalNode {
        long nanoTime();

        long electionTimeoutNanos();

        /** Returns the default group's status. */
        NodeStatus status();

        String address();

        GroupDirectory directory();

        NodeReport report();

        /** See {@link ProgramReport#run}. */
        long run();

        VersionHold hold();

        void send(String address, byte[] frame);

        /** See {@link dev.huck.raft.api.spi.Transport#sendProbe}. */
        void sendProbe(String address, byte[] frame);

        /** Receives the result of each poll. */
        void polled(ClusterHealth health, GroupDirectory directory);
    }

    /** @param freshNanos for how long the result may stand in for a poll */
    private record Result(ClusterHealth health, long at, long freshNanos) {}

    private final LocalNode node;
    private final EventThread thread;
    private final LinkMonitor links;
    private final HealthResponder responder;
    private final VersionRaiser raiser;
    private final Set<CompletableFuture<ClusterHealth>> unanswered = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<ClusterHealth>> nextCallers = new ArrayList<>();
    /** The store ids of the members that missed the last poll, for which the next poll waits only briefly. */
    private final Set<Long> silent = new HashSet<>();

    private Map<String, Long> leaderlessSince = Map.of();
    private @Nullable Poll current;
    private EventThread.@Nullable Timer timer;
    /** Whether the timer, if any, has the long interval. */
    private boolean isIdle = true;

    private long lastNumber;
    private volatile @Nullable Result result;
    private volatile boolean isClosed;

    /** @param firstNumber differs from the numbers of this node's earlier runs, whose replies may still be in flight */
    public HealthPoller(LocalNode node, EventThread thread, long firstNumber) {
        this.node = node;
        this.thread = thread;
        this.links = new LinkMonitor(node::nanoTime);
        this.responder = new HealthResponder(node, thread, links, this::beginIfDue);
        this.raiser = new VersionRaiser(node, thread, responder, () -> pollFor(new CompletableFuture<>()));
        this.lastNumber = firstNumber & (Long.MAX_VALUE >> 1);
    }

    /** Starts the periodic polls. */
    public void start() {
        thread.execute(() -> {
            if (current == null && timer == null) {
                schedule(IDLE_INTERVAL_NANOS, this::begin);
            }
        });
    }

    @Override
    public CompletionStage<ClusterHealth> poll() {
        return call(this::pollFor);
    }

    @Override
    public CompletionStage<VersionStatus> raiseVersion() {
        return call(raiser::raise).thenApply(ClusterHealth::versions);
    }

    private CompletionStage<ClusterHealth> call(Consumer<CompletableFuture<ClusterHealth>> onThread) {
        CompletableFuture<ClusterHealth> caller = new CompletableFuture<>();
        unanswered.add(caller);
        if (isClosed) {
            close();
        } else {
            thread.execute(() -> onThread.accept(caller));
        }
        return caller;
    }

    private void pollFor(CompletableFuture<ClusterHealth> caller) {
        nextCallers.add(caller);
        begin();
    }

    @Override
    public VersionStatus lastVersions() {
        ClusterHealth last = last();
        return last == null ? VersionStatus.UNKNOWN : last.versions();
    }

    @Override
    public CompletionStage<ClusterHealth> recent() {
        ClusterHealth last = latest();
        if (last == null) {
            return poll();
        }
        pollIfDue();
        return CompletableFuture.completedFuture(last);
    }

    @Override
    public @Nullable ClusterHealth latest() {
        Result last = result;
        return last != null && (hasGroups() || node.nanoTime() - last.at() < last.freshNanos()) ? last.health() : null;
    }

    /** Returns the result of the last poll, which may be several seconds old; null before the first. */
    public @Nullable ClusterHealth last() {
        Result last = result;
        return last == null ? null : last.health();
    }

    /** Starts a poll, unless one is in progress or about to begin, or has just ended. */
    public void pollIfDue() {
        if (!isClosed) {
            thread.execute(this::beginIfDue);
        }
    }

    private void beginIfDue() {
        Result last = result;
        if (isIdle && (last == null || node.nanoTime() - last.at() >= INTERVAL_NANOS || hasGroups())) {
            begin();
        }
    }

    /** Handles a frame of {@link dev.huck.runtime.group.env.GroupFrames#HEALTH}. */
    public void received(byte[] bytes) {
        HealthFrame frame = HealthFrame.decode(bytes);
        if (frame != null && !isClosed) {
            thread.execute(() -> handle(frame, bytes));
        }
    }

    private void handle(HealthFrame frame, byte[] bytes) {
        NodeStatus status = node.status();
        HealthFrame.Detour detour = frame.detour();
        if (frame.clusterId() != status.clusterId()) {
            return;
        }
        if (detour != null && detour.via() == status.storeId()) {
            responder.sendToMember(detour.to(), bytes);
        } else if (frame.type() == HealthFrame.Type.REPLY) {
            onReply(frame);
        } else if (frame.type() == HealthFrame.Type.RELEASE_REQUEST) {
            raiser.onReleaseRequest(frame.poll());
        } else {
            responder.onRequest(frame);
        }
    }

    public boolean isOnThread() {
        return thread.isCurrent();
    }

    /** Fails the polls that callers wait for, once the node has stopped or failed. */
    public void close() {
        isClosed = true;
        for (CompletableFuture<ClusterHealth> caller : List.copyOf(unanswered)) {
            caller.completeExceptionally(new HuckException.Stopped("ERR the node has stopped"));
        }
    }

    private void begin() {
        if (current != null || isClosed) {
            return;
        }
        Poll poll = new Poll(++lastNumber, node.nanoTime(), node.status(), List.copyOf(nextCallers));
        nextCallers.clear();
        current = poll;
        Map<String, LinkState> known = links.states(HealthResponder.peers(poll.status), poll.beganAt);
        poll.replies.put(poll.status.id(), responder.report(poll.isFresh()).withLinks(known));
        request(poll);
        finishIfComplete(poll);
    }

    private void request(Poll poll) {
        HealthFrame.Type type = poll.isFresh() ? HealthFrame.Type.FRESH_REQUEST : HealthFrame.Type.PERIODIC_REQUEST;
        List<MemberInfo> asked = new ArrayList<>(poll.missing());
        asked.addAll(poll.inDoubt());
        asked.retainAll(HealthResponder.peers(poll.status));
        for (MemberInfo member : asked) {
            node.send(member.address(), responder.request(poll.status, type, poll.number, null));
            if (!links.hasAnsweredSince(member, poll.beganAt)) {
                for (MemberInfo via : poll.intermediariesTo(member)) {
                    HealthFrame.Detour detour = new HealthFrame.Detour(via.storeId(), member.storeId());
                    node.send(via.address(), responder.request(poll.status, type, poll.number, detour));
                }
            }
        }
        schedule(requestIntervalNanos(node), () -> {
            poll.timeouts++;
            if (!finishIfComplete(poll)) {
                request(poll);
            }
        });
    }

    /** Returns the time after which a poll repeats its requests. */
    static long requestIntervalNanos(LocalNode node) {
        return timeoutNanos(node) / REQUESTS_PER_POLL;
    }

    private static long timeoutNanos(LocalNode node) {
        return Math.max(INTERVAL_NANOS, node.electionTimeoutNanos());
    }

    private void onReply(HealthFrame reply) {
        silent.remove(reply.storeId());
        if (reply.detour() == null) {
            links.onReply(reply);
            responder.onAnswer();
        }
        Poll poll = current;
        if (poll != null && poll.number == reply.poll()) {
            poll.onReply(reply);
            finishIfComplete(poll);
        }
    }

    private boolean finishIfComplete(Poll poll) {
        List<MemberInfo> missing = poll.missing();
        for (MemberInfo member : missing) {
            boolean isGone = silent.contains(member.storeId())
                    && poll.intermediariesTo(member).isEmpty();
            if (poll.timeouts < (isGone ? 1 : REQUESTS_PER_POLL)) {
                return false;
            }
        }
        if (poll.timeouts < REQUESTS_PER_POLL && !poll.inDoubt().isEmpty()) {
            return false;
        }
        silent.clear();
        missing.forEach(member -> silent.add(member.storeId()));
        finish(poll);
        return true;
    }

    private void finish(Poll poll) {
        long now = node.nanoTime();
        GroupDirectory directory = node.directory();
        Set<String> overdue = leaderlessSince.entrySet().stream()
                .filter(since -> now - since.getValue() >= TIMEOUTS_PER_ELECTION * timeoutNanos(node))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        boolean areLinksSettled = addOwnLinks(poll);
        MemberPrograms programs = new MemberPrograms(poll);
        ClusterHealth health = new HealthEvaluator(directory, poll, overdue).evaluate(programs.status());
        Map<String, Long> leaderless = new HashMap<>();
        boolean isElecting = false;
        for (GroupHealth group : health.groups()) {
            if (group.leader().isEmpty()) {
                leaderless.put(group.name(), leaderlessSince.getOrDefault(group.name(), now));
                isElecting |= !group.problems().contains(Problem.UNAVAILABLE);
            }
        }
        leaderlessSince = leaderless;
        isIdle = nextCallers.isEmpty()
                && !isElecting
                && !hasGroups()
                && areLinksSettled
                && health.problems().isEmpty();
        // A client that looks for a new leader must not be answered from a routine poll that was made before the
        // failure.
        result = new Result(health, now, isIdle && !poll.isFresh() ? 0 : RECENT_NANOS);
        current = null;
        long interval = isIdle ? IDLE_INTERVAL_NANOS : INTERVAL_NANOS;
        schedule(nextCallers.isEmpty() ? interval : 0, this::begin);
        node.polled(health, directory);
        raiser.onPolled(poll, programs, health);
        poll.callers.forEach(caller -> caller.complete(health));
        unanswered.removeIf(CompletableFuture::isDone);
    }

    /** Returns whether this node's links need no closer look. */
    private boolean addOwnLinks(Poll poll) {
        List<MemberInfo> peers = HealthResponder.peers(poll.status);
        links.onPollEnded(
                peers,
                poll.beganAt,
                peer -> node.sendProbe(
                        peer.address(),
                        responder.request(
                                poll.status, HealthFrame.Type.PERIODIC_REQUEST, HealthFrame.LARGE_PROBE, null)));
        Map<String, LinkState> states = links.states(peers, poll.beganAt);
        poll.replies.computeIfPresent(poll.status.id(), (self, report) -> report.withLinks(states));
        return !poll.links().isInDoubt(poll.status.id());
    }

    private boolean hasGroups() {
        return !node.directory().groups().isEmpty();
    }

    private void schedule(long delayNanos, Runnable task) {
        if (timer != null) {
            timer.cancel();
        }
        timer = thread.schedule(delayNanos, () -> {
            timer = null;
            if (!isClosed) {
                task.run();
            }
        });
    }
}
