package dev.huck.runtime.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the delivery of pub/sub messages to subscribers, and of commands to {@code MONITOR} clients. */
class PubSubTest {
    private CommandProcessingFixture shell;

    @BeforeEach
    void start() throws IOException {
        shell = new CommandProcessingFixture();
        shell.boot();
    }

    private String received(TestClient guest) {
        shell.manualThread.run();
        while (!shell.loop.submitted.isEmpty()) {
            shell.commitAll();
            shell.manualThread.run();
        }
        return guest.received();
    }

    @Test
    void subscribersGetMessagesInLogOrder() {
        TestClient one = shell.connect().send("subscribe news", "psubscribe n*");
        assertEquals("*3 $subscribe $news :1 *3 $psubscribe $n* :2", received(one));
        TestClient other = shell.connect().send("publish news a", "publish sports b", "publish news c");
        assertEquals(":2 :0 :2", received(other));
        assertEquals(
                "*3 $message $news $a *4 $pmessage $n* $news $a *3 $message $news $c *4 $pmessage $n* $news $c",
                received(one));
        shell.commit("raft publish news elsewhere");
        assertTrue(received(one).startsWith("*3 $message $news $elsewhere"), "published on another node");
        assertEquals(
                "*3 $unsubscribe $news :1 *3 $punsubscribe $n* :0", received(one.send("unsubscribe", "punsubscribe")));
        assertEquals(":0", received(other.send("publish news d")));
        assertEquals("*3 $unsubscribe $-1 :0", received(one.send("unsubscribe")));
    }

    @Test
    void subscribedResp2ClientMayRunOnlySubscriptionCommands() {
        TestClient guest = shell.connect().send("subscribe news");
        received(guest);
        assertTrue(received(guest.send("time")).startsWith("-ERR Can't execute 'time': only"));
        assertEquals("*2 $pong $", received(guest.send("ping")));
        guest.session.reset();
        assertEquals("+PONG", received(guest.send("ping")));
        assertEquals(":0", received(shell.connect().send("publish news a")));
    }

    @Test
    void inProcessListenersGetMessagesButAreNotCounted() {
        List<String> heard = new ArrayList<>();
        Runnable end = shell.context.pubSub().listen("news", message -> heard.add(new String(message, UTF_8)));
        shell.context.pubSub().listen("news", message -> {
            throw new IllegalStateException("must not harm others");
        });
        assertEquals(":0 :0", received(shell.connect().send("publish news a", "publish sports b")));
        end.run();
        received(shell.connect().send("publish news c"));
        assertEquals(List.of("a"), heard);
    }

    @Test
    void disconnectedClientIsUnsubscribed() {
        TestClient guest = shell.connect().send("subscribe news", "monitor");
        received(guest);
        guest.session.closed();
        assertEquals(":0", received(shell.connect().send("publish news a")));
        assertEquals("*2 $news :0", received(shell.connect().send("pubsub numsub news")));
    }

    @Test
    void messagesAreNotRepeatedWhenTheMachineIsRebuilt() {
        TestClient guest = shell.connect().send("subscribe news");
        received(guest);
        received(shell.connect().send("publish news a"));
        assertEquals("*3 $message $news $a", guest.received());
        shell.machines.onLocalDivergence(1, 0, false);
        shell.manualThread.advanceTime(1_000_000_000L);
        shell.replayAfter(0);
        assertEquals("", received(guest));
        received(shell.connect().send("publish news b"));
        assertEquals("*3 $message $news $b", guest.received());
    }

    @Test
    void messagesLoggedBeforeStartupAreNotDelivered() throws IOException {
        shell.machines.start(3);
        shell.configure(3);
        TestClient guest = shell.connect().send("subscribe news");
        received(guest);
        shell.commit("raft publish news old");
        shell.commit("raft publish news older");
        shell.commit("raft publish news new");
        assertEquals("*3 $message $news $new", received(guest));
    }

    @Test
    void monitorShowsEveryCommand() {
        TestClient monitor = shell.connect().send("monitor");
        assertEquals("+OK", received(monitor));
        received(shell.connect().send("PING hello"));
        assertTrue(
                monitor.received().matches("\\+1700000000\\.123456 \\[0 .*] \"PING\" \"hello\""),
                () -> "not shown as in Redis");
    }

    @Test
    void subscriptionsAreRejectedOnceTheyUseHalfOfMemoryBudget() throws IOException {
        shell = new CommandProcessingFixture(new ClientMemoryBudget(1 << 20));
        shell.boot();
        TestClient greedy = shell.connect();
        String name = "x".repeat(1000);
        int taken = 0;
        while (!received(greedy.send("subscribe " + name + taken)).startsWith("-BUSY")) {
            assertTrue(++taken < 600, "more than half of the budget");
        }
        assertTrue(taken > 300, taken + " were taken");
        assertEquals(":0", received(shell.connect().send("publish " + name + taken + " a")), "nothing was done");
        assertEquals(
                "*3 $subscribe $news :1",
                received(shell.connect().send("subscribe news")),
                "a few subscriptions are not charged");

        received(greedy.send("unsubscribe " + name + 0, "unsubscribe " + name + 1));
        assertTrue(received(greedy.send("subscribe " + name + taken)).startsWith("*3 $subscribe"));
        greedy.session.closed();
        shell.manualThread.run();
        assertEquals(0, shell.budget.held());
    }
}
