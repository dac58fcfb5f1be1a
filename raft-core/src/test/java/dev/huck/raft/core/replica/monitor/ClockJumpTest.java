package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A running single node believes a jump of its clock only after a minute. */
final class ClockJumpTest {
    private final ManualCluster cluster = new ManualCluster();
    private Duration error = Duration.ZERO;
    private final TestNode single = cluster.new TestNode(1) {
        @Override
        public long wallNanos() {
            return super.wallNanos() + nanoTime() + error.toNanos();
        }
    }.start(Options.builder());

    /** Returns how many hours the replicated time of a write is ahead of the right time. */
    private long hoursAhead() {
        String where = cluster.await(single.node.client().send("where")).asString();
        long right = single.wallNanos() - error.toNanos();
        return Math.round((Long.parseLong(where.substring(where.indexOf('@') + 1)) - right) / 3.6e12);
    }

    @Test
    void dateThatIsWrongForLessThanAMinuteLeavesNoTrace() {
        cluster.run(2_000);
        error = Duration.ofDays(2);
        assertEquals(0, hoursAhead());
        cluster.run(55_000);
        assertEquals(0, hoursAhead());

        error = Duration.ZERO;
        cluster.run(70_000);
        assertEquals(0, hoursAhead());
    }

    @Test
    void jumpThatLastsIsBelieved() {
        cluster.run(2_000);
        error = Duration.ofDays(2);
        cluster.run(63_000);
        assertEquals(48, hoursAhead());
    }
}
