package dev.huck.service.http.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests timing and flow control with a fake connection, because a real node shows these cases only by chance. */
class HttpConnectionTest {
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);

    private final FakeConnection connection = new FakeConnection();
    private final CompletableFuture<Response> slow = new CompletableFuture<>();
    private final HttpRouter resources = new HttpRouter(
            Map.of("/upload", new UploadResource(), "/slow", request -> slow, "/broken", request -> {
                throw new IllegalStateException("a bug");
            }),
            path -> null);

    private static final class UploadResource implements Resource {
        @Override
        public CompletableFuture<Response> answer(Request request) {
            return CompletableFuture.completedFuture(Response.text(200, request.body().length + " bytes"));
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public int longestBody() {
            return 1 << 20;
        }
    }

    /** A connection without a socket that records what is written to it. */
    private static final class FakeConnection implements ByteConnection {
        final LinkedBlockingQueue<String> output = new LinkedBlockingQueue<>();
        volatile boolean writable = true;
        volatile boolean reading = true;

        @Override
        public String remote() {
            return "test:1";
        }

        @Override
        public Client client() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void write(ByteBuffer bytes) {
            output.add(StandardCharsets.UTF_8.decode(bytes).toString());
        }

        @Override
        public boolean isWritable() {
            return writable;
        }

        @Override
        public void setReading(boolean value) {
            reading = value;
        }

        @Override
        public void close() {
            output.add("closed");
        }

        String next() throws InterruptedException {
            return String.valueOf(output.poll(30, TimeUnit.SECONDS));
        }
    }

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text.replace("|", "\r\n"));
    }

    @Test
    void partialRequestTimesOut() throws Exception {
        HttpConnection http = new HttpConnection(connection, resources, Duration.ofMillis(50));
        http.received(bytes("GET /slow HTTP/1.1|Host: "));
        assertEquals("closed", connection.next());
        http.received(bytes("a||"));
        assertTrue(connection.output.isEmpty());
    }

    @Test
    void closedConnectionIsFreedBeforeItsTimeout() {
        await().until(isFreedAfterClose(new HttpConnection(connection, resources, Duration.ofHours(1))));
    }

    private static Callable<Boolean> isFreedAfterClose(HttpConnection http) {
        WeakReference<HttpConnection> reference = new WeakReference<>(http);
        http.closed();
        return () -> {
            System.gc();
            return reference.refersTo(null);
        };
    }

    @Test
    void uploadContinuesWhileItMakesProgressAndGetsStatus408WhenItStalls() throws Exception {
        Queue<Runnable> timeouts = new ArrayDeque<>();
        HttpConnection http = new HttpConnection(connection, resources, LONG_TIMEOUT, (millis, check) -> {
            timeouts.add(check);
            return () -> timeouts.remove(check);
        });
        http.received(bytes("PUT /x HTTP/1.1|Content-Length: 60000||"));
        for (int i = 0; i < 5; i++) {
            http.received(bytes("x".repeat(5_000)));
            timeouts.remove().run();
        }
        assertTrue(connection.output.isEmpty());
        http.received(bytes("x"));
        timeouts.remove().run();
        assertTrue(connection.next().startsWith("HTTP/1.1 408 "));
        assertEquals("closed", connection.next());
    }

    private static String upload(HttpRouter resources, int length) throws InterruptedException {
        FakeConnection other = new FakeConnection();
        HttpConnection http = new HttpConnection(other, resources, LONG_TIMEOUT);
        http.received(bytes("GET /upload HTTP/1.1|Content-Length: " + length + "||" + "x".repeat(length)));
        String status = other.next().substring(9, 12);
        http.closed();
        return status;
    }

    @Test
    void longBodiesOfAllClientsShareALimit() throws Exception {
        long ofOthers = BodyBuffer.MAX_TOTAL_BYTES - 150_000;
        BodyBuffer.addToTotal(ofOthers);
        try {
            HttpConnection stalled = new HttpConnection(connection, resources, LONG_TIMEOUT);
            stalled.received(bytes("GET /upload HTTP/1.1|Content-Length: 100000||" + "x".repeat(99_999)));
            assertEquals("503", upload(resources, 100_000));
            assertEquals("200", upload(resources, Resource.SHORT_BODY));
            stalled.closed();
            assertEquals("200", upload(resources, 100_000));
            assertEquals("200", upload(resources, 100_000));
        } finally {
            BodyBuffer.addToTotal(-ofOthers);
        }
    }

    @Test
    void pipelinedRequestWaitsForThePreviousResponse() throws Exception {
        HttpConnection http = new HttpConnection(connection, resources, LONG_TIMEOUT);
        http.received(bytes("GET /slow HTTP/1.1||GET /x HTTP/1.1||"));
        assertTrue(connection.output.isEmpty());
        assertEquals(false, connection.reading);
        slow.complete(Response.text(200, "at last"));
        assertTrue(connection.next().endsWith("\r\n\r\nat last\n"));
        assertTrue(connection.next().startsWith("HTTP/1.1 404 "));
        assertEquals(true, connection.reading);
    }

    @Test
    void connectionIsExemptFromTheIdleTimeoutOnlyWhileItAwaitsAResponse() {
        HttpConnection http = new HttpConnection(connection, resources, LONG_TIMEOUT);
        http.received(bytes("GET /slow HTTP/1.1|"));
        assertFalse(http.isExemptFromIdleTimeout());
        http.received(bytes("|"));
        assertTrue(http.isExemptFromIdleTimeout());
        slow.complete(Response.text(200, "at last"));
        assertFalse(http.isExemptFromIdleTimeout());
    }

    @Test
    void requestsAreNotProcessedWhileTheClientDoesNotRead() throws Exception {
        HttpConnection http = new HttpConnection(connection, resources, LONG_TIMEOUT);
        connection.writable = false;
        http.received(bytes("GET /x HTTP/1.1||"));
        assertTrue(connection.output.isEmpty());
        assertEquals(false, connection.reading);
        connection.writable = true;
        http.writable();
        assertTrue(connection.next().startsWith("HTTP/1.1 404 "));
    }

    @Test
    void exceptionInAResourceYieldsStatus500() throws Exception {
        HttpConnection http = new HttpConnection(connection, resources, LONG_TIMEOUT);
        http.received(bytes("GET /broken HTTP/1.1||"));
        assertTrue(connection.next().startsWith("HTTP/1.1 500 "));
    }
}
