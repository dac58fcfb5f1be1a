package dev.huck.engine.ratis;

import dev.huck.raft.api.Client;
import dev.huck.runtime.env.EventThread;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * On the leader, checks several times a second for followers that are or were unreachable. The checks block, so they
 * run on their own thread.
 */
final class RatisFollowerMonitor {
    private static final long CHECK_INTERVAL_NANOS = 200_000_000L;
    private static final long INFO_TIMEOUT_SECONDS = 10;

    private final EventThread thread;
    private final RatisDivision ratis;
    private final Supplier<Client> clients;
    private final Runnable writeEmptyEntry;
    private final Runnable restart;
    /** The members that have responded in this term, and whose clients may therefore have blocked commands. */
    private final Set<RatisMemberId> respondedInTerm = new HashSet<>();

    private final StalledFollowerDetector stalls;

    private long term;
    private boolean followerWasMissing;

    /** @param restart called on any member whose division has to be started again */
    RatisFollowerMonitor(
            EventThread thread,
            RatisDivision ratis,
            Supplier<Client> clients,
            Runnable writeEmptyEntry,
            Runnable restart) {
        this.restart = restart;
        this.thread = thread;
        this.ratis = ratis;
        this.clients = clients;
        this.writeEmptyEntry = writeEmptyEntry;
        stalls = new StalledFollowerDetector(ratis.electionTimeout());
    }

    /** Repeats the check until the thread is closed. */
    void checkPeriodically() {
        try {
            check();
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger("dev.huck.raft").debug("can't end the term yet", e);
        }
        thread.schedule(CHECK_INTERVAL_NANOS, this::checkPeriodically);
    }

    private void check() throws IOException {
        if (ratis.needsRestart()) {
            restart.run();
        }
        ratis.division().ifPresent(ListenerRole::demoteIfNoVoter);
        long before = term;
        term = ratis.term();
        List<RatisMemberId> members = ratis.members().stream()
                .map(peer -> RatisMemberId.of(peer.getId()))
                .toList();
        Map<RatisMemberId, Boolean> followers = ratis.followers();
        List<RatisMemberId> answering =
                followers.keySet().stream().filter(followers::get).toList();
        respondedInTerm.addAll(answering);
        if (!members.containsAll(answering)) {
            // Ratis notices that a joining node has caught up only when that node receives an entry. In a second
            // attempt to join, the node already has all entries, so the leader writes an empty entry.
            writeEmptyEntry.run();
        }
        // When an attempt to join fails, Ratis also stops replicating to the learners that joined in this term, until
        // the next term. A follower can also be missing for one check while roles or members change, so two checks in a
        // row must agree.
        boolean followerIsMissing = ratis.isLeaderReady()
                && members.stream().filter(followers::containsKey).count() < members.size() - 1;
        boolean followerStaysMissing = followerIsMissing && followerWasMissing;
        followerWasMissing = followerIsMissing;
        if (term != before || !ratis.isLeaderReady()) {
            stalls.reset();
        } else if (stepDownIfAnyStalls(members, answering)) {
            return;
        }
        // Blocked commands may belong to clients of an unresponsive member, and would pop elements that no client
        // receives. A new term cancels all blocked commands, and the live nodes send theirs again.
        if (term == before
                && ratis.isLeaderReady()
                && (followerStaysMissing
                        || (!answering.containsAll(respondedInTerm) && hasBlockedCommandsOfOtherNodes()))) {
            ratis.stepDown();
        } else {
            respondedInTerm.retainAll(answering);
        }
    }

    /** A new term replaces the leader's appenders, and all that they have recorded about the followers. */
    private boolean stepDownIfAnyStalls(List<RatisMemberId> members, List<RatisMemberId> answering) throws IOException {
        Map<RatisMemberId, Long> lagging = new HashMap<>(ratis.laggingFollowers());
        lagging.keySet().retainAll(members);
        lagging.keySet().retainAll(answering);
        Set<RatisMemberId> stalled = stalls.update(lagging, System.nanoTime());
        if (stalled.isEmpty()) {
            return false;
        }
        List<String> addresses = stalled.stream().map(RatisMemberId::address).toList();
        LoggerFactory.getLogger("dev.huck.raft")
                .warn("ending term {}, because these members respond but make no progress: {}", term, addresses);
        stalls.reset();
        ratis.stepDown(stalled);
        return true;
    }

    private boolean hasBlockedCommandsOfOtherNodes() {
        try (Client client = clients.get()) {
            String info = client.send("INFO", "clients", "raft")
                    .toCompletableFuture()
                    .orTimeout(INFO_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .asString();
            return infoField(info, "raft_waiting_commands") > infoField(info, "blocked_clients");
        }
    }

    private static long infoField(String info, String name) {
        return Long.parseLong(info.replaceAll("(?s).*\n" + name + ":(\\d+).*", "$1"));
    }
}
