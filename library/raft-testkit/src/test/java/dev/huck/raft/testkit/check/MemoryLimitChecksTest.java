package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ConsensusMemoryUsage;
import dev.huck.raft.core.consensus.invariant.ConsensusMemoryLimitsCheck;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView.InboundBytes;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.engine.ConnectionMemoryView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the check of each memory limit at its boundary: a value at the limit passes, and the smallest value beyond it
 * is reported.
 */
class MemoryLimitChecksTest {
    private static final ConsensusLimits LIMITS = new ConsensusLimits(10, 100, 3, 50, 200, 1_000, 0, 0, 0);
    private static final SessionLimits SESSIONS = new SessionLimits(1, 2, 100, 600);

    private final List<String> found = new ArrayList<>();
    private final InvariantViolationReporter report = (invariant, message) -> found.add(message);
    private final ConsensusMemoryLimitsCheck cores = new ConsensusMemoryLimitsCheck(report, LIMITS);
    private final NodeMemoryCheck clients = new NodeMemoryCheck(report, 8_000, LIMITS, SESSIONS);

    private record FakeCore() implements StubConsensusView {
        @Override
        public long storeId() {
            return 1;
        }

        @Override
        public Role role() {
            return Role.LEADER;
        }

        @Override
        public long term() {
            return 1;
        }
    }

    private static NodeMemoryView node(
            long commands, long forwarded, int heldBack, int sessions, long bytes, long recomputed, long early) {
        return new NodeMemoryView(
                commands, forwarded, heldBack, early, new InboundBytes(0, 0, 0), 0, sessions, bytes, () -> recomputed);
    }

    private static NodeMemoryView reachedBy(long repeated, long forwarded, long control) {
        return new NodeMemoryView(0, 0, 0, 0, new InboundBytes(repeated, forwarded, control), 0, 0, 0, () -> 0);
    }

    private record FakeConnectionView(long heldBytes, long recomputeHeldBytes) implements ConnectionMemoryView {}

    private void passes(ConsensusMemoryUsage held) {
        cores.observe(new FakeCore(), held);
        assertEquals(List.of(), found);
    }

    private void fails(ConsensusMemoryUsage held) {
        cores.observe(new FakeCore(), held);
        expectOne();
    }

    private void passes(NodeMemoryView node) {
        clients.observe(node);
        assertEquals(List.of(), found);
    }

    private void fails(NodeMemoryView node) {
        clients.observe(node);
        expectOne();
    }

    private void expectOne() {
        assertEquals(1, found.size(), found::toString);
        found.clear();
    }

    @Test
    void entryCacheMayExceedItsLimitOnlyForEntriesNotYetDurable() {
        passes(new ConsensusMemoryUsage(50, 1, 9, 0, 0, 0, 0, 0));
        passes(new ConsensusMemoryUsage(51, 10, 9, 0, 0, 0, 0, 0));
        fails(new ConsensusMemoryUsage(51, 9, 9, 0, 0, 0, 0, 0));
    }

    @Test
    void proposalsBeyondTheMemoryBudgetAreDetected() {
        passes(new ConsensusMemoryUsage(0, 1, 0, 1_000, 0, 0, 0, 0));
        fails(new ConsensusMemoryUsage(0, 1, 0, 1_001, 0, 0, 0, 0));
    }

    @Test
    void entriesPassedToStateMachineWithFullBacklogAreDetected() {
        passes(new ConsensusMemoryUsage(0, 1, 0, 0, 199, 0, 0, 0));
        fails(new ConsensusMemoryUsage(0, 1, 0, 0, 200, 0, 0, 0));
    }

    @Test
    void sendIntoFullReplicationWindowIsDetected() {
        passes(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 99, 3, 0));
        fails(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 100, 3, 0));
        fails(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 99, 4, 0));
    }

    @Test
    void tooManyReadsAwaitingReadIndexAreDetected() {
        passes(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, 0, 4_096));
        fails(new ConsensusMemoryUsage(0, 1, 0, 0, 0, 0, 0, 4_097));
    }

    @Test
    void eachKindOfQueuedInboundMessageHasItsOwnLimit() {
        long windows = 2 * LIMITS.windowMemory();
        passes(reachedBy(windows, 8_000, 16 << 20));
        fails(reachedBy(windows + 1, 0, 0));
        fails(reachedBy(-1, 0, 0));
        fails(reachedBy(0, 8_001, 0));
        fails(reachedBy(0, 0, (16 << 20) + 1));
    }

    @Test
    void messagesBufferedWhileSenderIncarnationIsPersistedAreLimited() {
        passes(node(0, 0, 0, 0, 0, 0, 1 << 20));
        fails(node(0, 0, 0, 0, 0, 0, (1 << 20) + 1));
        fails(node(0, 0, 0, 0, 0, 0, -1));
    }

    @Test
    void wrongMemoryCounterOfCoreIsDetected() {
        ConsensusMemoryUsage held = new ConsensusMemoryUsage(40, 1, 9, 0, 0, 0, 0, 0);
        cores.compare(new FakeCore(), held, held);
        assertEquals(List.of(), found);
        cores.compare(new FakeCore(), held, new ConsensusMemoryUsage(41, 1, 9, 0, 0, 0, 0, 0));
        expectOne();
    }

    @Test
    void commandsAndRefusalsMayExceedBudgetByAtMostAnEighth() {
        passes(node(9_000, 0, 0, 0, 0, 0, 0));
        fails(node(9_001, 0, 0, 0, 0, 0, 0));
        fails(node(-1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void forwardingIntoFullWindowIsDetected() {
        passes(node(0, 99, 0, 0, 0, 0, 0));
        fails(node(0, 100, 0, 0, 0, 0, 0));
    }

    @Test
    void messagesHeldBackForDiskWriteAreLimited() {
        passes(node(0, 0, 256, 0, 0, 0, 0));
        fails(node(0, 0, 257, 0, 0, 0, 0));
    }

    @Test
    void sessionsAreLimitedInNumberAndSizeExceptTheCurrentSession() {
        passes(node(0, 0, 0, 2, 600, 600, 0));
        fails(node(0, 0, 0, 3, 600, 600, 0));
        fails(node(0, 0, 0, 2, 601, 601, 0));
        NodeMemoryCheck tight = new NodeMemoryCheck(report, 8_000, LIMITS, new SessionLimits(1, 2, 100, 1));
        tight.observe(node(0, 0, 0, 1, 392, 392, 0));
        assertEquals(List.of(), found);
        tight.observe(node(0, 0, 0, 1, 393, 393, 0));
        expectOne();
    }

    @Test
    void wrongSessionByteCounterIsDetected() {
        clients.compare(node(0, 0, 0, 1, 300, 300, 0));
        assertEquals(List.of(), found);
        clients.compare(node(0, 0, 0, 1, 300, 301, 0));
        expectOne();
    }

    @Test
    void connectionHoldingMoreBytesThanCountedIsDetected() {
        clients.observe(node(1_000, 0, 0, 0, 0, 0, 0), List.of(new FakeConnectionView(5_096, 5_096)));
        assertEquals(List.of(), found);
        clients.observe(node(1_000, 0, 0, 0, 0, 0, 0), List.of(new FakeConnectionView(5_095, 5_096)));
        expectOne();
        clients.observe(node(999, 0, 0, 0, 0, 0, 0), List.of(new FakeConnectionView(5_096, 5_096)));
        expectOne();
    }

    @Test
    void readingFromConnectionThatHoldsTwiceItsShareIsDetected() {
        clients.checkReadableConnection(new FakeConnectionView(3_999, 3_999));
        assertEquals(List.of(), found);
        clients.checkReadableConnection(new FakeConnectionView(4_000, 4_000));
        expectOne();
    }

    @Test
    void commandMemoryLeakedByIdleNodeIsDetected() {
        clients.checkIdle(node(0, 0, 0, 2, 600, 600, 0));
        assertEquals(List.of(), found);
        clients.checkIdle(node(1, 0, 0, 0, 0, 0, 0));
        expectOne();
    }
}
