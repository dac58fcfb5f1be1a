package dev.huck.raft.core.group.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.GroupHealth;
import dev.huck.raft.api.ClusterHealth.Problem;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.core.engine.ClusterHealthSource;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.platform.env.EventThread;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members for their reports, and answers their requests. Polls once a second in a cluster with groups,
 * and otherwise only when asked. Public methods are thread-safe; all others run on the poller's thread.
 */
public final class HealthPoller implements ClusterHealthSource {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECENT_NANOS = 5 * INTERVAL_NANOS;

    /** Requests are counted instead of timed, so that a pause of this node does not make the others appear down. */
    private static final int REQUESTS_PER_POLL = 4;

    /** {@link LocalNode#peers} answers only after its own timeout if any member is down, and never if the engine hangs. */
    private static final int MAX_TIMEOUTS_FOR_OLDER_NODES = 4 * REQUESTS_PER_POLL;

    /** A group whose majority responds is unavailable after this many timeouts without a leader. */
    private static final int TIMEOUTS_PER_ELECTION = 3;

    /** The states of {@link LocalNode#peers} that mean that a member did not answer properly. */
    private static final Set<String> ABSENT = Set.of("Timeout", "Invalid");

    /** The node on which the poller runs. */
    public interface LocalNode {
        long nanoTime();

        long electionTimeoutNanos();

        /** Returns the default group's status. */
        NodeStatus status();

        String address();

        GroupDirectory directory();

        NodeReport report();

        /** See {@link dev.huck.raft.core.engine.ClusterAdmin#peers}, which all versions answer. */
        CompletionStage<List<Map.Entry<String, String>>> peers();

        void send(String address, byte[] frame);

        /** Receives the result of each poll. */
        void polled(ClusterHealth health, GroupDirectory directory);
    }

    private record Timed<T>(T value, long at) {}

    /** A poll in progress. */
    private static final class Poll {
        final long number;
        final NodeStatus status;
        final List<CompletableFuture<ClusterHealth>> callers;
        final Map<String, NodeReport> replies = new HashMap<>();
        final Set<String> olderNodes = new HashSet<>();
        boolean awaitsOlderNodes;
        int timeouts;

        Poll(long number, NodeStatus status, List<CompletableFuture<ClusterHealth>> callers) {
            this.number = number;
            this.status = status;
            this.callers = callers;
        }
    }

    private final LocalNode node;
    private final EventThread thread;
    private final Set<CompletableFuture<ClusterHealth>> unanswered = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<ClusterHealth>> nextCallers = new ArrayList<>();
    /** The store ids of the members that missed the last poll, for which the next poll waits only briefly. */
    private final Set<Long> silent = new HashSet<>();

    private Map<String, Long> leaderlessSince = Map.of();
    private @Nullable Timed<NodeReport> ownReport;
    private @Nullable Poll current;
    private EventThread.@Nullable Timer timer;
    private long lastNumber;
    private volatile @Nullable Timed<ClusterHealth> result;
    private volatile boolean isClosed;

    /** @param firstNumber differs from the numbers of this node's earlier runs, whose replies may still be in flight */
    public HealthPoller(LocalNode node, EventThread thread, long firstNumber) {
        this.node = node;
        this.thread = thread;
        this.lastNumber = firstNumber;
    }

    @Override
    public CompletionStage<ClusterHealth> poll() {
        CompletableFuture<ClusterHealth> caller = new CompletableFuture<>();
        unanswered.add(caller);
        if (isClosed) {
            close();
        } else {
            thread.execute(() -> {
                nextCallers.add(caller);
                begin();
            });
        }
        return caller;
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
        Timed<ClusterHealth> last = result;
        return last != null && (hasGroups() || isYounger(last, RECENT_NANOS)) ? last.value() : null;
    }

    /** Starts a poll, unless one is in progress or scheduled, or has just ended. */
    public void pollIfDue() {
        if (!isClosed) {
            thread.execute(() -> {
                if (current == null && timer == null) {
                    Timed<ClusterHealth> last = result;
                    if (last == null || !isYounger(last, INTERVAL_NANOS) || hasGroups()) {
                        begin();
                    }
                }
            });
        }
    }

    /** Handles a frame of {@link dev.huck.raft.core.group.env.GroupFrames#HEALTH}. */
    public void received(byte[] bytes) {
        HealthFrame frame = HealthFrame.decode(bytes);
        if (frame != null && !isClosed) {
            thread.execute(() -> {
                if (frame.type() == HealthFrame.Type.REPLY) {
                    onReply(frame);
                } else {
                    onRequest(frame);
                }
            });
        }
    }

    public boolean isOnThread() {
        return thread.isCurrent();
    }

    /** Fails the polls that callers wait for, once the node has stopped. */
    public void close() {
        isClosed = true;
        for (CompletableFuture<ClusterHealth> caller : List.copyOf(unanswered)) {
            caller.completeExceptionally(new HuckException.Stopped("ERR the node has stopped"));
        }
    }

    private void onRequest(HealthFrame request) {
        NodeStatus status = node.status();
        if (request.clusterId() == status.clusterId()) {
            NodeReport report = ownReport(request.type() == HealthFrame.Type.FRESH_REQUEST);
            node.send(request.address(), frame(status, HealthFrame.Type.REPLY, request.poll(), report));
        }
    }

    private byte[] frame(NodeStatus status, HealthFrame.Type type, long poll, NodeReport report) {
        return new HealthFrame(status.clusterId(), type, poll, status.storeId(), node.address(), report).encode();
    }

    /** The periodic requests of all members share one collection, whose cost grows with the number of replicas. */
    private NodeReport ownReport(boolean isFresh) {
        Timed<NodeReport> known = ownReport;
        if (isFresh || known == null || !isYounger(known, INTERVAL_NANOS / 2)) {
            known = new Timed<>(node.report(), node.nanoTime());
            ownReport = known;
        }
        return known.value();
    }

    private void begin() {
        if (current != null || isClosed) {
            return;
        }
        Poll poll = new Poll(++lastNumber, node.status(), List.copyOf(nextCallers));
        nextCallers.clear();
        current = poll;
        poll.replies.put(poll.status.id(), ownReport(!poll.callers.isEmpty()));
        if (missing(poll).stream().anyMatch(HealthPoller::mayBeOlder)) {
            poll.awaitsOlderNodes = true;
            node.peers()
                    .whenComplete((states, failure) ->
                            thread.execute(() -> onPeers(poll, failure == null ? states : List.of())));
        }
        request(poll);
        finishIfComplete(poll);
    }

    private static boolean mayBeOlder(MemberInfo member) {
        return member.protocol().newest() < GroupDirectory.EXTENDED_PROTOCOL;
    }

    private static List<MemberInfo> missing(Poll poll) {
        return poll.status.members().stream()
                .filter(member -> !poll.replies.containsKey(member.id()) && !poll.olderNodes.contains(member.id()))
                .toList();
    }

    private void request(Poll poll) {
        HealthFrame.Type type =
                poll.callers.isEmpty() ? HealthFrame.Type.PERIODIC_REQUEST : HealthFrame.Type.FRESH_REQUEST;
        for (MemberInfo member : missing(poll)) {
            // Versions without groups would log the frame as invalid.
            if (member.protocol().newest() >= GroupDirectory.MIN_PROTOCOL) {
                node.send(member.address(), frame(poll.status, type, poll.number, NodeReport.EMPTY));
            }
        }
        schedule(timeoutNanos() / REQUESTS_PER_POLL, () -> {
            poll.timeouts++;
            if (!finishIfComplete(poll)) {
                request(poll);
            }
        });
    }

    private long timeoutNanos() {
        return Math.max(INTERVAL_NANOS, node.electionTimeoutNanos());
    }

    private void onReply(HealthFrame reply) {
        silent.remove(reply.storeId());
        Poll poll = current;
        if (poll != null && poll.number == reply.poll()) {
            for (MemberInfo member : poll.status.members()) {
                if (member.storeId() == reply.storeId()) {
                    poll.replies.put(member.id(), reply.report());
                    poll.olderNodes.remove(member.id());
                }
            }
            finishIfComplete(poll);
        }
    }

    private void onPeers(Poll poll, List<Map.Entry<String, String>> states) {
        if (!poll.equals(current)) {
            return;
        }
        poll.awaitsOlderNodes = false;
        for (MemberInfo member : missing(poll)) {
            if (mayBeOlder(member)
                    && states.stream()
                            .anyMatch(state ->
                                    state.getKey().equals(member.address()) && !ABSENT.contains(state.getValue()))) {
                poll.olderNodes.add(member.id());
            }
        }
        finishIfComplete(poll);
    }

    private boolean finishIfComplete(Poll poll) {
        List<MemberInfo> missing = missing(poll);
        poll.awaitsOlderNodes &= poll.timeouts < MAX_TIMEOUTS_FOR_OLDER_NODES;
        for (MemberInfo member : missing) {
            if (poll.timeouts < (silent.contains(member.storeId()) ? 1 : REQUESTS_PER_POLL)
                    || (poll.awaitsOlderNodes && mayBeOlder(member))) {
                return false;
            }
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
                .filter(since -> now - since.getValue() >= TIMEOUTS_PER_ELECTION * timeoutNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        ClusterHealth health = new HealthEvaluator(
                        directory, poll.status.members(), poll.replies, poll.olderNodes, overdue)
                .evaluate();
        Map<String, Long> leaderless = new HashMap<>();
        boolean isElecting = false;
        for (GroupHealth group : health.groups()) {
            if (group.leader().isEmpty()) {
                leaderless.put(group.name(), leaderlessSince.getOrDefault(group.name(), now));
                isElecting |= !group.problems().contains(Problem.UNAVAILABLE);
            }
        }
        leaderlessSince = leaderless;
        result = new Timed<>(health, now);
        current = null;
        cancelTimer();
        if (!nextCallers.isEmpty()) {
            schedule(0, this::begin);
        } else if (isElecting || hasGroups()) {
            schedule(INTERVAL_NANOS, this::begin);
        }
        node.polled(health, directory);
        poll.callers.forEach(caller -> caller.complete(health));
        unanswered.removeIf(CompletableFuture::isDone);
    }

    private boolean hasGroups() {
        return !node.directory().groups().isEmpty();
    }

    private void schedule(long delayNanos, Runnable task) {
        cancelTimer();
        timer = thread.schedule(delayNanos, () -> {
            timer = null;
            if (!isClosed) {
                task.run();
            }
        });
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private boolean isYounger(Timed<?> timed, long nanos) {
        return node.nanoTime() - timed.at() < nanos;
    }
}
