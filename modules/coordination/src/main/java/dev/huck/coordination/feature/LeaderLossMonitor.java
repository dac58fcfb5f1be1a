package dev.huck.coordination.feature;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ends the watches on a node that has lost contact with the majority. Otherwise their clients would assume that the
 * tree is not changing, and would never move to another node.
 *
 * <p>The monitor checks the node once a second regardless of the number of watches, and not at all while there are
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

    private final Set<Runnable> watches = new HashSet<>();
    private boolean isChecking;
    private int secondsWithoutLeader;

    /** Creates a monitor for the watches of one node. */
    public LeaderLossMonitor() {}

    /**
     * Registers a watch, which is ended if the node stays without a leader.
     *
     * @param node the node to monitor, which must be the same for all watches
     * @param end ends the watch; called once at most, and must not block
     * @return an action that unregisters the watch
     */
    public synchronized Runnable add(Node node, Runnable end) {
        if (watches.add(end)) {
            WATCHES_IN_PROCESS.incrementAndGet();
        }
        if (!isChecking) {
            isChecking = true;
            secondsWithoutLeader = 0;
            checkLater(node);
        }
        return () -> remove(end);
    }

    private synchronized void remove(Runnable end) {
        if (watches.remove(end)) {
            WATCHES_IN_PROCESS.decrementAndGet();
        }
    }

    /** Schedules the next check. Watches take their own locks, so they are ended outside this object's lock. */
    private void checkLater(Node node) {
        IN_A_SECOND.execute(() -> check(node).forEach(Runnable::run));
    }

    /** Checks whether the node has a leader, and returns the watches that must end. */
    private synchronized List<Runnable> check(Node node) {
        if (watches.isEmpty()) {
            isChecking = false;
            return List.of();
        }
        checkLater(node);
        NodeStatus status = node.status();
        boolean hasLeader = status.role() == Role.LEADER || status.leader().isPresent();
        secondsWithoutLeader = hasLeader ? 0 : secondsWithoutLeader + 1;
        if (secondsWithoutLeader < MAX_SECONDS_WITHOUT_LEADER) {
            return List.of();
        }
        List<Runnable> ended = List.copyOf(watches);
        ended.forEach(this::remove);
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
}
