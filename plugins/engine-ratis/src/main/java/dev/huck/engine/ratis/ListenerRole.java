package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisInternals.call;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Changes a division between the roles of listener and follower, where Ratis 3.3.0 does not. Ratis holds the division's lock
 * while it changes the role or the configuration, and so do these methods.
 */
final class ListenerRole {
    private static final String REASON = "an unfinished promotion";

    private ListenerRole() {}

    /**
     * Ends the election timer if the division is a listener, to prevent a deadlock. A listener that receives its promotion holds
     * the lock while it waits for its timer's thread to end, and that thread takes the lock after each timeout. The promotion
     * starts a new timer.
     */
    static void stopTimer(Division division) {
        synchronized (division) {
            if (division.getInfo().isListener()) {
                // The thread may already be waiting for the lock, so nobody may wait for the thread.
                ((Optional<?>) call(call(division, "getRole"), "getFollowerState"))
                        .ifPresent(timer -> ((CompletableFuture<?>) call(timer, "stopRunning")).complete(null));
            }
        }
    }

    /** Lets a new voter of a joint configuration vote and stand for election. Ratis would wait for the final configuration. */
    static void promoteIfNewVoter(Division division) {
        synchronized (division) {
            RaftConfiguration voters = division.getRaftConf();
            if (voters.getPreviousPeers().isEmpty()
                    || voters.getPreviousPeers().contains(division.getPeer())
                    || !voters.getCurrentPeers().contains(division.getPeer())) {
                return;
            }
            if (isRunningAs(RaftPeerRole.LISTENER, division)) {
                Object role = call(division, "getRole");
                call(role, "shutdownFollowerState");
                call(division, "setRole", RaftPeerRole.FOLLOWER, REASON);
                call(role, "startFollowerState", division, REASON);
            } else if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                    && division.getInfo().isFollower()) {
                // After a restart in a joint configuration, Ratis would finish the start only under a leader.
                call(division, "startAsPeer", RaftPeerRole.FOLLOWER);
            }
        }
    }

    /** Undoes a promotion whose entry a new leader has replaced. Ratis would close such a follower at its next election timeout. */
    static void demoteIfNoVoter(Division division) {
        synchronized (division) {
            if (isRunningAs(RaftPeerRole.FOLLOWER, division)
                    && division.getRaftConf()
                            .getCurrentPeers(RaftPeerRole.LISTENER)
                            .contains(division.getPeer())) {
                becomeListener(division);
            }
        }
    }

    /** Runs an action, for whose duration a listener has the role of a follower. */
    static <T> T asFollower(Division division, CheckedSupplier<T, IOException> action) throws IOException {
        synchronized (division) {
            if (isRunningAs(RaftPeerRole.LISTENER, division)) {
                stopTimer(division);
                call(division, "setRole", RaftPeerRole.FOLLOWER, REASON);
                try {
                    return action.get();
                } finally {
                    becomeListener(division);
                }
            }
        }
        return action.get();
    }

    private static void becomeListener(Division division) {
        call(division, "setRole", RaftPeerRole.LISTENER, REASON);
        stopTimer(division);
    }

    private static boolean isRunningAs(RaftPeerRole role, Division division) {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && division.getInfo().getCurrentRole() == role;
    }
}
