package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a node whose Raft event loop is stalled: the node queues peer messages up to a limit, and processes them when
 * the loop resumes.
 */
class StalledEventLoopTest {
    private static final int MEGABYTE = 1 << 20;
    private static final long TWO_WINDOWS = 2 * ConsensusLimits.DEFAULT.windowMemory();

    private final ManualEventThread thread = new ManualEventThread();
    private final NodeTestEnvironment world = new NodeTestEnvironment(store -> store) {
        @Override
        public EventThread newThread(String name) {
            return thread;
        }
    };
    private RaftNode node;

    @BeforeEach
    void open() {
        node = world.open();
        thread.run();
    }

    private void arrives(PeerMessage message) {
        long self = node.raft().storeId();
        long cluster = node.status().clusterId();
        world.receive(
                new PeerEnvelope(cluster, 0, self, "127.0.0.1:2", new DataDirectoryIncarnation(1, 1), 0, message));
    }

    private void appendArrives(long round, int bytes) {
        LogEntry entry = new LogEntry(1, 0, new byte[bytes]);
        long self = node.raft().storeId();
        arrives(new RaftMessage.Append(7, self, 0, 1, round, LogPosition.START, List.of(entry), 0, null));
    }

    private long answered(Class<? extends PeerMessage> type) {
        return world.sent.stream()
                .filter(envelope -> type.isInstance(envelope.message()))
                .count();
    }

    private List<Long> roundsAnswered() {
        return world.sent.stream()
                .filter(envelope -> envelope.message() instanceof RaftMessage.AppendReply)
                .map(envelope -> ((RaftMessage.AppendReply) envelope.message()).round())
                .toList();
    }

    private long metric(String name) {
        return node.metrics().getOrDefault(name, 0L);
    }

    @Test
    void appendsOverQueueLimitAreDroppedButQueryIsStillAnswered() {
        for (int i = 0; i < 40; i++) {
            appendArrives(i, MEGABYTE);
        }
        arrives(new RaftMessage.RecoveryQuery(7, node.raft().storeId(), 0, 99));
        assertEquals(24, metric("peer_messages_dropped"), "two windows, and room for their frames");
        assertTrue(node.memory().inboundBytes().repeated() > 16 * MEGABYTE);
        assertTrue(node.memory().inboundBytes().repeated() <= TWO_WINDOWS);
        assertTrue(metric("peer_bytes_waiting") <= metric("peer_bytes_waiting_limit"));
        thread.run();
        assertEquals(16, answered(RaftMessage.AppendReply.class));
        assertEquals(1, answered(RaftMessage.RecoveryQueryReply.class));
        assertEquals(0, metric("peer_bytes_waiting"));
    }

    @Test
    void messagesAreAcceptedAgainOnceLoopResumes() {
        for (int i = 0; i < 40; i++) {
            appendArrives(i, MEGABYTE);
        }
        thread.run();
        appendArrives(40, MEGABYTE);
        thread.run();
        assertEquals(17, answered(RaftMessage.AppendReply.class));
        assertEquals(24, metric("peer_messages_dropped"));
    }

    @Test
    void singleEntryLargerThanQueueLimitIsAccepted() {
        appendArrives(1, 20 * MEGABYTE);
        appendArrives(2, 1);
        thread.run();
        assertEquals(List.of(1L), roundsAnswered());
        assertEquals(1, metric("peer_messages_dropped"));
    }
}
