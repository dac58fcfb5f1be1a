package dev.huck.coordination.feature;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Ends the watches on a node that has lost contact with the majority of a namespace. Otherwise their clients would
 * assume that the tree is not changing, and would never move to another node. A dropped namespace has no leader either.
 *
 * <p>The monitor checks a namespace once a second regardless of the number of watches, and not at all while there are
 * none. Thread-safe.
 */
public final class LeaderLossMonitor {
    /** Several times the duration of an election, so that watches survive a leader change. */
    private static final int MAX_SECONDS_WITHOUT_LEADER = 5;

    /** The message that clients receive when their watch is ended. */
    public static final String ADVICE = "this node has known no leader for " + MAX_SECONDS_WITHOUT_LEADER
            + " seconds: continue on another node, after the last change that you received";

    private static final Executor IN_A_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    /** The count is static, because watches outlive the state machine instance that a snapshot replaces. */
    private static final AtomicInteger WATCHES_IN_PROCESS = new AtomicInteger();

    private final Map<String, WatchedNamespace> namespaces = new HashMap<>();

    /** Creates a monitor for the watches of one node. */
    public LeaderLossMonitor() {}

    /**
     * Registers a watch, which is ended if the node stays without a leader of the namespace.
     *
     * @param namespace the namespace to monitor, on the same node for all watches
     * @param end ends the watch; called once at most, and must not block
     * @return an action that unregisters the watch
     */
    public synchronized Runnable add(Namespace namespace, Runnable end) {
        WatchedNamespace watched = namespaces.computeIfAbsent(namespace.name(), name -> {
            WatchedNamespace created = new WatchedNamespace(namespace);
            IN_A_SECOND.execute(() -> check(created));
            return created;
        });
        if (watched.watches.add(end)) {
            WATCHES_IN_PROCESS.incrementAndGet();
        }
        return () -> remove(watched, end);
    }

    private synchronized void remove(WatchedNamespace watched, Runnable end) {
        if (watched.watches.remove(end)) {
            WATCHES_IN_PROCESS.decrementAndGet();
        }
    }

    /** Watches and clients take their own locks, so they are called outside this object's lock. */
    private void check(WatchedNamespace watched) {
        if (forgetIfUnwatched(watched)) {
            watched.closeProbe();
            return;
        }
        try {
            watched.secondsWithoutLeader = watched.hasLeader() ? 0 : watched.secondsWithoutLeader + 1;
            if (watched.secondsWithoutLeader >= MAX_SECONDS_WITHOUT_LEADER) {
                removeAll(watched).forEach(Runnable::run);
            }
        } finally {
            IN_A_SECOND.execute(() -> check(watched));
        }
    }

    private synchronized boolean forgetIfUnwatched(WatchedNamespace watched) {
        return watched.watches.isEmpty() && namespaces.remove(watched.namespace.name(), watched);
    }

    private synchronized List<Runnable> removeAll(WatchedNamespace watched) {
        List<Runnable> ended = List.copyOf(watched.watches);
        ended.forEach(end -> remove(watched, end));
        return ended;
    }

    /**
     * Returns the number of watches that all monitors have.
     *
     * @return the watches of all nodes in this process
     */
    public static int watchesInProcess() {
        return WATCHES_IN_PROCESS.get();
    }

    /** The monitor's lock guards the watches. Only the checks, which run one after another, use the other fields. */
    private static final class WatchedNamespace {
        private final Namespace namespace;
        private final Set<Runnable> watches = new HashSet<>();
        private int secondsWithoutLeader;
        private @Nullable Client probe;
        private CompletableFuture<Result> lastReply =
                CompletableFuture.completedFuture(new Result.Error("no probe yet"));

        WatchedNamespace(Namespace namespace) {
            this.namespace = namespace;
        }

        boolean hasLeader() {
            if (!namespace.isDefault()) {
                return hasReplicaNamedLeader();
            }
            NodeStatus status = namespace.node().status();
            return status.role() == Role.LEADER || status.leader().isPresent();
        }

        /** Evaluates the previous probe and sends the next one, because the replica may be on another node. */
        private boolean hasReplicaNamedLeader() {
            if (!lastReply.isDone()) {
                return false;
            }
            Result reply = lastReply.join();
            if (reply.isError()) {
                closeProbe(); // The client stays with a dropped group, even if its name is used again.
            }
            Client client = probe == null ? namespace.client() : probe;
            probe = client;
            lastReply = client.send("raftleader").toCompletableFuture();
            return !reply.isError() && !(reply instanceof Result.Nil);
        }

        void closeProbe() {
            if (probe != null) {
                probe.close();
                probe = null;
            }
        }
    }
}
