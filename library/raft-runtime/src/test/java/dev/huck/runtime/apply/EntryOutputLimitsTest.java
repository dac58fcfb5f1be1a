package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.ReplicaEndpoint;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.FloodMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the messages and replies of a write keep within the node's budget, and that no loss goes unnoticed. */
class EntryOutputLimitsTest {
    private static final ConnectionSettings SETTINGS =
            new ConnectionSettings(null, "", 2, 0, false, true, ReadOptions.DEFAULT, null);

    private final ClientMemoryBudget budget = new ClientMemoryBudget(2 << 20);
    private CommandProcessingFixture node;

    @BeforeEach
    void start() throws IOException {
        node = new CommandProcessingFixture(budget, FloodMachine::new);
        node.boot();
    }

    private void settle() {
        node.manualThread.run();
        while (!node.loop.submitted.isEmpty()) {
            node.commitAll();
            node.manualThread.run();
        }
    }

    private TestClient client(String command) {
        TestClient client = node.connect().send(command);
        settle();
        return client;
    }

    private static int messages(TestClient subscriber) {
        return subscriber.received().split("message", -1).length - 1;
    }

    @Test
    void subscribersWhoseMessagesExceedTheBudgetAreDisconnected() {
        TestClient channel = client("subscribe news:a");
        TestClient pattern = client("psubscribe n*");
        TestClient narrowPattern = client("psubscribe news:b*");
        TestClient other = client("subscribe sports");
        assertEquals("+OK", client("flood sports 1 news:a 2000 news:b 1").received());
        assertTrue(channel.connection.closed && pattern.connection.closed && narrowPattern.connection.closed);
        assertFalse(other.connection.closed);
        assertEquals(1, messages(other));
        assertEquals(0, budget.messages().held());
    }

    @Test
    void messagesWithoutReceiversTakeNoMemoryFromOthers() {
        TestClient subscriber = client("subscribe news");
        client("flood unheard 5000 news 500");
        assertEquals(500, messages(subscriber));
        assertFalse(subscriber.connection.closed);
    }

    @Test
    void listenerLearnsOfDroppedMessages() {
        boolean[] hasMissed = {false};
        node.context.pubSub().listen("news", new Node.MessageListener() {
            @Override
            public void received(byte[] message) {}

            @Override
            public void missed() {
                hasMissed[0] = true;
            }
        });
        client("flood news 500");
        assertFalse(hasMissed[0]);
        client("flood news 2000");
        assertTrue(hasMissed[0]);
    }

    @Test
    void gapOfAShardDisconnectsSubscribersEvenAfterLaterMessages() {
        TestClient subscriber = client("subscribe news");
        PublishedMessage message = new PublishedMessage("news".getBytes(StandardCharsets.UTF_8), new byte[1], false);
        node.wiring
                .openInternal()
                .write(InternalLogCommands.publish(message.withSource(new MessageSource(1, 2, 9, 2))));
        settle();
        assertEquals(1, messages(subscriber));
        PublishedMessage gap = message.withSource(new MessageSource(1, 2, 9, 1)).droppedAfter(null);
        node.wiring.openInternal().write(InternalLogCommands.publish(gap));
        settle();
        assertTrue(subscriber.connection.closed);
    }

    @Test
    void monitorIsDisconnectedIfAScriptsLinesExceedTheLimit() {
        TestClient monitor = client("monitor");
        client("script 100");
        assertEquals(100, monitor.received().split("lua]", -1).length - 1);
        client("script 1000");
        assertTrue(monitor.connection.closed);
    }

    @Test
    void replyInASessionIsReplacedIfItExceedsTheBudget() {
        String session = client("raft session open").received().substring(1);
        String reply =
                client("raft session do " + session + " 1 1 reply 3000000").received();
        assertTrue(reply.startsWith("-NOREPLY done"), () -> reply.substring(0, 20));
        assertEquals(0, budget.replies().held());
    }

    @Test
    void repliesThatRoutersHaveNotConsumedShareOneBudget() {
        RoutedClient first = new RoutedClient().send("reply", 1_500_000);
        assertEquals("none", first.lastError());
        assertTrue(new RoutedClient().send("reply", 1_500_000).lastError().startsWith("NOREPLY done"));
        first.connection.close();
        assertEquals(0, budget.replies().held());

        RoutedClient next = new RoutedClient().send("reply", 1_500_000);
        assertEquals("none", next.lastError());
        next.connection.consumed(next.outputs.get(0).cost());
        assertEquals(0, budget.replies().held());
    }

    @Test
    void shortRepliesOfWritesDoNotPileUpEither() {
        RoutedClient client = new RoutedClient();
        for (int i = 0; i < 200; i++) {
            client.send("reply", 60_000);
        }
        assertTrue(client.lastError().startsWith("NOREPLY done"));
        assertTrue(
                budget.replies().held() < budget.limit() + 200_000,
                budget.replies().held() + " bytes");
    }

    @Test
    void routedSubscriberThatConsumesNothingIsDisconnected() {
        RoutedClient subscriber = new RoutedClient().send("subscribe", "news");
        client("flood news 800");
        assertFalse(subscriber.hasEnded);
        for (int i = 0; i < 5; i++) {
            client("flood news 800");
        }
        assertTrue(subscriber.hasEnded);
        assertTrue(subscriber.outputs.size() < 2500, subscriber.outputs.size() + " messages");
    }

    /** A client of a node with several groups, whose router consumes no output. */
    private final class RoutedClient implements GroupConnection.Listener {
        final List<RecordedOutput> outputs = new ArrayList<>();
        final GroupConnection connection = new ReplicaEndpoint(node.context, node.machines)
                .open(1, new ClientDescription("test", true, false), 0, this);
        boolean hasEnded;

        RoutedClient send(String name, Object argument) {
            connection.submit(Command.of(name, argument), ReadOptions.DEFAULT, SETTINGS);
            connection.flush();
            settle();
            return this;
        }

        String lastError() {
            return Objects.requireNonNullElse(
                    ReplyCodec.errorOf(outputs.get(outputs.size() - 1).bytes()), "none");
        }

        @Override
        public void received(List<RecordedOutput> more, long index, boolean hasState) {
            outputs.addAll(more);
        }

        @Override
        public void retiring() {}

        @Override
        public void ended(GroupConnection.EndReason reason) {
            hasEnded = true;
        }
    }
}
