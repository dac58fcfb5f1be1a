package dev.huck.service.http.server;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the requests of one HTTP connection in order, until a streaming response takes over the connection. */
final class HttpConnection implements ByteHandler {
    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /**
     * The idle timeout between requests, as a multiple of the first request's timeout. Prometheus scrapes at least once
     * a minute.
     */
    private static final int NEXT = 12;

    private final ByteConnection connection;
    private final Resources resources;
    private final Login login;
    private final long patience;
    private final HttpCodec codec = new HttpCodec();

    /** The request whose body is arriving; null if there is none. */
    private @Nullable Exchange exchange;

    /** The producer of the current streaming response; null if there is none. */
    private @Nullable StreamSource source;

    /** Counts the completely received requests, so that the timeout check can see progress. */
    private long arrived;

    private boolean isBusy;
    private boolean isClosed;

    /**
     * Takes over a connection from the transport.
     *
     * @param patience how long the client may take to send its first request
     */
    HttpConnection(ByteConnection connection, Resources resources, Duration patience) {
        this.connection = connection;
        this.resources = resources;
        this.login = new Login(connection);
        this.patience = patience.toMillis();
        expect(this.patience);
    }

    /**
     * Closes the connection unless a request is completed within the given time, so that partial requests can't use up
     * connection slots.
     */
    private void expect(long millis) {
        long before = arrived;
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> look(before));
    }

    private synchronized void look(long before) {
        if (isClosed || source != null) {
            return;
        }
        if (arrived == before && !isBusy) {
            connection.close();
            end();
        } else {
            expect(exchange == null ? NEXT * patience : patience);
        }
    }

    @Override
    public synchronized void received(ByteBuffer bytes) {
        if (!isClosed && source == null) { // Input is ignored during a streaming response.
            codec.received(bytes);
            proceed();
        }
    }

    @Override
    public synchronized void writable() {
        if (source != null) {
            source.writable();
        } else {
            proceed();
        }
    }

    @Override
    public synchronized void closed() {
        end();
        StreamSource ended = source;
        source = null;
        if (ended != null) {
            ended.closed();
        }
    }

    private void end() {
        if (!isClosed) {
            isClosed = true;
            codec.close();
        }
    }

    /** Processes the received input, as long as the client keeps reading its responses. */
    private void proceed() {
        while (!isBusy && !isClosed && source == null && connection.isWritable()) {
            Object next = codec.next();
            if (next == null) {
                connection.setReading(true);
                return;
            }
            try {
                take(next);
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        connection.setReading(isClosed || source != null); // Keep reading, to notice a disconnect.
    }

    private void take(Object part) {
        if (part instanceof HttpRequest head) {
            begin(head);
        }
        Exchange current = exchange;
        if (part instanceof HttpContent content && current != null) {
            if (content.decoderResult().isFailure()) {
                refuse(current.head(), Response.text(400, "the request's body is not valid"));
            } else if (!current.add(content.content())) {
                refuse(current.head(), tooLong(current.resource()));
            } else if (part instanceof LastHttpContent) {
                exchange = null;
                arrived++;
                current.complete();
                after(answer(current), answer -> finish(current, answer));
            }
        }
    }

    private static Response tooLong(Resource resource) {
        return Response.text(413, "a request's body may have up to " + resource.longestBody() / 1024 + " KiB here");
    }

    /** Checks a request's headers, and either refuses the request or accepts its body. */
    private void begin(HttpRequest head) {
        if (head.decoderResult().isFailure()) {
            refuse(head, Response.text(400, "this is not a valid request, or its headers are longer than 8 KiB"));
            return;
        }
        Exchange begun;
        try {
            begun = new Exchange(connection, head, resources);
        } catch (IllegalArgumentException e) {
            refuse(head, Response.text(400, "the path or the query is not valid: use percent-encoded UTF-8"));
            return;
        }
        Resource resource = begun.resource();
        Response refusal = Strangers.refusal(head.headers(), connection, resource.changes(begun.method()));
        if (refusal != null) {
            refuse(head, refusal);
            return;
        }
        exchange = begun;
        if (resource.isOpen()) {
            expectBody(begun);
        } else {
            after(
                    login.as(
                            head.headers().get(HttpHeaderNames.AUTHORIZATION),
                            begun.hasBodyBeyond(Resource.SHORT_BODY)),
                    known -> {
                        Optional<Response> stranger = known.join();
                        if (stranger.isPresent()) {
                            refuse(head, stranger.get());
                        } else {
                            expectBody(begun);
                        }
                    });
        }
    }

    private void expectBody(Exchange begun) {
        if (isClosed) {
            return;
        }
        if (HttpUtil.getContentLength(begun.head(), 0L) > begun.resource().longestBody()) {
            refuse(begun.head(), tooLong(begun.resource()));
        } else if (HttpUtil.is100ContinueExpected(begun.head())) {
            codec.proceed(connection::write);
        }
    }

    private static CompletionStage<Response> answer(Exchange current) {
        try {
            return current.resource().answer(current);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Runs the next step when a result is available, immediately if it already is. No further input is processed until
     * then.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The returned future is not needed.
    private <T> void after(CompletionStage<T> stage, Consumer<CompletableFuture<T>> next) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        if (result.isDone()) {
            next.accept(result);
        } else {
            isBusy = true;
            result.whenComplete((done, error) -> resume(() -> next.accept(result)));
        }
    }

    private synchronized void resume(Runnable next) {
        isBusy = false;
        next.run();
        proceed();
    }

    private void finish(Exchange current, CompletableFuture<Response> result) {
        StreamSource rest = null;
        try {
            Response answer = result.join();
            rest = answer.source();
            write(current.head(), answer, HttpUtil.isKeepAlive(current.head()));
        } catch (RuntimeException e) {
            log.error("{} {} failed", current.method(), current.path(), e);
            refuse(current.head(), Response.text(500, "the request failed; the node's log says why"));
        }
        if (rest != null) {
            open(rest);
        }
    }

    /** Sends a response and closes the connection, so that the rest of the input is not mistaken for a new request. */
    private void refuse(HttpRequest head, Response answer) {
        write(head, answer, false);
    }

    private void write(HttpRequest head, Response answer, boolean keepAlive) {
        if (isClosed) {
            return;
        }
        boolean isStream = answer.source() != null;
        codec.write(head, answer, keepAlive && !isStream, connection::write);
        if (isStream ? head.method().equals(HttpMethod.HEAD) : !keepAlive) {
            connection.close();
            end();
        }
    }

    private void open(StreamSource rest) {
        if (isClosed) {
            rest.closed();
            return;
        }
        source = rest;
        codec.close();
        try {
            rest.opened(new OpenStream(connection));
        } catch (RuntimeException e) {
            log.error("a stream failed as it began", e);
            connection.close();
        }
    }

    /**
     * Writes directly to the connection without taking this class's lock, because event producers call it while holding
     * their own locks.
     */
    private record OpenStream(ByteConnection connection) implements Stream {
        @Override
        public void write(ByteBuffer bytes) {
            connection.write(bytes);
        }

        @Override
        public boolean isWritable() {
            return connection.isWritable();
        }

        @Override
        public void closeUnconfirmedAfter(Duration limit) {
            connection.closeUnconfirmedAfter(limit);
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
