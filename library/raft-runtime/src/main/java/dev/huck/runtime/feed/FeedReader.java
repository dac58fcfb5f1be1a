package dev.huck.runtime.feed;

import dev.huck.btree.stored.TableStoreError;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.request.ReadBarrier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the reads of the feed from this replica, and lets them wait for events without a log entry. Applied events are committed, so
 * any replica may return them. Only the answer that there is no such event needs a read barrier. State machine thread only.
 */
public final class FeedReader {
    private static final long MAX_REPLY_BYTES = 1 << 20;
    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record WaitingRead(long after, BooleanSupplier isExpired, CompletableFuture<Void> ended) {}

    private final ReplicatedState state;
    private final ReadBarrier barrier;
    private final BatchExecutor inbox;
    private List<WaitingRead> waiting = new ArrayList<>();
    private long latestWhenChecked;
    private boolean isExpiryScheduled;
    private volatile @Nullable String laggingConsumer;

    public FeedReader(ReplicatedState state, ReadBarrier barrier, BatchExecutor inbox) {
        this.state = state;
        this.barrier = barrier;
        this.inbox = inbox;
    }

    /**
     * Replies with the events after a position.
     *
     * @param maxLength limits the reply, which has null in place of a longer event
     * @param isExpired tells whether the client has stopped waiting for an event
     */
    public CompletionStage<Consumer<Reply>> read(
            long after, long maxEvents, long maxLength, BooleanSupplier isExpired) {
        Function<ReplicatedFeed, Object> query =
                feed -> feed.events().after(after, maxEvents, Math.min(maxLength, MAX_REPLY_BYTES)).stream()
                        .flatMap(event -> Stream.<@Nullable Object>of(
                                Long.toString(event.position()),
                                event.content().length > maxLength ? null : event.content()))
                        .toList();
        // The consumer may have got its position from a replica that is ahead of this one.
        CompletionStage<Void> caughtUp = after > latest() ? passBarrier() : CompletableFuture.completedFuture(null);
        return caughtUp.thenCompose(passed -> awaitEvent(after, isExpired))
                .thenCompose(
                        ended -> after >= latest() ? query(query) : CompletableFuture.completedFuture(answer(query)));
    }

    /** Replies with the result of a query, which sees all acknowledged writes. */
    public CompletionStage<Consumer<Reply>> query(Function<ReplicatedFeed, Object> query) {
        return passBarrier().thenApply(passed -> answer(query));
    }

    /** See {@link ReplicatedFeed#laggingConsumer}. Thread-safe. */
    public @Nullable String laggingConsumer() {
        return laggingConsumer;
    }

    public List<Metric> measurements() {
        return state.clients().feed().measurements();
    }

    private CompletionStage<Void> passBarrier() {
        return state.outOfServiceError() == null
                ? barrier.passWithin(barrier.timeoutNanos())
                : CompletableFuture.completedFuture(null);
    }

    private long latest() {
        return state.clients().feed().events().latest();
    }

    /** Runs the query only when its reply is written, because all queued commands of a client start at once when it disconnects. */
    private Consumer<Reply> answer(Function<ReplicatedFeed, Object> query) {
        String refusal = refusal(0);
        if (refusal != null) {
            return reply -> reply.error(refusal);
        }
        long index = state.index();
        return reply -> write(query, index, reply);
    }

    private void write(Function<ReplicatedFeed, Object> query, long minIndex, Reply reply) {
        String refusal = refusal(minIndex);
        if (refusal != null) {
            reply.error(refusal);
            return;
        }
        try {
            reply.value(query.apply(state.clients().feed()));
        } catch (CommandException e) {
            reply.error(ApplicationErrors.message(e));
        } catch (TableStoreError e) {
            reply.error(ApplicationErrors.UNREADABLE_TABLES);
        }
    }

    private @Nullable String refusal(long minIndex) {
        String error = state.refusal();
        return error == null && Math.max(minIndex, state.unverifiedUntil()) > state.index()
                ? "LOADING this node is replaying its log; try again"
                : error;
    }

    private CompletionStage<Void> awaitEvent(long after, BooleanSupplier isExpired) {
        WaitingRead read = new WaitingRead(after, isExpired, new CompletableFuture<>());
        endOrKeep(read);
        return read.ended;
    }

    private void endOrKeep(WaitingRead read) {
        if (read.after != latest() || state.outOfServiceError() != null || read.isExpired.getAsBoolean()) {
            read.ended.complete(null);
            return;
        }
        waiting.add(read);
        if (!isExpiryScheduled) {
            isExpiryScheduled = true;
            inbox.schedule(EXPIRY_INTERVAL_NANOS, () -> {
                isExpiryScheduled = false;
                checkWaiting();
            });
        }
    }

    /** Called after a batch has changed the state. */
    public void onApplied() {
        laggingConsumer = state.clients().feed().laggingConsumer();
        if (!waiting.isEmpty() && latest() != latestWhenChecked) {
            checkWaiting();
        }
    }

    private void checkWaiting() {
        List<WaitingRead> reads = waiting;
        waiting = new ArrayList<>();
        latestWhenChecked = latest();
        reads.forEach(this::endOrKeep);
    }
}
