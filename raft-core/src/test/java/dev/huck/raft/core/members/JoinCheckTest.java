package dev.huck.raft.core.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.RollCall;
import dev.huck.raft.core.peers.ContactPoints;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.StepStage;
import dev.huck.raft.core.testing.TestTransport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that already has a cluster and is started with {@code --join}, naming the same or another cluster. The
 * node is store 9 of cluster 1.
 */
class JoinCheckTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long CALL = 4711;

    private final StepStage stage = new StepStage();
    private final List<String> asked = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final Map<String, List<String>> names =
            Map.of("all:1", List.of("10.0.0.1:1", "10.0.0.9:1"), "later:1", List.of());
    private final Peers peers = new Peers(
            9,
            new Incarnation(1, 1),
            "host:9",
            new TestTransport((address, frame) -> asked.add(address)),
            1,
            new Metrics());

    private JoinCheck told(String join, long... members) {
        ContactPoints contacts = new ContactPoints(
                join,
                name -> CompletableFuture.completedFuture(names.getOrDefault(name, List.of(name))),
                List::of,
                stage);
        JoinCheck check = new JoinCheck(peers, 9, contacts, stage, CALL, failures::add);
        List<Member> all = Arrays.stream(members)
                .mapToObj(id -> new Member(id, "n" + id, "host:" + id, Part.VOTER, Member.Versions.CURRENT))
                .toList();
        check.start(new Configuration(1, all, Configuration.Settings.DEFAULT), 30 * SECOND);
        pass(2);
        return check;
    }

    private void answer(JoinCheck check, long call, long store, long cluster) {
        check.answered(new RollCall.Answer(call, store, Role.LEADER), "other:1", cluster);
        asked.clear();
        pass(3);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            stage.pass(SECOND);
        }
    }

    @Test
    void aNodeThatFoundedAClusterOfItsOwnEndsRatherThanServeIt() {
        answer(told("other:1", 9), CALL, 5, 2);
        HuckException problem = assertInstanceOf(HuckException.StartFailed.class, failures.get(0));
        assertTrue(String.valueOf(problem.getMessage()).contains("omit --join"), problem.getMessage());
        assertEquals(List.of(), asked);
    }

    @Test
    void whoHasOtherMembersStaysWithThem() {
        answer(told("other:1", 9, 2, 3), CALL, 5, 2);
        assertEquals(List.of(), failures);
        assertEquals(List.of(), asked);
    }

    @Test
    void aMemberOfTheSameClusterUnderAnyAddressSettlesIt() {
        answer(told("other:1", 9), CALL, 2, 1);
        assertEquals(List.of(), failures);
        assertEquals(List.of(), asked);
    }

    @Test
    void theAddressOfAMemberNeedsNoQuestion() {
        told("host:2", 9, 2);
        assertEquals(List.of(), asked);
    }

    @Test
    void whoIsInTheListItselfIsOnlyWarned() {
        JoinCheck check = told("elsewhere:1, host:9", 9);
        assertTrue(asked.contains("elsewhere:1"), asked::toString);
        answer(check, CALL, 5, 2);
        assertEquals(List.of(), failures);
    }

    @Test
    void everyPlaceOfEveryNameIsAskedUntilSomebodyElseAnswersAndNotForEver() {
        JoinCheck check = told("later:1,all:1", 9);
        assertEquals(List.of("10.0.0.1:1", "10.0.0.9:1", "10.0.0.1:1"), asked);
        answer(check, CALL, 9, 1);
        assertEquals(3, asked.size(), "it was the node itself");
        answer(check, CALL, 5, 0);
        assertEquals(3, asked.size(), "that one has no cluster");
        answer(check, CALL + 1, 5, 2);
        assertEquals(List.of(), failures, "the answer has an unknown request id");
        pass(60);
        asked.clear();
        pass(60);
        assertEquals(List.of(), asked);
        answer(check, CALL, 5, 2);
        assertEquals(List.of(), failures, "an answer after the timeout must not stop the node");
    }
}
