package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.testing.DecodingTransport;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.TransportMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.TestTransport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Store 1 asks the transports of the other members, and answers them. */
class PeerTransportCallerTest {
    private static final Command CLIENT_LIST = Command.of("client", "list");

    private final ManualEventThread timers = new ManualEventThread();
    private final ManualEventThread files = new ManualEventThread();
    /** The last message sent to each address. */
    private final Map<String, PeerMessage> sent = new HashMap<>();

    private final TestTransport transport = new DecodingTransport(sent::put);
    private final NodeEnvironment environment = new NodeTestEnvironment(store -> store) {
        @Override
        public EventThread newThread(String name) {
            return files;
        }
    };
    private final PeerTransportCaller caller = new PeerTransportCaller(
            ProcessResources.of(environment, Options.builder().build(), transport),
            timers,
            new PeerMessenger(1, new DataDirectoryIncarnation(1, 1), "host:1", transport, 1, new NodeMetrics()),
            () -> 42);

    private static Configuration cluster(int protocol, long... stores) {
        Member.SupportedVersions versions = new Member.SupportedVersions(1, protocol, 1, 1);
        List<Member> members = LongStream.of(stores)
                .mapToObj(id -> new Member(id, "n" + id, "host:" + id, Member.VotingStatus.VOTER, versions))
                .toList();
        return new Configuration(1, members, Configuration.Settings.DEFAULT);
    }

    private TransportMessage.TransportRequest requestTo(String address) {
        return (TransportMessage.TransportRequest) sent.get(address);
    }

    private void answer(String address, String text) {
        caller.onReply(new TransportMessage.TransportReply(requestTo(address).call(), text));
    }

    private static <T> @Nullable T resultNow(CompletionStage<T> stage) {
        return stage.toCompletableFuture().getNow(null);
    }

    @Test
    void answersOfTheOtherMembersAreListedInTheOrderOfTheConfiguration() {
        CompletionStage<List<String>> answers = caller.askAll(cluster(4, 1, 2, 3), CLIENT_LIST);
        assertEquals(Set.of("host:2", "host:3"), sent.keySet());
        answer("host:3", "third");
        assertNull(resultNow(answers));
        answer("host:2", "second");
        assertEquals(List.of("second", "third"), resultNow(answers));
    }

    @Test
    void memberThatAnswersAfterTheTimeoutIsLeftOut() {
        CompletionStage<List<String>> answers = caller.askAll(cluster(4, 1, 2, 3), CLIENT_LIST);
        answer("host:3", "third");
        timers.advanceTime(ClusterAdmin.PEER_TRANSPORT_TIMEOUT.toNanos());
        answer("host:2", "late");
        assertEquals(List.of("third"), resultNow(answers));
    }

    @Test
    void nobodyIsAskedByANonMember() {
        assertEquals(List.of(), resultNow(caller.askAll(cluster(4, 2, 3), CLIENT_LIST)));
        assertEquals(Map.of(), sent);
    }

    @Test
    void appliedIndexIsAnsweredWithoutTheTransport() {
        CompletionStage<List<String>> indexes = caller.askAll(cluster(5, 1, 2), ClusterAdmin.APPLIED_INDEX);
        caller.onRequest(requestTo("host:2"), "host:1");
        caller.onReply((TransportMessage.TransportReply) sent.get("host:1"));
        assertEquals(List.of("42"), resultNow(indexes));
    }

    @Test
    void transportAnswersOnTheThreadForFiles() {
        caller.onRequest(new TransportMessage.TransportRequest(7, CLIENT_LIST), "host:2");
        assertEquals(Map.of(), sent);
        files.run();
        assertEquals(Map.of("host:2", new TransportMessage.TransportReply(7, transport.answerPeer(CLIENT_LIST))), sent);
    }
}
