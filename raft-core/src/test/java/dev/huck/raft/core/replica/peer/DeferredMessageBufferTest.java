package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the buffering of messages from members whose new incarnation is being written to disk. */
class DeferredMessageBufferTest {
    private final DeferredMessageBuffer buffer = new DeferredMessageBuffer();

    private static RaftMessage small(long number) {
        return new RaftMessage.TimeoutNow(7, 1, number);
    }

    private static RaftMessage large(int bytes) {
        LogEntry entry = new LogEntry(1, 1, new byte[bytes]);
        return new RaftMessage.Append(7, 1, 1, 1, 1, LogPosition.START, List.of(entry), 0, null);
    }

    private static RaftMessage snapshotChunk(int bytes) {
        return new RaftMessage.InstallSnapshot(7, 1, 1, 7, 1, 1, new LogPosition(9, 1), bytes, 0, new byte[bytes]);
    }

    @Test
    void membersMessagesAreReturnedOnceAndInOrder() {
        buffer.add(7, small(1));
        buffer.add(8, small(9));
        buffer.add(7, small(2));
        assertEquals(List.of(small(1), small(2)), buffer.take(7));
        assertEquals(List.of(), buffer.take(7));
        assertEquals(List.of(small(9)), buffer.take(8));
        assertEquals(0, buffer.bytes());
    }

    @Test
    void messageLimitAppliesToEachMemberSeparately() {
        for (int i = 0; i < 100; i++) {
            buffer.add(7, small(i));
        }
        buffer.add(8, small(1));
        assertEquals(64, buffer.take(7).size());
        assertEquals(1, buffer.take(8).size());
    }

    @Test
    void byteLimitAppliesToEntriesOfAllMembersTogether() {
        for (int i = 0; i < 20; i++) {
            buffer.add(i, large(100_000));
        }
        long held = buffer.bytes();
        assertEquals(
                10,
                (held - 10 * 128) / 100_000,
                "ten of a hundred thousand bytes are less than a mebibyte, eleven not");
        buffer.add(3, small(1));
        assertEquals(held + 128, buffer.bytes());
        buffer.add(4, large(2 << 20));
        assertEquals(held + 128, buffer.bytes());
    }

    @Test
    void snapshotChunksCountTowardsTheByteLimit() {
        buffer.add(7, snapshotChunk(1 << 20));
        assertEquals(0, buffer.bytes());
        buffer.add(7, snapshotChunk((1 << 20) - 128));
        assertEquals(1 << 20, buffer.bytes());
    }
}
