package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.core.replica.peer.InboundMessageLimiter.AdmittedMessage;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Peer messages that queue up while the event loop is stalled are bounded, and the first to be dropped are those that
 * the sender retransmits.
 */
class InboundMessageLimiterTest {
    private static final int WINDOW = 1_000;
    private static final int BUDGET = 5_000;
    // With the per-message overhead, two frames of the size above fill the quota for entries.
    private static final int HALF_QUOTA_FRAME_BYTES = 872;

    private static final PeerMessage ENTRIES = append(List.of(new LogEntry(1, 1, new byte[9])));
    private static final PeerMessage SNAPSHOT_CHUNK =
            new RaftMessage.InstallSnapshot(7, 1, 1, 7, 1, 1, new LogPosition(9, 1), 9, 0, new byte[9]);
    private static final PeerMessage COMMANDS = new ForwardingMessage.CommandBatch(
            7, 1, 1, 0, List.of(new ForwardingMessage.ForwardedCommand(1, -1, 0, 0, Command.of("inc"))));
    private static final PeerMessage ANSWERS =
            new ForwardingMessage.ReplyBatch(7, 1, 1, List.of(new ForwardingMessage.ForwardedReply(0, 0, new byte[9])));
    private static final List<PeerMessage> SMALL = List.of(
            append(List.of()),
            new RaftMessage.RequestVote(7, 1, 1, LogPosition.START, false),
            new RaftMessage.VoteReply(7, 1, 1, true),
            new RaftMessage.AppendReply(7, 1, 1, 1, 1, true, 1, 1, LogPosition.START, 1),
            new ForwardingMessage.OpenLink(7, 1, 1, 1),
            new ForwardingMessage.LinkClosed(7, 1, 1, 1),
            new ForwardingMessage.ClientDisconnected(7, 1, 1, 1));

    private final InboundMessageLimiter limiter = new InboundMessageLimiter(WINDOW, BUDGET);

    private static RaftMessage append(List<LogEntry> entries) {
        return new RaftMessage.Append(7, 1, 1, 1, 1, LogPosition.START, entries, 0, null);
    }

    private AdmittedMessage admitted(PeerMessage message, int frame) {
        return Objects.requireNonNull(limiter.admit(message, frame, message));
    }

    private void fillReplicationQuota() {
        admitted(ENTRIES, HALF_QUOTA_FRAME_BYTES);
        admitted(SNAPSHOT_CHUNK, HALF_QUOTA_FRAME_BYTES);
    }

    @Test
    void entriesAndSnapshotChunksAreDroppedBeyondTwoSendWindows() {
        fillReplicationQuota();
        assertNull(limiter.admit(ENTRIES, 1, ENTRIES));
        assertNull(limiter.admit(SNAPSHOT_CHUNK, 1, SNAPSHOT_CHUNK));
        assertEquals(new NodeMemoryView.InboundBytes(2 * WINDOW, 0, 0), limiter.view());
    }

    @Test
    void controlAndForwardedMessagesAreAdmittedWhileEntriesAreDropped() {
        fillReplicationQuota();
        SMALL.forEach(message -> admitted(message, 100));
        admitted(COMMANDS, 100);
        admitted(ANSWERS, 100);
        assertEquals(2 * WINDOW + (SMALL.size() + 2) * 228, limiter.bytes());
    }

    @Test
    void forwardedMessagesAreDroppedBeyondTheMemoryBudget() {
        admitted(COMMANDS, BUDGET - 500);
        admitted(ANSWERS, 500 - 256);
        assertNull(limiter.admit(COMMANDS, 1, COMMANDS));
        assertNull(limiter.admit(ANSWERS, 1, ANSWERS));
        admitted(ENTRIES, 100);
        assertEquals(BUDGET, limiter.view().forwarded());
    }

    @Test
    void controlMessagesAreDroppedOnlyBeyondTensOfThousands() {
        int arrived = 0;
        PeerMessage vote = new RaftMessage.VoteReply(7, 1, 1, true);
        int frame = PeerCodec.encode(
                        new PeerEnvelope(1, 0, 1, "127.0.0.1:7481", new DataDirectoryIncarnation(1, 1), 1, vote))
                .length;
        while (arrived < 200_000 && limiter.admit(vote, frame, vote) != null) {
            arrived++;
        }
        assertTrue(arrived > 50_000, arrived + " messages");
        assertTrue(limiter.bytes() <= 16 << 20, limiter.bytes() + " bytes");
    }

    @Test
    void oversizedMessageIsAdmittedIfNoOtherOfItsKindIsWaiting() {
        AdmittedMessage large = admitted(ENTRIES, 10 * WINDOW);
        assertEquals(0, limiter.view().repeated(), "it is alone");
        assertNull(limiter.admit(ENTRIES, 1, ENTRIES));
        assertSame(ENTRIES, limiter.take(large));
        assertNotNull(limiter.admit(ENTRIES, 10 * WINDOW, ENTRIES));
    }

    @Test
    void takingAMessageFreesItsQuota() {
        List<AdmittedMessage> waiting = new ArrayList<>();
        waiting.add(admitted(ENTRIES, HALF_QUOTA_FRAME_BYTES));
        waiting.add(admitted(ENTRIES, HALF_QUOTA_FRAME_BYTES));
        waiting.add(admitted(COMMANDS, 100));
        waiting.add(admitted(SMALL.get(0), 100));
        assertEquals(ENTRIES, limiter.take(waiting.remove(0)));
        waiting.add(admitted(SNAPSHOT_CHUNK, HALF_QUOTA_FRAME_BYTES));
        waiting.forEach(limiter::take);
        assertEquals(0, limiter.bytes());
    }

    @Test
    void fetchedEntriesAndTransportRepliesCannotCrowdOutHeartbeats() {
        for (PeerMessage large : List.of(
                new RaftMessage.FetchEntriesReply(2, 1, 1, LogPosition.START, LogPosition.START, List.of()),
                new TransportMessage.TransportReply(1, "id=1"))) {
            InboundMessageLimiter small = new InboundMessageLimiter(1_000, 1 << 20);
            assertNotNull(small.admit(large, 1_500, large));
            assertNull(small.admit(large, 1_500, large), "twice the window is used up");
            RaftMessage heartbeat = new RaftMessage.Append(2, 1, 1, 1, 1, LogPosition.START, List.of(), 0);
            assertNotNull(small.admit(heartbeat, 100, heartbeat));
        }
    }
}
