package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Voting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/** Helpers for in-process nodes that tolerate an overloaded computer and the elections that the overload causes. */
final class RatisTestNodes {
    static final Duration TIMEOUT = Duration.ofSeconds(Integer.getInteger("huck.patience.seconds", 100));

    private RatisTestNodes() {}

    static Options.Builder options(Path directory) {
        return Options.builder()
                .engine("ratis")
                .directory(directory)
                .address("127.0.0.1:" + FreeRatisPorts.next())
                .joinTimeout(TIMEOUT)
                .requestTimeout(TIMEOUT)
                .leaderPatience(TIMEOUT);
    }

    static long sendCommand(Node node, String command) {
        try (Client client = node.client()) {
            return client.send(command).toCompletableFuture().join().asLong();
        }
    }

    /** Changes the membership, and retries if an election interrupts the change. */
    static void changeMembers(Node node, MembershipChange.Builder change) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        boolean mayBeDone = false;
        while (true) {
            try {
                node.changeMembers(change.build()).toCompletableFuture().join();
                return;
            } catch (CompletionException e) {
                Throwable why = e.getCause();
                if (mayBeDone && why.getMessage().equals("peer is unknown")) {
                    return;
                }
                boolean unknown = why instanceof HuckException.OutcomeUnknown;
                if (!(unknown || why instanceof HuckException.NotLeader) || System.nanoTime() - end > 0) {
                    throw e;
                }
                mayBeDone |= unknown;
                Thread.sleep(20);
            }
        }
    }

    static void assertRejected(String why, Node node, MembershipChange.Builder change) {
        Throwable refusal = assertThrows(CompletionException.class, () -> changeMembers(node, change))
                .getCause();
        assertTrue(
                refusal instanceof HuckException.Rejected
                        && refusal.getMessage().contains(why),
                refusal.toString());
    }

    static long voters(Node node) {
        return members(node).stream()
                .filter(each -> each.voting() == Voting.VOTER)
                .count();
    }

    /** Returns the members, and retries while Ratis reports none, as it does during a change of term. */
    static List<MemberInfo> members(Node node) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        List<MemberInfo> members = node.status().members();
        while (members.isEmpty() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(10_000_000);
            members = node.status().members();
        }
        return members;
    }
}
