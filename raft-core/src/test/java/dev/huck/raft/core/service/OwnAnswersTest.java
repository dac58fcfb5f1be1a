package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.Shell.Guest;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the reply to a {@code PUBLISH} that a follower with one subscriber has forwarded to a leader with seven
 * subscribers.
 */
class OwnAnswersTest {
    private Shell shell;
    private Guest publisher;
    private Operation publish;

    @BeforeEach
    void leaderReplies() throws IOException {
        shell = new Shell();
        shell.boot();
        shell.loop.forwards = true;
        shell.configure(3);
        shell.connect().send("subscribe news");
        publisher = shell.connect().send("publish news a", "ping");
        shell.stage.run();
        publish = shell.loop.take();
        ReplyBytes reply = new ReplyBytes();
        reply.integer(7);
        shell.machines.relayed(publish, 2, reply.take().get(0));
        assertEquals("", publisher.received());
    }

    @Test
    void followerAnswersOnceItHasAppliedTheEntry() {
        assertTrue(shell.loop.told.contains("refresh"), "the follower requests the commit index");
        shell.commitForwarded(publish);
        assertEquals(":1 +PONG", publisher.received());
        shell.stage.pass(2_000_000_000L);
        assertEquals("", publisher.received());
    }

    @Test
    void followerThatFallsBehindSendsTheLeadersReply() {
        shell.stage.pass(2_000_000_000L);
        assertEquals(":7 +PONG", publisher.received());
    }

    @Test
    void followerThatDoesNotRecognizeTheEntrySendsTheLeadersReply() {
        shell.commit("raft publish news a");
        assertEquals(":7 +PONG", publisher.received());
    }
}
