package dev.huck.runtime.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the reply to a {@code PUBLISH} that a follower with one subscriber has forwarded to a leader with seven
 * subscribers.
 */
class ForwardedPublishReplyTest {
    private CommandProcessingFixture shell;
    private TestClient publisher;
    private QueuedClientCommand publish;

    @BeforeEach
    void leaderReplies() throws IOException {
        shell = new CommandProcessingFixture();
        shell.boot();
        shell.loop.forwards = true;
        shell.configure(3);
        shell.connect().send("subscribe news");
        publisher = shell.connect().send("publish news a", "ping");
        shell.manualThread.run();
        publish = shell.loop.take();
        ReplyCodec reply = new ReplyCodec();
        reply.integer(7);
        shell.machines.relayReply(publish, 2, reply.take().get(0));
        assertEquals("", publisher.received());
    }

    @Test
    void followerRepliesWithOwnCountOnceItHasAppliedEntry() {
        assertTrue(shell.loop.calls.contains("refresh"), "the follower requests the commit index");
        shell.commitForwarded(publish);
        assertEquals(":1 +PONG", publisher.received());
        shell.manualThread.advanceTime(2_000_000_000L);
        assertEquals("", publisher.received());
    }

    @Test
    void laggingFollowerSendsLeadersReply() {
        shell.manualThread.advanceTime(2_000_000_000L);
        assertEquals(":7 +PONG", publisher.received());
    }

    @Test
    void followerThatDoesNotRecognizeEntrySendsLeadersReply() {
        shell.commit("raft publish news a");
        assertEquals(":7 +PONG", publisher.received());
    }
}
