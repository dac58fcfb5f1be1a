package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ClientDisconnected;
import dev.huck.runtime.message.ForwardingMessage.CommandBatch;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.LinkOpened;
import dev.huck.runtime.message.ForwardingMessage.OpenLink;
import dev.huck.runtime.message.ForwardingMessage.ReplyBatch;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.request.ForwardedConnection;
import dev.huck.runtime.request.RequestOutcomes;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class ForwardingServerTest {
    private static final long FOLLOWER = 2;
    private static final long CONNECTION = 5;

    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final List<ForwardingMessage> sent = new ArrayList<>();
    private final List<ForwardingServer.AppendedWrite> appended = new ArrayList<>();
    private Executor eventLoop = Runnable::run;
    private final ForwardingServer server = new ForwardingServer(
            shell.environment,
            new EngineTraits(1, new BatchExecutor(shell.manualThread, this::post), true, false),
            shell.loop::state,
            new FakeServer(),
            sent::add,
            appended::addAll);
    private final long link;
    private ForwardedConnection connection;
    private boolean isClientClosed;

    /** Opens a link, on which the follower forwards one command. */
    ForwardingServerTest() throws IOException {
        shell.loop.setMembers(1, FOLLOWER);
        server.open(new OpenLink(FOLLOWER, 1, shell.loop.term, 1));
        link = ((LinkOpened) sent.remove(0)).link();
        ForwardedCommand pop = new ForwardedCommand(CONNECTION, -1, 0, 0, Command.of("pop"));
        server.onCommands(new CommandBatch(FOLLOWER, 1, link, 0, List.of(pop)));
        run();
    }

    /** Opens proxies that only record their connection, and refuses writes named "grow". */
    private final class FakeServer implements RequestOutcomes {
        @Override
        public void readReady(List<? extends ClientRequest> reads, long index, long term) {}

        @Override
        public void onCommitIndexConfirmed(long index, long at) {}

        @Override
        public void fail(List<? extends ClientRequest> requests, String error) {}

        @Override
        public void returnRequests(List<? extends ClientRequest> requests) {}

        @Override
        public void resolveFromLog(List<? extends ClientRequest> requests, long term) {}

        @Override
        public void relayReply(ClientRequest request, long index, byte[] reply) {}

        @Override
        public String refusalOf(Command write) {
            return write.name().equals("grow") ? "OOM full" : null;
        }

        @Override
        public ForwardedClient connect(ForwardedConnection opened, long term) {
            return proxyFor(opened);
        }
    }

    private ForwardedClient proxyFor(ForwardedConnection opened) {
        connection = opened;
        return new ForwardedClient() {
            @Override
            public void submit(Command command, ReadOptions reading) {}

            @Override
            public void submitRouted(Command command, CommandOrigin origin, long rank) {}

            @Override
            public void flush() {}

            @Override
            public void closed() {
                isClientClosed = true;
            }

            @Override
            public boolean isIdle() {
                return false;
            }

            @Override
            public long highestIndexShown() {
                return 0;
            }
        };
    }

    private void post(Runnable task) {
        eventLoop.execute(task);
    }

    private void run() {
        shell.files.run();
        shell.manualThread.run();
        server.flush();
    }

    private long sentAnswers() {
        run();
        return sent.stream()
                .mapToLong(message -> ((ReplyBatch) message).answers().size())
                .sum();
    }

    private boolean isClientClosed() {
        run();
        return isClientClosed;
    }

    private void reply() {
        connection.replies().integer(1);
        connection.flush();
    }

    @Test
    void longReplyCountsAgainstTheNodesBudgetUntilTheEventLoopHasIt() {
        SharedBudget budget = new SharedBudget(1 << 20);
        connection.limitReplies(budget);
        eventLoop = shell.manualThread::execute;
        connection.replies().bulk(new byte[600_000]);
        connection.flush();
        assertTrue(budget.held() > 500_000);
        assertEquals(1, sentAnswers());
        assertEquals(0, budget.held());
    }

    private void append(long sequence, String... names) {
        List<ForwardedCommand> items = new ArrayList<>();
        for (String name : names) {
            items.add(
                    new ForwardedCommand(CONNECTION, ForwardedCommand.APPEND, 40 + items.size(), 0, Command.of(name)));
        }
        server.onCommands(new CommandBatch(FOLLOWER, 1, link, sequence, items));
    }

    @Test
    void plainWriteIsAppendedWithItsOriginAndGetsNoProxyAndNoReply() {
        connection = null;
        append(1, "set");
        assertEquals(new CommandOrigin(FOLLOWER, 40), appended.get(0).origin());
        assertEquals(0, sentAnswers());
        assertNull(connection);
    }

    @Test
    void writeThatTheLeaderRefusesIsAnsweredAndNotAppended() {
        append(1, "set", "grow", "del");
        assertEquals(
                List.of("set", "del"),
                appended.stream().map(write -> write.command().name()).toList());
        assertEquals(1, sentAnswers());
        ForwardingMessage.ForwardedReply refusal =
                ((ReplyBatch) sent.get(0)).answers().get(0);
        assertEquals(2, refusal.sequence());
        assertTrue(ReplyCodec.isError(refusal.reply(), "OOM"));
    }

    @Test
    void plainWriteDoesNotOvertakeACommandThatWaitsForItsProxy() {
        ForwardedCommand pop = new ForwardedCommand(CONNECTION, ForwardedCommand.WRITE, 0, 0, Command.of("pop"));
        server.onCommands(new CommandBatch(FOLLOWER, 1, link, 1, List.of(pop)));
        append(2, "set");
        assertEquals(List.of(), appended);
        run();
        assertEquals(1, appended.size());
    }

    @Test
    void flushWithoutRepliesSendsNothing() {
        connection.flush();
        run();
        assertEquals(List.of(), sent);
    }

    @Test
    void secondReplyToOneCommandIsABrokenInvariant() {
        reply();
        assertEquals(
                "more replies than commands",
                assertThrows(AssertionError.class, this::reply).getMessage());
    }

    @Test
    void commandIsReportedAsBlockedOnceAndNotAfterItsReply() {
        connection.notifyBlocked(77);
        connection.notifyBlocked(77);
        assertEquals(1, sentAnswers());
        reply();
        connection.notifyBlocked(77);
        assertEquals(2, sentAnswers());
    }

    @Test
    void disconnectCountsOnlyOnTheFollowersCurrentLink() {
        server.onClientLeft(new ClientDisconnected(3, 1, link, CONNECTION));
        server.onClientLeft(new ClientDisconnected(FOLLOWER, 1, link + 2, CONNECTION));
        assertFalse(isClientClosed());
        server.onClientLeft(new ClientDisconnected(FOLLOWER, 1, link, CONNECTION));
        assertTrue(isClientClosed());
    }

    @Test
    void blockedCommandIsCancelledOnlyIfItsOwnFollowerIsUnreachable() {
        connection.notifyBlocked(77);
        server.unreachable("host:3");
        assertFalse(isClientClosed());
        server.unreachable("host:2");
        assertTrue(isClientClosed());
    }

    @Test
    void removedFollowersFormerAddressIsNoLongerAttributedToIt() {
        connection.notifyBlocked(77);
        shell.loop.setMembers(1);
        server.unreachable("host:2");
        assertFalse(isClientClosed());
    }
}
