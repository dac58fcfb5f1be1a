package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.peer.ClusterContactAddresses;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.RecordedLog;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.TestTransport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a node that already has a cluster and is started with {@code --join}, naming the same or another cluster. The
 * node is store 9 of cluster 1.
 */
class JoinClusterIdCheckTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long CALL_ID = 4711;

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    private final ManualEventThread thread = new ManualEventThread();
    private final List<String> asked = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final Map<String, List<String>> names =
            Map.of("all:1", List.of("10.0.0.1:1", "10.0.0.9:1"), "later:1", List.of());
    private final PeerMessenger peers = new PeerMessenger(
            9,
            new DataDirectoryIncarnation(1, 1),
            "host:9",
            new TestTransport((address, frame) -> asked.add(address)),
            1,
            new NodeMetrics());

    private JoinClusterIdCheck startCheck(String join, long... members) {
        ClusterContactAddresses contacts = new ClusterContactAddresses(
                join,
                name -> CompletableFuture.completedFuture(names.getOrDefault(name, List.of(name))),
                List::of,
                thread);
        JoinClusterIdCheck check = new JoinClusterIdCheck(peers, 9, contacts, thread, CALL_ID, failures::add);
        List<Member> all = Arrays.stream(members)
                .mapToObj(id ->
                        new Member(id, "n" + id, "host:" + id, VotingStatus.VOTER, Member.SupportedVersions.CURRENT))
                .toList();
        check.start(new Configuration(1, all, Configuration.Settings.DEFAULT), 30 * SECOND);
        pass(2);
        return check;
    }

    private void answer(JoinClusterIdCheck check, long call, long store, long cluster) {
        check.onStatusAnswer(
                new MemberStatusMessage.StatusReply(call, store, Role.LEADER, Map.of()), "other:1", cluster);
        asked.clear();
        pass(3);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            thread.advanceTime(SECOND);
        }
    }

    @Test
    void singleNodeClusterStopsIfJoinAddressBelongsToAnotherCluster() {
        answer(startCheck("other:1", 9), CALL_ID, 5, 2);
        HuckException problem = assertInstanceOf(HuckException.StartFailed.class, failures.get(0));
        assertTrue(String.valueOf(problem.getMessage()).contains("omit --join"), problem.getMessage());
        assertEquals(List.of(), asked);
    }

    @Test
    void nodeWithOtherMembersStaysInItsCluster() {
        answer(startCheck("other:1", 9, 2, 3), CALL_ID, 5, 2);
        assertEquals(List.of(), failures);
        assertEquals(List.of(), asked);
    }

    @Test
    void answerFromTheSameClusterEndsTheCheck() {
        answer(startCheck("other:1", 9), CALL_ID, 2, 1);
        assertEquals(List.of(), failures);
        assertEquals(List.of(), asked);
    }

    @Test
    void joinAddressOfAKnownMemberIsNotQueried() {
        startCheck("host:2", 9, 2);
        assertEquals(List.of(), asked);
    }

    @Test
    void nodeListedInItsOwnJoinAddressesIsOnlyWarned() {
        JoinClusterIdCheck check = startCheck("elsewhere:1, host:9", 9);
        assertTrue(asked.contains("elsewhere:1"), asked::toString);
        answer(check, CALL_ID, 5, 2);
        assertEquals(List.of(), failures);
    }

    @Test
    void everyResolvedAddressIsQueriedUntilAnotherMemberAnswersOrTimeout() {
        JoinClusterIdCheck check = startCheck("later:1,all:1", 9);
        assertEquals(List.of("10.0.0.1:1", "10.0.0.9:1", "10.0.0.1:1"), asked);
        answer(check, CALL_ID, 9, 1);
        assertEquals(3, asked.size(), "it was the node itself");
        answer(check, CALL_ID, 5, 0);
        assertEquals(3, asked.size(), "that one has no cluster");
        answer(check, CALL_ID + 1, 5, 2);
        assertEquals(List.of(), failures, "the answer has an unknown request id");
        pass(60);
        asked.clear();
        pass(60);
        assertEquals(List.of(), asked);
        answer(check, CALL_ID, 5, 2);
        assertEquals(List.of(), failures, "an answer after the timeout must not stop the node");
    }

    @Test
    void silenceAtTheJoinAddressIsLoggedOnceTheTimeoutExpires() {
        startCheck("other:1", 9);
        pass(28);
        assertEquals(0, log.count("no node has answered"));
        pass(60);
        assertEquals(1, log.count("no node has answered at other:1"));
        assertEquals(List.of(), failures);
    }

    @Test
    void nodeThatReachesOnlyItselfDoesNotLogThatNobodyAnswered() {
        answer(startCheck("all:1", 9), CALL_ID, 9, 1);
        pass(60);
        assertEquals(0, log.count("no node has answered"));
    }
}
