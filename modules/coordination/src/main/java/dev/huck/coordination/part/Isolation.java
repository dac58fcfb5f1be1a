package dev.huck.coordination.part;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Ends the watches of a node that has lost the majority. Otherwise their clients would take its silence for a tree in
 * which nothing changes, and never move to another node.
 *
 * <p>It checks the node once a second however many watches there are, and not at all if there are none. Thread-safe.
 */
public final class Isolation {
    /** Several times what an election takes, so that watches outlast a change of the leader. */
    private static final int SECONDS = 5;

    /** What clients are told. */
    public static final String ADVICE = "this node has known no leader for " + SECONDS
            + " seconds: continue on another node, after the last change that you received";

    private static final Executor IN_A_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

    private final Set<Runnable> watches = new HashSet<>();
    private boolean isChecking;
    private int secondsWithoutLeader;

    /** For the watches of one node. */
    public Isolation() {}

    /**
     * Adds a watch.
     *
     * @param node the same for all watches
     * @param end ends the watch; called once at most, and must not block
     * @return removes the watch
     */
    public synchronized Runnable add(Node node, Runnable end) {
        watches.add(end);
        if (!isChecking) {
            isChecking = true;
            secondsWithoutLeader = 0;
            checkLater(node);
        }
        return () -> remove(end);
    }

    private synchronized void remove(Runnable end) {
        watches.remove(end);
    }

    /** Watches have locks of their own, so they are ended outside this one. */
    private void checkLater(Node node) {
        IN_A_SECOND.execute(() -> check(node).forEach(Runnable::run));
    }

    /** Returns the watches that have to end. */
    private synchronized List<Runnable> check(Node node) {
        if (watches.isEmpty()) {
            isChecking = false;
            return List.of();
        }
        checkLater(node);
        NodeStatus status = node.status();
        boolean hasLeader = status.role() == Role.LEADER || status.leader().isPresent();
        secondsWithoutLeader = hasLeader ? 0 : secondsWithoutLeader + 1;
        if (secondsWithoutLeader < SECONDS) {
            return List.of();
        }
        List<Runnable> ended = List.copyOf(watches);
        watches.clear();
        return ended;
    }
}
