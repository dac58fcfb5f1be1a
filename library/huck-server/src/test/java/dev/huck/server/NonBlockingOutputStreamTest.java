package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NonBlockingOutputStreamTest {
    private final CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> isRead = new CompletableFuture<>();
    private final AtomicLong dropped = new AtomicLong();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private NonBlockingOutputStream stream(int capacity) {
        PrintStream pipe = new PrintStream(received, true, UTF_8) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                isBlocked.complete(true);
                isRead.join();
                super.write(bytes, offset, length);
            }
        };
        return NonBlockingOutputStream.start(
                "test", pipe, capacity, dropped, count -> ("lost " + count + "\n").getBytes(UTF_8));
    }

    private static void print(NonBlockingOutputStream stream, String text) {
        stream.write(text.getBytes(UTF_8), 0, text.length());
    }

    private String readAll(NonBlockingOutputStream stream) {
        isRead.complete(true);
        stream.awaitWritten(60_000);
        return received.toString(UTF_8);
    }

    @Test
    void stalledReaderGetsTheNumberOfDroppedLinesAndThenTheNewestLines() {
        NonBlockingOutputStream stream = stream(25);
        print(stream, "first\n");
        isBlocked.join();
        for (int i = 1000; i < 2000; i++) {
            print(stream, "line " + i + "\n");
        }
        stream.awaitWritten(1);

        assertEquals(998, dropped.get());
        assertEquals("first\nlost 998\nline 1998\nline 1999\n", readAll(stream));
    }

    @Test
    void lineThatIsLongerThanTheBufferIsDroppedWholeAndTheNoticeHasItsOwnLine() {
        NonBlockingOutputStream stream = stream(25);
        print(stream, "begun");
        isBlocked.join();
        print(stream, "x".repeat(100) + "\nnext\n");

        assertEquals("begun\nlost 1\nnext\n", readAll(stream));
    }

    @Test
    void readerThatKeepsUpGetsEveryByteInOrder() {
        NonBlockingOutputStream stream = stream(10_000);
        StringBuilder sent = new StringBuilder();
        for (int length = 1; length < 9_000; length += 499) {
            String text = "short\n" + "y".repeat(length) + "\nunfinished ";
            sent.append(text);
            print(stream, text);
            assertEquals(sent.toString(), readAll(stream));
        }
        assertEquals(0, dropped.get());
    }
}
