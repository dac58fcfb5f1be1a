package dev.huck.raft.core.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.MemberReport;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.RollCall.Answer;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.StepStage;
import dev.huck.raft.core.testing.TestTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Store 1 requests status reports in a cluster of stores 1 and 2. */
class RollCallsTest {
    private static final Map<String, Long> FIGURES = Map.of("term", 5L);

    private final StepStage stage = new StepStage();
    private final List<String> asked = new ArrayList<>();
    private final Peers peers = new Peers(
            1,
            new Incarnation(1, 1),
            "host:1",
            new TestTransport((address, frame) -> asked.add(address)),
            1,
            new Metrics());
    private final RollCalls calls = new RollCalls(stage, peers, 1, () -> FIGURES, 0);
    private final Configuration configuration = new Configuration(
            1,
            Stream.of(1L, 2L)
                    .map(id -> new Member(id, "n" + id, "host:" + id, Part.VOTER, Member.Versions.CURRENT))
                    .toList(),
            Configuration.Settings.DEFAULT);

    private CompletableFuture<Optional<MemberReport>> ask(String address) {
        CompletableFuture<Optional<MemberReport>> future = new CompletableFuture<>();
        calls.ask(address, configuration, Role.FOLLOWER, future);
        return future;
    }

    @Test
    void aNodeReportsOfItselfWithoutAsking() {
        assertEquals(
                Optional.of(new MemberReport(Role.FOLLOWER, FIGURES)),
                ask("host:1").join());
        assertEquals(List.of(), asked);
    }

    @Test
    void anotherMemberReportsOfItself() {
        CompletableFuture<Optional<MemberReport>> report = ask("host:2");
        assertEquals(List.of("host:2"), asked);
        calls.answered(new Answer(1, 3, Role.LEADER), "host:2", true);
        calls.answered(new Answer(1, 2, Role.LEADER), "host:2", false);
        assertFalse(report.isDone(), "another store's answer, or another cluster's, was taken");
        calls.answered(new Answer(1, 2, Role.LEADER, Map.of("term", 7L)), "host:2", true);
        assertEquals(Optional.of(new MemberReport(Role.LEADER, Map.of("term", 7L))), report.join());
    }

    @Test
    void aSilentMemberHasNothingToReport() {
        CompletableFuture<Optional<MemberReport>> report = ask("host:2");
        stage.pass(TimeUnit.SECONDS.toNanos(1));
        assertEquals(Optional.empty(), report.join());
    }

    @Test
    void whoIsNoMemberIsNotAsked() {
        assertThrows(CompletionException.class, () -> ask("host:3").join());
        assertEquals(List.of(), asked);
    }
}
