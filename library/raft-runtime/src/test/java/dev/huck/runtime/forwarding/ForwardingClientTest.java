package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ClientDisconnected;
import dev.huck.runtime.message.ForwardingMessage.CommandBatch;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.message.ForwardingMessage.LinkClosed;
import dev.huck.runtime.message.ForwardingMessage.LinkOpened;
import dev.huck.runtime.message.ForwardingMessage.OpenLink;
import dev.huck.runtime.message.ForwardingMessage.OutstandingCommands;
import dev.huck.runtime.message.ForwardingMessage.ReplyBatch;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ReplicationErrors;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.FakeWriteRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ForwardingClientTest {
    private static final long LEADER = 2;
    private static final long LINK = 7;

    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final List<ForwardingMessage> sent = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final ForwardingClient client = new ForwardingClient(
            shell.environment,
            Options.builder().build(),
            shell.traits,
            shell.loop::state,
            sent::add,
            new OutcomeRecorder());
    private final long nonce;

    /** Makes the node a follower that has one write without an origin, and has asked its leader for a link. */
    ForwardingClientTest() throws IOException {
        shell.loop.forwards = true;
        shell.loop.setMembers(1, LEADER, 3);
        client.add(new FakeWriteRequest(1, ClientRequest.NO_RANK), 0);
        client.flush();
        nonce = ((OpenLink) sent.remove(0)).nonce();
    }

    private final class OutcomeRecorder implements ForwardingClient.Listener {
        @Override
        public void relayReply(ClientRequest request, long index, byte[] reply) {
            outcomes.add(reply.length == 0 ? "blocked" : "answered");
        }

        @Override
        public void fail(List<ClientRequest> requests, String error) {
            requests.forEach(request -> outcomes.add(error));
        }

        @Override
        public void refuse(List<ClientRequest> requests) {
            requests.forEach(request -> outcomes.add("refused"));
        }

        @Override
        public void resolveFromLog(List<ClientRequest> requests, long term) {
            requests.forEach(request -> outcomes.add("resolved from the log"));
        }

        @Override
        public List<ClientRequest> returnOutOfOrder(List<ClientRequest> requests) {
            return requests;
        }
    }

    /** A read, or a write that the log can reveal by its origin. */
    private record Request(Command command, boolean isWrite) implements ClientRequest {
        @Override
        public Consistency consistency() {
            return isWrite ? null : Consistency.MEDIUM;
        }

        @Override
        public CommandOrigin origin() {
            return isWrite ? new CommandOrigin(1, 5) : null;
        }

        @Override
        public long minIndex() {
            return 0;
        }

        @Override
        public long cost() {
            return 100;
        }

        @Override
        public long connection() {
            return 1;
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public boolean isForwarded() {
            return true;
        }

        @Override
        public Command takeOutgoing() {
            return command;
        }
    }

    private void openLink(long from) {
        client.opened(new LinkOpened(from, 1, nonce, LINK));
        client.flush();
    }

    @Test
    void onlyTheLeaderCanOpenTheLink() {
        openLink(3);
        assertEquals(List.of(), sent);
        openLink(LEADER);
        assertEquals(LINK, assertInstanceOf(CommandBatch.class, sent.get(0)).link());
    }

    @Test
    void messagesAboutLinkZeroDoNotDisturbALinkThatIsBeingOpened() {
        client.answered(new ReplyBatch(LEADER, 1, 0, List.of(new ForwardedReply(0, 0, new byte[] {1}))));
        client.closed(new LinkClosed(LEADER, 1, 0, Long.MAX_VALUE));
        openLink(LEADER);
        assertEquals(LINK, assertInstanceOf(CommandBatch.class, sent.get(0)).link());
        assertEquals(List.of(), outcomes);
    }

    @Test
    void writeWithoutAnOriginHasAnUnknownOutcomeWhenTheLinkIsLost() {
        openLink(LEADER);
        client.closed(new LinkClosed(LEADER, 1, LINK, Long.MAX_VALUE));
        assertEquals(List.of(ReplicationErrors.UNKNOWN), outcomes);
    }

    @Test
    void blockedWriteIsResolvedFromTheLogEvenWithoutAnOrigin() {
        openLink(LEADER);
        client.answered(new ReplyBatch(LEADER, 1, LINK, List.of(new ForwardedReply(0, 5, new byte[0]))));
        client.closed(new LinkClosed(LEADER, 1, LINK, Long.MAX_VALUE));
        assertEquals(List.of("blocked", "resolved from the log"), outcomes);
    }

    /** The log may yet acknowledge the write, and the read would then have missed it. */
    @Test
    void readFailsIfTheLeaderDoesNotKnowTheOutcomeOfAnEarlierWrite() {
        client.add(new Request(Command.of("set"), true), 0);
        client.add(new Request(Command.of("get"), false), 0);
        openLink(LEADER);
        List<ForwardedReply> replies = List.of(
                new ForwardedReply(0, 5, new byte[] {1}),
                new ForwardedReply(1, 0, ReplyCodec.encoded(ReplicationErrors.UNKNOWN)),
                new ForwardedReply(2, 5, new byte[] {1}));
        client.answered(new ReplyBatch(LEADER, 1, LINK, replies));
        assertEquals(List.of("answered", "resolved from the log"), outcomes.subList(0, 2));
        assertTrue(
                outcomes.get(2).startsWith("CLUSTERDOWN the leader has not confirmed an earlier write"),
                outcomes::toString);
    }

    /** A blocked command has no timeout, so nothing else would reveal that its reply was lost. */
    @Test
    void leaderIsRemindedOfABlockedCommand() {
        openLink(LEADER);
        client.answered(new ReplyBatch(LEADER, 1, LINK, List.of(new ForwardedReply(0, 5, new byte[0]))));
        sent.clear();
        shell.manualThread.advanceTime(5 * shell.loop.configuration.settings().heartbeatNanos());
        client.flush();
        assertEquals(List.of(new OutstandingCommands(1, LEADER, LINK, 1, List.of(0L), List.of())), sent);
    }

    @Test
    void commandOfADisconnectedClientIsCancelledOnceItBlocksAlthoughRepliesCameOutOfOrder() {
        ClientRequest blocking = new FakeWriteRequest(3, ClientRequest.NO_RANK);
        client.add(new FakeWriteRequest(2, ClientRequest.NO_RANK), 0);
        client.add(blocking, 0);
        openLink(LEADER);
        client.answered(new ReplyBatch(LEADER, 1, LINK, List.of(new ForwardedReply(1, 5, new byte[] {1}))));
        sent.clear();
        client.abandoned(blocking);
        assertEquals(List.of(), sent);
        client.answered(new ReplyBatch(LEADER, 1, LINK, List.of(new ForwardedReply(2, 6, new byte[0]))));
        assertEquals(List.of(new ClientDisconnected(1, LEADER, LINK, 3)), sent);
        assertEquals(List.of("answered", ReplicationErrors.UNKNOWN), outcomes);
    }
}
