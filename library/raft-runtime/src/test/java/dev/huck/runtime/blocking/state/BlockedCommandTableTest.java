package dev.huck.runtime.blocking.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.session.SessionTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class BlockedCommandTableTest {
    private static final ByteBuffer A = ByteBuffer.wrap(new byte[] {'a'});
    private static final ByteBuffer B = ByteBuffer.wrap(new byte[] {'b'});

    private final BlockedCommandTable table = new BlockedCommandTable();

    private static BlockedCommand command(long index, int bytes, long until, ByteBuffer... topics) {
        return BlockedCommand.of(
                new CommandPosition(index, 0),
                Command.of("pop", new byte[bytes]),
                until,
                List.of(topics),
                BlockedCommand.NO_KEPT_BYTES);
    }

    @Test
    void longestBlockedCommandComesFirstForTopic() {
        table.add(command(9, 1, 5, A, B));
        table.add(command(7, 1, 8, B));
        BlockedCommand first = Objects.requireNonNull(table.next(B, null));
        assertEquals(7, first.id().index());
        assertEquals(9, Objects.requireNonNull(table.next(B, first.id())).id().index());
        assertEquals(
                9,
                Objects.requireNonNull(table.firstToExpire()).id().index(),
                "the command with the earliest deadline is first");
        assertTrue(table.remove(new CommandPosition(9, 0)));
        assertFalse(table.remove(new CommandPosition(9, 0)));
        assertNull(table.next(A, null));
    }

    @Test
    void tableSurvivesSnapshotRoundTrip() throws IOException {
        table.add(command(9, 3, 5, A, B));
        table.add(BlockedCommand.of(new CommandPosition(7, 0), Command.of("read"), 8, List.of(B), A));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ReplicatedClientState(new SessionTable(), table).capture().writeTo(new DataOutputStream(bytes));
        BlockedCommandTable read = ReplicatedClientState.read(
                        new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())))
                .blockedCommands();
        assertEquals(table.bytes(), read.bytes());
        assertEquals(table.capture().toString(), read.capture().toString());
        assertEquals(9, Objects.requireNonNull(read.next(A, null)).id().index());
        assertEquals(A, Objects.requireNonNull(read.next(B, null)).keptBytes());
    }

    @Test
    void emptyTableKeepsSnapshotFormatOfFirstRelease() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ReplicatedClientState().capture().writeTo(new DataOutputStream(bytes));
        assertEquals(1, bytes.toByteArray()[0]);
    }

    @Test
    void tableRejectsCommandsBeyondItsMemoryLimit() {
        for (int i = 0; i < 60; i++) {
            assertTrue(table.add(command(i, 1 << 20, 1, A)));
        }
        for (int i = 60; i < 70; i++) {
            table.add(command(i, 1 << 20, 1, A));
        }
        assertTrue(table.bytes() <= 64 << 20);
        assertFalse(table.add(command(99, 1 << 20, 1, A)));
    }
}
