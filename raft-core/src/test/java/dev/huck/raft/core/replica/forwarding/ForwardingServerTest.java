package dev.huck.raft.core.replica.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.internal.SharedBudget;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.engine.ForwardedClient;
import dev.huck.raft.core.engine.ForwardedConnection;
import dev.huck.raft.core.model.cluster.ConfigurationChange;
import dev.huck.raft.core.model.cluster.Member.VotingStatus;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.model.message.ForwardingMessage;
import dev.huck.raft.core.model.message.ForwardingMessage.ClientDisconnected;
import dev.huck.raft.core.model.message.ForwardingMessage.CommandBatch;
import dev.huck.raft.core.model.message.ForwardingMessage.ForwardedCommand;
import dev.huck.raft.core.model.message.ForwardingMessage.LinkOpened;
import dev.huck.raft.core.model.message.ForwardingMessage.OpenLink;
import dev.huck.raft.core.model.message.ForwardingMessage.ReplyBatch;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.testing.CommandProcessingFixture;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class ForwardingServerTest {
    private static final long FOLLOWER = 2;
    private static final long CONNECTION = 5;

    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final ScriptedRaftDriver driver = new ScriptedRaftDriver();
    private final Raft raft = driver.leader(VotingStatus.VOTER, VotingStatus.LEARNER);
    private final List<ForwardingMessage> sent = new ArrayList<>();
    private Executor eventLoop = Runnable::run;
    private final ForwardingServer server = new ForwardingServer(
            shell.environment, raft, this::connect, sent::add, new BatchExecutor(shell.manualThread, this::post));
    private final long link;
    private ForwardedConnection connection;
    private boolean isClientClosed;

    /** Opens a link, on which the follower forwards one command. */
    ForwardingServerTest() throws IOException {
        server.open(new OpenLink(FOLLOWER, 1, raft.term(), 1));
        link = ((LinkOpened) sent.remove(0)).link();
        ForwardedCommand pop = new ForwardedCommand(CONNECTION, -1, 0, 0, Command.of("pop"));
        server.onCommands(new CommandBatch(FOLLOWER, 1, link, 0, List.of(pop)));
        run();
    }

    private ForwardedClient connect(ForwardedConnection opened, long term) {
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
        driver.run(raft, 200);
        driver.step(
                raft, new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(FOLLOWER))));
        driver.run(raft, 200);
        assertNull(raft.configuration().member(FOLLOWER));
        server.unreachable("host:2");
        assertFalse(isClientClosed());
    }
}
