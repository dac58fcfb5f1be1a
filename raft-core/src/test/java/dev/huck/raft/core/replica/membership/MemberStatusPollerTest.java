package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.DecodingTransport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.MemberStatusMessage.StatusReply;
import dev.huck.runtime.message.MemberStatusMessage.StatusRequest;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Store 1 requests status reports in a cluster of stores 1 and 2. */
class MemberStatusPollerTest {
    private static final Map<String, Long> METRICS = Map.of("term", 5L);

    private final ManualEventThread thread = new ManualEventThread();
    private final List<String> asked = new ArrayList<>();
    private final List<PeerMessage> sent = new ArrayList<>();
    private final PeerMessenger peers = new PeerMessenger(
            1,
            new DataDirectoryIncarnation(1, 1),
            "host:1",
            new DecodingTransport((address, message) -> {
                asked.add(address);
                sent.add(message);
            }),
            1,
            new NodeMetrics());
    private final MemberStatusPoller poller = new MemberStatusPoller(thread, peers, 1, () -> METRICS, 0);
    private final Configuration configuration = new Configuration(
            1,
            Stream.of(1L, 2L)
                    .map(id -> new Member(
                            id, "n" + id, "host:" + id, VotingStatus.VOTER, Member.SupportedVersions.CURRENT))
                    .toList(),
            Configuration.Settings.DEFAULT);

    private CompletableFuture<Optional<MemberReport>> ask(String address) {
        CompletableFuture<Optional<MemberReport>> future = new CompletableFuture<>();
        poller.requestReport(address, configuration, Role.FOLLOWER, future);
        return future;
    }

    @Test
    void nodeReturnsItsOwnReportWithoutSendingAMessage() {
        assertEquals(
                Optional.of(new MemberReport(Role.FOLLOWER, METRICS)),
                ask("host:1").join());
        assertEquals(List.of(), asked);
    }

    @Test
    void reportIsAcceptedOnlyFromTheRequestedMember() {
        CompletableFuture<Optional<MemberReport>> report = ask("host:2");
        assertEquals(List.of("host:2"), asked);
        poller.onAnswer(new StatusReply(1, 3, Role.LEADER, Map.of()), "host:2", true);
        poller.onAnswer(new StatusReply(1, 2, Role.LEADER, Map.of()), "host:2", false);
        poller.onAnswer(new StatusReply(1, 2, Role.LEADER, Map.of()), "copy:2", true);
        assertFalse(report.isDone(), "an answer of another store, cluster or address was taken");
        poller.onAnswer(new StatusReply(1, 2, Role.LEADER, Map.of("term", 7L)), "host:2", true);
        assertEquals(Optional.of(new MemberReport(Role.LEADER, Map.of("term", 7L))), report.join());
    }

    @Test
    void reportOfSilentMemberIsEmptyAfterTimeout() {
        CompletableFuture<Optional<MemberReport>> report = ask("host:2");
        thread.advanceTime(TimeUnit.SECONDS.toNanos(1));
        assertEquals(Optional.empty(), report.join());
    }

    @Test
    void reportRequestForNonMemberFailsWithoutSendingAMessage() {
        assertThrows(CompletionException.class, () -> ask("host:3").join());
        assertEquals(List.of(), asked);
    }

    @Test
    void answerContainsTheMetricsOnlyIfTheyWereRequested() {
        poller.onQuestion(new StatusRequest(7, false), "host:2", Role.LEADER);
        poller.onQuestion(new StatusRequest(8, true), "host:2", Role.LEADER);
        assertEquals(
                List.of(new StatusReply(7, 1, Role.LEADER, Map.of()), new StatusReply(8, 1, Role.LEADER, METRICS)),
                sent);
    }

    @ParameterizedTest
    @CsvSource({"2, true, Leader", "3, true, Invalid", "2, false, Invalid"})
    void pollMarksAnotherStoreOrClusterAtAMembersAddressAsInvalid(long store, boolean sameCluster, String state) {
        CompletableFuture<List<Map.Entry<String, String>>> states = new CompletableFuture<>();
        poller.pollAll(configuration, Role.FOLLOWER, states);
        poller.onAnswer(new StatusReply(1, store, Role.LEADER, Map.of()), "host:2", sameCluster);
        assertEquals(List.of(Map.entry("host:1", "Follower"), Map.entry("host:2", state)), states.getNow(List.of()));
    }
}
