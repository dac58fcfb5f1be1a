package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.cluster.RejectionReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the memory that the consensus core reports, and the budget for proposals. */
class ConsensusMemoryUsageTest {
    private static final long MIB = 1 << 20;

    private static void assertUsage(ConsensusMemoryUsage expected, Raft raft) {
        assertEquals(expected, raft.memoryUsage());
        assertEquals(expected, raft.recomputeMemoryUsage());
    }

    @Test
    void idleLeaderWithoutACacheUsesNothing() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, 0, MIB, MIB);
        assertUsage(new ConsensusMemoryUsage(0, 3, 2, 0, 0, 0, 0, 0), peers.raft);
    }

    @Test
    void usageLeavesOutTheNewestItemOfEachWindowAndALeadersShareEndsWithItsLeadership() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, 0, MIB, MIB);
        peers.node.stuckMachine = true;
        peers.acknowledge(3, peers.commit(100));
        peers.commit(200);
        peers.commit(400);
        peers.node.slowDisk = true;
        peers.propose(800);
        peers.propose(1600);
        peers.node.step(new RaftEvent.Read(1, false));
        assertUsage(new ConsensusMemoryUsage(2400, 6, 5, 1500, 300, 1400, 4, 1), peers.raft);
        peers.node.step(new RaftEvent.DiskStalled());
        assertUsage(new ConsensusMemoryUsage(2400, 6, 5, 0, 300, 0, 0, 0), peers.raft);
    }

    @Test
    void proposalsAreRejectedOnceTheUnappliedOnesExceedTheBudget() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, MIB, MIB, 200);
        for (int i = 0; i < 4; i++) {
            peers.propose(100);
        }
        assertEquals(
                List.of(new RaftEffect.Rejected(4, RejectionReason.BUSY)),
                peers.node.effectsOfType(RaftEffect.Rejected.class));
    }
}
