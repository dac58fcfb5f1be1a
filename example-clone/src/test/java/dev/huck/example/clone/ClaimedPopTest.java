package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that by default only an unclaimed pop is pushed back. */
class ClaimedPopTest {
    private static final Command POP = Command.of("BLPOP", "jobs", 0);

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    @BeforeEach
    void pushJob() {
        node.version(CommandVersionGate.HUCK_2_VERSION);
        node.send("RPUSH", "jobs", "job");
    }

    /** Returns the number of jobs at a restored replica, a minute later. */
    private long jobsLater() throws IOException {
        long clock = node.clock();
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        restored.version(CommandVersionGate.HUCK_2_VERSION);
        restored.clock(clock + 60_000);
        restored.tick();
        return restored.send("LLEN", "jobs").asLong();
    }

    @Test
    void popThatHasNotWaitedIsFinal() throws IOException {
        node.send(POP).orThrow();
        assertEquals(0, jobsLater());
    }

    @Test
    void claimedPopIsFinal() throws IOException {
        node.wake(POP).orThrow();
        assertEquals(1, node.claim().asLong());
        assertEquals(1, node.claim().asLong());
        assertEquals(0, jobsLater());
    }

    @Test
    void unclaimedPopReturnsAndCanNoLongerBeClaimed() throws IOException {
        node.wake(POP).orThrow();
        assertEquals(1, jobsLater());
        node.advanceClock(60_000);
        node.tick();
        assertEquals(0, node.claim().asLong());
    }

    @Test
    void popCanBeClaimedAfterAFlush() throws IOException {
        node.wake(POP).orThrow();
        node.send("FLUSHALL");
        assertEquals(0, jobsLater());
        assertEquals(1, node.claim().asLong());
    }

    @Test
    void earlierDefaultHoldsOnlyIfItIsSetAgain() throws IOException {
        assertEquals("0", machine.settings().get("redeliver-after"));
        node.send("CONFIG-SET", "redeliver-after", 30_000).orThrow();
        assertEquals("30000", machine.settings().get("redeliver-after"));
        node.send(POP).orThrow();
        assertEquals(1, jobsLater());
    }
}
