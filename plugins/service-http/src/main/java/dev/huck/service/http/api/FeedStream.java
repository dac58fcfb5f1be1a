package dev.huck.service.http.api;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import dev.huck.service.http.ServerSentEvent;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the events of a feed to one HTTP client. It repeats {@code RAFT FEED READ} as the client's user, so each batch is checked
 * against that user's present rights. It keeps no events, and does not read while the client is behind.
 *
 * <p>Each stream makes its own copies of an event. So the streams of a node take turns with long events, which would otherwise fill
 * the heap, and keep the transport's threads from Raft's messages.
 */
final class FeedStream implements StreamSource {
    private static final Logger log = LoggerFactory.getLogger(FeedStream.class);

    /** A read that finds nothing confirms with the leader that there is nothing, so a node that is cut off ends its streams. */
    private static final long BLOCK_MILLIS = 2_000;

    private static final int MAX_BATCH = 1_000;
    private static final int MAX_BATCH_BYTES = 64 << 10;

    /** The next stream waits at most this long for a client to take a long event, so that fast clients stay within the output budget. */
    private static final long MAX_TURN_MILLIS = 100;

    private static final Duration RETRY_AFTER_OUTAGE = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofSeconds(10);

    private final Client client;
    private final Executor executor;
    private final Function<byte[], String> toJson;
    private final SerialExecutor longEvents;

    /** Completed when the client has taken the last long event. */
    private volatile CompletableFuture<Boolean> taken = CompletableFuture.completedFuture(true);

    /** Set while a read is pending, and after the stream has failed. Whoever sets it owns the position and the batch size. */
    private final AtomicBoolean isReading = new AtomicBoolean();

    private long position;
    private int batchSize = 1;

    /** Null before the stream is opened, and after it is closed. */
    private volatile @Nullable Stream stream;

    FeedStream(Request request, Function<byte[], String> toJson, long position, SerialExecutor longEvents) {
        this.longEvents = longEvents;
        this.client = request.client();
        this.executor = request.executor();
        this.toJson = toJson;
        this.position = position;
    }

    /** Begins with the position as an id, so that a client which loses the connection before the first event misses nothing. */
    @Override
    public void opened(Stream opened) {
        opened.write(ServerSentEvent.retry(RETRY_AFTER_OUTAGE));
        opened.write(ServerSentEvent.id(Long.toString(position)));
        stream = opened;
        writable();
    }

    @Override
    public void writable() {
        Stream open = stream;
        if (open != null && open.isWritable() && isReading.compareAndSet(false, true)) {
            taken.complete(true);
            var unused = read(open, executor, "count", batchSize, "block", BLOCK_MILLIS, "maxlen", MAX_BATCH_BYTES);
        }
    }

    private CompletionStage<?> readLongEvent() {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        taken = turn;
        Stream open = stream;
        return open == null
                ? CompletableFuture.completedFuture(false)
                : read(open, turn.defaultExecutor(), "count", 1)
                        .thenCompose(sent -> turn.completeOnTimeout(false, MAX_TURN_MILLIS, TimeUnit.MILLISECONDS));
    }

    private CompletionStage<?> read(Stream open, Executor sender, Object... options) {
        List<Object> arguments = new ArrayList<>(List.of("feed", "read", position));
        Collections.addAll(arguments, options);
        return client.ask(Command.of("raft", arguments.toArray()))
                .thenAcceptAsync(answer -> send(answer, open), sender)
                .exceptionally(failure -> {
                    log.error("a stream of the feed has failed after position {}", position, failure);
                    String detail = "this node can't send the event after position " + position + "; its log says why";
                    fail(open, ProblemDetails.of(500, detail).toResponse());
                    return null;
                });
    }

    private void send(Answer answer, Stream open) {
        if (!(answer.result() instanceof Result.Array array)) {
            fail(open, FeedResource.refusalOf(answer));
            return;
        }
        List<Result> fields = array.elements();
        int count = fields.size() / 2;
        if (count == 0) {
            open.write(ServerSentEvent.heartbeat());
        } else if (!(fields.get(1) instanceof Result.Bulk)) {
            longEvents.execute(this::readLongEvent);
            return;
        }
        int sent = 0;
        for (; sent < count && (sent == 0 || open.isWritable()); sent++) {
            String id = fields.get(2 * sent).asString();
            String json = toJson.apply(((Result.Bulk) fields.get(2 * sent + 1)).bytes());
            ByteBuffer event = ServerSentEvent.of(id, json);
            if (event.remaining() > open.maxWriteBytes() - MAX_BATCH_BYTES) {
                String detail = "the event at position " + id + " is too long for this node: raise --memory-budget";
                fail(
                        open,
                        ProblemDetails.of(500, detail).with("code", "NOREPLY").toResponse());
                return;
            }
            open.write(event);
            position = Long.parseLong(id);
        }
        // The rest of the batch is read again later, so the size follows what the client's connection takes at once.
        if (sent < count) {
            batchSize = sent;
        } else if (count == batchSize) {
            batchSize = Math.min(2 * batchSize, MAX_BATCH);
        }
        isReading.set(false);
        writable();
    }

    /**
     * Ends a stream with a problem. The event has no id, so a client that ignores it and reconnects gets it again, and skips nothing.
     * It is named {@code error}, because a page that uses {@code EventSource} already listens for that name.
     */
    static void fail(Stream stream, Response problem) {
        stream.write(ServerSentEvent.retry(isOutage(problem) ? RETRY_AFTER_OUTAGE : RETRY_AFTER_FAILURE));
        stream.write(ServerSentEvent.of(null, "error", new String(problem.body(), StandardCharsets.UTF_8).strip()));
        stream.close();
    }

    static boolean isOutage(Response problem) {
        return problem.status() == 503 || problem.status() == 504;
    }

    @Override
    public void closed() {
        stream = null;
        taken.complete(false);
    }
}
