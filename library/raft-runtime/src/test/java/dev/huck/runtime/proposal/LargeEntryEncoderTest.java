package dev.huck.runtime.proposal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.FakeWriteRequest;
import dev.huck.runtime.testing.ManualEventThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LargeEntryEncoderTest {
    private final ManualEventThread files = new ManualEventThread();
    private final ManualEventThread loop = new ManualEventThread();
    private final List<ClientRequest> writes;
    private final List<byte[]> admitted = new ArrayList<>();
    private final LargeEntryEncoder entries = new LargeEntryEncoder(() -> files, loop::execute, this::admit);
    private List<CommandOrigin> origins = List.of();
    private boolean compresses;

    LargeEntryEncoderTest() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        shell.connect().send("needwrite a", "needwrite b");
        writes = new ArrayList<>(shell.loop.submitted);
    }

    /** Imitates the event loop: proposes the first write as soon as its entry is encoded. */
    private void admit() {
        while (!writes.isEmpty()) {
            byte[] entry = entries.take(List.of(writes.get(0)), List.of(command(writes.get(0))), origins, compresses);
            if (entry == null) {
                return;
            }
            admitted.add(entry);
            writes.remove(0);
        }
    }

    private static Command command(ClientRequest write) {
        return write.command();
    }

    @Test
    void entriesAreEncodedOffTheLoopOneAtATimeAndInOrder() {
        List<Command> commands =
                writes.stream().map(LargeEntryEncoderTest::command).toList();
        admit();
        admit();
        loop.run();
        assertEquals(List.of(), admitted, "the loop has written it");
        assertEquals(1, files.wakeUps);
        for (Command command : commands) {
            files.run();
            loop.run();
            assertArrayEquals(LogEntryCodec.commands(0, 0, List.of(command)), admitted.get(admitted.size() - 1));
        }
        assertEquals(2, admitted.size());
    }

    @Test
    void entryOfAWriteThatWasAnsweredMeanwhileIsDropped() {
        admit();
        ClientRequest second = writes.get(1);
        writes.remove(0);
        files.run();
        loop.run();
        assertNull(admitted.isEmpty() ? null : admitted.get(0));
        assertSame(second, writes.get(0));
        files.run();
        loop.run();
        assertEquals("b", LogEntryCodec.commands(admitted.get(0)).get(0).string(0));
    }

    @Test
    void entryIsEncodedAgainWhenAMemberThatCanNotReadItJoins() {
        writes.remove(1);
        Command command = command(writes.get(0));
        origins = List.of(new CommandOrigin(1, 2));
        admit();
        files.run();
        origins = List.of(); // A member of an older version, which can't read origins, has joined.
        loop.run();
        assertEquals(List.of(), admitted);
        files.run();
        loop.run();
        assertEquals(1, admitted.size());
        assertArrayEquals(LogEntryCodec.commands(0, 0, List.of(command)), admitted.get(0));
    }

    @Test
    void compressedEntryIsDiscardedIfCompressionEndsDuringTheEncoding() {
        Command command = Command.of("set", (Object) new byte[20_000]);
        writes.clear();
        writes.add(new FakeWriteRequest(1, ClientRequest.NO_RANK, command));
        compresses = true;
        admit();
        compresses = false;
        admit();
        files.run();
        loop.run();
        assertEquals(1, admitted.size());
        assertArrayEquals(LogEntryCodec.commands(0, 0, List.of(command)), admitted.get(0));
    }

    @Test
    void encoderIsIdleOnceItsEntryIsTaken() {
        writes.remove(1);
        admit();
        assertEquals(writes, entries.encodingWrites());
        files.run();
        loop.run();
        assertEquals(List.of(), entries.encodingWrites());
    }
}
