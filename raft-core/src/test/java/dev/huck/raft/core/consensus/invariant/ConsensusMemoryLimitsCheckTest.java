package dev.huck.raft.core.consensus.invariant;

import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.core;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ConsensusMemoryUsage;
import dev.huck.runtime.cluster.ConsensusLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that each of the core's memory limits may be reached, and is reported when it is passed. */
class ConsensusMemoryLimitsCheckTest {
    private static final int WINDOW_BYTES = 100;
    private static final int WINDOW_MESSAGES = 8;
    private static final int CACHE_BYTES = 200;
    private static final int APPLY_BYTES = 300;
    private static final int BUDGET_BYTES = 400;
    private static final ConsensusView CORE = core(Role.LEADER, 1, 0);

    private final List<String> found = new ArrayList<>();
    private final ConsensusMemoryLimitsCheck check = new ConsensusMemoryLimitsCheck(
            (invariant, message) -> found.add(message),
            new ConsensusLimits(
                    50, WINDOW_BYTES, WINDOW_MESSAGES, CACHE_BYTES, APPLY_BYTES, BUDGET_BYTES, 1000, 0, 50));

    private void expectReport(ConsensusMemoryUsage usage, String words) {
        found.clear();
        check.observe(CORE, usage);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.get(0).contains(words), found::toString);
    }

    @Test
    void usageAtEveryLimitIsLegal() {
        check.observe(CORE, new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, 0, 0));
        check.observe(
                CORE,
                new ConsensusMemoryUsage(
                        CACHE_BYTES, 5, 5, BUDGET_BYTES, APPLY_BYTES - 1, WINDOW_BYTES - 1, WINDOW_MESSAGES, 4096));
        assertEquals(List.of(), found);
    }

    @Test
    void cacheMayPassItsLimitOnlyWithEntriesThatAreNotDurable() {
        check.observe(CORE, new ConsensusMemoryUsage(CACHE_BYTES + 1, 6, 5, 0, 0, 0, 0, 0));
        assertEquals(List.of(), found);
        expectReport(new ConsensusMemoryUsage(CACHE_BYTES + 1, 5, 5, 0, 0, 0, 0, 0), "keeps 201 bytes");
    }

    @Test
    void windowThatWasFullBeforeItsNewestItemIsReported() {
        expectReport(new ConsensusMemoryUsage(0, 1, 0, BUDGET_BYTES + 1, 0, 0, 0, 0), "proposed");
        expectReport(new ConsensusMemoryUsage(0, 1, 0, 0, APPLY_BYTES, 0, 0, 0), "handed to the machine");
        expectReport(new ConsensusMemoryUsage(0, 1, 0, 0, 0, WINDOW_BYTES, 0, 0), "under way to a peer");
    }

    @Test
    void negativeCounterIsReported() {
        expectReport(new ConsensusMemoryUsage(0, 1, 0, -1, 0, 0, 0, 0), "-1 bytes");
    }

    @Test
    void tooManyMessagesOrReadsAreReported() {
        expectReport(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, WINDOW_MESSAGES + 1, 0), "9 messages");
        expectReport(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, 0, 4097), "4097 reads");
    }

    @Test
    void counterThatDiffersFromTheRecomputedUsageIsReported() {
        ConsensusMemoryUsage counted = new ConsensusMemoryUsage(7, 1, 0, 0, 0, 0, 0, 0);
        check.compare(CORE, counted, new ConsensusMemoryUsage(7, 1, 0, 0, 0, 0, 0, 0));
        assertEquals(List.of(), found);
        check.compare(CORE, counted, new ConsensusMemoryUsage(8, 1, 0, 0, 0, 0, 0, 0));
        assertEquals(1, found.size());
    }

    @Test
    void emptyWindowIsLegalWhateverItsSize() {
        new ConsensusMemoryLimitsCheck(
                        (invariant, message) -> found.add(message), new ConsensusLimits(50, 0, 0, 0, 0, 0, 1000, 0, 50))
                .observe(CORE, new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, 0, 0));
        assertEquals(List.of(), found);
    }
}
