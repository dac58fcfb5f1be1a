package dev.huck.bench.parts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Checks that the consensus core really does the work that the benchmarks claim to measure. */
class RaftCoreHarnessTest {
    @Test
    void leaderCommitsAndAppliesEachProposal() {
        LeaderBenchmark leader = new LeaderBenchmark();
        long before = leader.commit();
        for (int i = 1; i <= 20_000; i++) { // Runs long enough to trigger snapshots and log compaction.
            assertEquals(before + i, leader.commit());
        }
    }

    @Test
    void followerAppliesEachEntryWhenTheNextEntryArrives() {
        FollowerBenchmark follower = new FollowerBenchmark();
        for (int i = 1; i <= 20_000; i++) {
            assertEquals(i, follower.append());
        }
    }

    @Test
    void leaderConfirmsSingleAndBatchedReads() {
        ReadIndexBenchmark reads = new ReadIndexBenchmark();
        assertEquals(1, reads.alone());
        assertEquals(1 + SetCommandWorkload.BATCH_SIZE, reads.shared());
    }
}
