package dev.huck.example.clone.command.dump;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests what a backlog keeps for its readers, and the offsets that an encoder gives it. */
class ReplicationBacklogTest {
    private static final int SIZE = 100_000;

    private final Random random = new Random(1);
    private final ReplicationBacklog backlog = new ReplicationBacklog(0);
    private final EffectEncoder encoder =
            new EffectEncoder(bytes -> backlog.append(bytes, SIZE), backlog::skip, backlog::savepoint);

    private byte[] write(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        backlog.append(ByteBuffer.wrap(bytes), SIZE);
        backlog.publish();
        return bytes;
    }

    private static byte[] readAll(ReplicationBacklog.Reader reader) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ByteBuffer next = reader.next(0); next.hasRemaining(); next = reader.next(0)) {
            all.write(next.array(), next.arrayOffset() + next.position(), next.remaining());
        }
        return all.toByteArray();
    }

    @Test
    void readerThatKeepsUpGetsWritesThatAreLargerThanTheBacklog() throws IOException {
        ReplicationBacklog.Reader reader = backlog.openReader(0);
        for (int i = 0; i < 50; i++) {
            assertArrayEquals(write(random.nextInt(20 * SIZE)), readAll(reader));
        }
        write(1);
        assertEquals(0, backlog.reclaimableBytes(), "the bytes are dropped once they are read");
    }

    @Test
    void backlogWithoutAReaderKeepsItsSizeDuringALongWrite() {
        for (int i = 0; i < 1_000; i++) {
            backlog.append(ByteBuffer.allocate(10_000), SIZE);
            assertEquals(Math.max(0, (i + 1) * 10_000 - SIZE), backlog.first());
        }
        assertEquals(0, backlog.reclaimableBytes());
    }

    @Test
    void readerGetsNoByteOfAnUnfinishedWrite() throws IOException {
        ReplicationBacklog.Reader reader = backlog.openReader(0);
        backlog.append(ByteBuffer.allocate(10), SIZE);
        assertEquals(0, readAll(reader).length);
        assertNull(backlog.openReader(10));
        backlog.publish();
        assertEquals(10, readAll(reader).length);
    }

    @Test
    void readerSeesThatAnUnfinishedWriteMakesProgress() {
        ReplicationBacklog.Reader reader = backlog.openReader(0);
        backlog.append(ByteBuffer.allocate(10), SIZE);
        assertTrue(reader.pollAppended());
        assertFalse(reader.pollAppended());
    }

    @Test
    void reclaimingDropsOnlyTheReadersThatAreFarBehind() throws IOException {
        ReplicationBacklog.Reader stalled = backlog.openReader(0);
        write(5_000_000);
        ReplicationBacklog.Reader close = backlog.openReader(backlog.end());
        byte[] last = write(500_000);
        assertTrue(backlog.reclaimableBytes() > 4_000_000);
        backlog.reclaim();
        assertEquals(0, backlog.reclaimableBytes());
        assertThrows(IOException.class, () -> stalled.next(0));
        assertArrayEquals(last, readAll(close));
    }

    @Test
    void snapshotInProgressGivesUpItsBytesAndKeepsItsOffset() throws IOException {
        write(SIZE);
        ReplicationBacklog.Captured captured = backlog.capture();
        write(SIZE);
        assertEquals(0, restore(captured).first());
        backlog.reclaim();
        assertEquals(SIZE, restore(captured).first());
        assertEquals(SIZE, restore(captured).end());
    }

    private static ReplicationBacklog restore(ReplicationBacklog.Captured captured) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        captured.write(new DataOutputStream(bytes));
        return ReplicationBacklog.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }

    @Test
    void onlyAWriteWithSeveralEffectsBecomesATransaction() throws IOException {
        ReplicationBacklog.Reader reader = backlog.openReader(0);
        encoder.begin(true);
        encoder.add(0, Command.of("a"));
        encoder.end();
        encoder.begin(true);
        encoder.add(3, Command.of("b"));
        encoder.add(3, Command.of("c"));
        encoder.end();
        backlog.publish();
        assertEquals(
                "a multi select 3 b c select 0 exec ",
                new String(readAll(reader), StandardCharsets.US_ASCII)
                        .replaceAll("[*$]\\d+\r\n", "")
                        .replace("\r\n", " "));
    }

    @Test
    void gapIsAsLongAsItsEffectAndEndsEveryReader() {
        encoder.begin(true);
        encoder.add(0, Command.of("set", "key", new byte[12_345]));
        encoder.end();
        backlog.publish();
        long length = backlog.end();
        ReplicationBacklog.Reader reader = backlog.openReader(length);
        encoder.begin(true);
        encoder.skip(0, Command.of("set", "key", ""), 12_345);
        encoder.end();
        backlog.publish();
        assertEquals(2 * length, backlog.end());
        assertThrows(IOException.class, () -> reader.next(0));
        assertNull(backlog.openReader(length));
    }
}
