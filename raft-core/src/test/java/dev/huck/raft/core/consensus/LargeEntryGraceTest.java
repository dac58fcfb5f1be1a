package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests how much longer other nodes may be silent while a large entry is unapplied. */
class LargeEntryGraceTest {
    /** The cost of an entry whose grace period would be 150 ms, a quarter of the minimum election timeout. */
    private static final int THRESHOLD = 4096 + 9_600_000;
    /** The grace period for an entry that is eight bytes larger. */
    private static final long GRACE = 150 * MILLIS + 125;

    private final ScriptedPeers peers = new ScriptedPeers(3);
    private final LargeEntryGrace grace = peers.raft.largeEntryGrace;

    /** Appends an entry directly, because the budget would refuse a second large proposal. */
    private void append(int cost) {
        byte[] payload = Arrays.copyOf(LogEntryCodec.noop(0), cost - ScriptedRaftCluster.ENTRY_OVERHEAD_BYTES);
        peers.raft.appendToLog(new LogEntry(peers.raft.last().index() + 1, ScriptedPeers.TERM, payload));
        peers.node.drain();
    }

    private void assertGraceEndsAfterOneMaximumElectionTimeout(long... answering) {
        long end = peers.cluster.now + 1200 * MILLIS;
        assertEquals(end, grace.extendDeadline(end - 1));
        assertEquals(end + 1, grace.extendDeadline(end + 1));
        peers.pass(1200 * MILLIS - 1, answering);
        assertEquals(GRACE, grace.graceNanos());
        peers.pass(1, answering);
        assertEquals(0, grace.graceNanos());
    }

    @Test
    void pauseOfAQuarterOfTheElectionTimeoutNeedsNoGrace() {
        append(THRESHOLD);
        assertEquals(0, grace.graceNanos());
    }

    @Test
    void graceLastsUntilTheLastOfTheLargestEntriesIsApplied() {
        append(THRESHOLD + 8);
        append(THRESHOLD + 8);
        append(THRESHOLD + 1);
        peers.acknowledge(2, 3);
        peers.pass(1300 * MILLIS, 2);
        assertEquals(peers.cluster.now + GRACE, grace.extendDeadline(peers.cluster.now));
        peers.acknowledge(2, 4);
        assertGraceEndsAfterOneMaximumElectionTimeout(2);
    }

    @Test
    void graceEndsAfterTheEntryIsTruncated() {
        append(THRESHOLD + 8);
        peers.pass(100 * MILLIS, 2);
        peers.node.step(new RaftEvent.DiskStalled());
        peers.raft.truncateLog(3);
        peers.node.drain();
        assertGraceEndsAfterOneMaximumElectionTimeout();
    }

    @Test
    void leaderWaitsLongerForItsQuorum() {
        append(THRESHOLD + 8);
        peers.pass(600 * MILLIS + GRACE - 1);
        assertEquals(Role.LEADER, peers.raft.role());
        peers.pass(1);
        assertEquals(Role.FOLLOWER, peers.raft.role());
    }
}
