package dev.huck.raft.core.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WaitingTableTest {
    private static final ByteBuffer A = ByteBuffer.wrap(new byte[] {'a'});
    private static final ByteBuffer B = ByteBuffer.wrap(new byte[] {'b'});

    private final WaitingTable table = new WaitingTable();

    private static WaitingCommand command(long index, int bytes, long until, ByteBuffer... topics) {
        return WaitingCommand.of(
                new CommandId(index, 0),
                Command.of("pop", new byte[bytes]),
                until,
                List.of(topics),
                WaitingCommand.NO_NOTE);
    }

    @Test
    void whoeverHasWaitedLongestIsNext() {
        table.add(command(9, 1, 5, A, B));
        table.add(command(7, 1, 8, B));
        WaitingCommand first = Objects.requireNonNull(table.next(B, null));
        assertEquals(7, first.id().index());
        assertEquals(9, Objects.requireNonNull(table.next(B, first.id())).id().index());
        assertEquals(9, Objects.requireNonNull(table.first()).id().index(), "the command with the earliest deadline is first");
        assertTrue(table.remove(new CommandId(9, 0)));
        assertFalse(table.remove(new CommandId(9, 0)));
        assertNull(table.next(A, null));
    }

    @Test
    void isWholeAfterASnapshot() throws IOException {
        table.add(command(9, 3, 5, A, B));
        table.add(WaitingCommand.of(new CommandId(7, 0), Command.of("read"), 8, List.of(B), A));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new Clients(new SessionTable(), table).capture().writeTo(new DataOutputStream(bytes));
        WaitingTable read = Clients.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())))
                .waiting();
        assertEquals(table.bytes(), read.bytes());
        assertEquals(table.capture().toString(), read.capture().toString());
        assertEquals(9, Objects.requireNonNull(read.next(A, null)).id().index());
        assertEquals(A, Objects.requireNonNull(read.next(B, null)).note());
    }

    @Test
    void withoutAnyTheSnapshotIsThatOfTheFirstRelease() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new Clients().capture().writeTo(new DataOutputStream(bytes));
        assertEquals(1, bytes.toByteArray()[0]);
    }

    @Test
    void itsMemoryIsBounded() {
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
