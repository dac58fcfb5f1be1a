package dev.huck.raft.api;

import dev.huck.raft.api.internal.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The events that a group's committed writes have {@linkplain WriteContext#emit emitted}, in the order of the log. Get it from
 * {@link Client#feed(Class)}:
 *
 * <pre>{@code
 * node.whileLeader((client, term) -> client.feed(Posting.class).consume("postgres", database::insert));
 * }</pre>
 *
 * <p>A consumer passes the position of the last event that it has, or 0 for none, and gets the following events without a gap
 * or a repetition. Where that is impossible, the consumer gets a {@link FeedPositionException}.
 *
 * <p>All methods retry over restarts and leader changes. {@link #consume} and {@link #publisher} do so without a limit, and the
 * other methods throw {@link HuckException.Busy} or {@link HuckException.OutcomeUnknown} after 30 seconds. Once the client is
 * closed, the methods throw {@link HuckException.Stopped}. Thread-safe.
 *
 * @param <E> the type of the events
 */
public final class Feed<E> {
    static final int BATCH_SIZE = 1_000;

    /** A command waits only this long, so that the consumer notices a node that is cut off, or whose replica moves. */
    private static final long MAX_BLOCK_MILLIS = 1_000;

    private final FeedRequests requests;
    private final Function<byte[], E> decoder;

    /**
     * Processes the events of a named consumer.
     *
     * @param <E> the type of the events
     */
    @FunctionalInterface
    public interface Handler<E> {
        /**
         * Processes a batch of events, which counts as consumed when this method returns.
         *
         * @param events from 1 to 1,000 events, in order
         * @throws Exception to end {@link #consume} without storing the position
         */
        void handle(List<FeedEvent<E>> events) throws Exception;
    }

    Feed(Client client, Function<byte[], E> decoder) {
        this.requests = new FeedRequests(client);
        this.decoder = decoder;
    }

    /**
     * Reads the next events, and waits if there are none. A waiting read does not delay the client's other commands.
     *
     * @param after the position of the last event that the consumer has; 0 for none
     * @param maxEvents the most events to return, from 1. Fewer events may be returned although the feed has more
     * @param timeout how long to wait for the first event; may be zero
     * @return the events; empty only if no write that was acknowledged before this call has emitted a further event
     * @throws FeedPositionException if the feed can't continue after that position
     * @throws InterruptedException if the thread is interrupted
     */
    public List<FeedEvent<E>> read(long after, int maxEvents, Duration timeout) throws InterruptedException {
        long remaining = timeout.isNegative() ? 0 : Timeouts.nanos(timeout);
        long deadline = System.nanoTime() + remaining;
        while (true) {
            long millis = Math.min(TimeUnit.NANOSECONDS.toMillis(remaining) + 1, MAX_BLOCK_MILLIS);
            List<FeedEvent<E>> events = decode(
                    after,
                    remaining == 0
                            ? requests.read("READ", after, "COUNT", maxEvents)
                            : requests.read("READ", after, "COUNT", maxEvents, "BLOCK", millis));
            remaining = deadline - System.nanoTime();
            if (!events.isEmpty() || remaining <= 0) {
                return events;
            }
        }
    }

    /** Waits for at least one event, however long the cluster is unavailable. */
    List<FeedEvent<E>> take(long after, int maxEvents) throws InterruptedException {
        List<FeedEvent<E>> events;
        do {
            events =
                    decode(after, requests.untilAnswered("READ", after, "COUNT", maxEvents, "BLOCK", MAX_BLOCK_MILLIS));
        } while (events.isEmpty());
        return events;
    }

    private List<FeedEvent<E>> decode(long after, Result reply) {
        List<FeedEvent<E>> events = new ArrayList<>();
        long previous = after;
        List<Result> elements = ((Result.Array) reply).elements();
        for (int i = 0; i < elements.size(); i += 2) {
            long position = Long.parseLong(elements.get(i).asString());
            try {
                events.add(new FeedEvent<>(
                        position, previous, decoder.apply(((Result.Bulk) elements.get(i + 1)).bytes())));
            } catch (RuntimeException e) {
                if (events.isEmpty()) {
                    throw new IllegalStateException("at position " + position + " of the feed: " + e.getMessage(), e);
                }
                break; // The next read begins with this event, and fails.
            }
            previous = position;
        }
        return events;
    }

    /**
     * Returns a publisher of the events after a position. Each subscriber has its own daemon thread, which reads only as many
     * events as the subscriber has requested. A subscription never completes: cancel it to end that thread.
     *
     * @param after the position of the last event that the subscribers have; 0 for none
     * @return the publisher, which passes the exceptions of {@link #read} to {@code onError}
     */
    public Flow.Publisher<FeedEvent<E>> publisher(long after) {
        return subscriber -> new FeedSubscription<>(this, after, Objects.requireNonNull(subscriber)).start();
    }

    /**
     * Passes all events after a named consumer's {@linkplain #position position} to a handler, and {@linkplain #commit stores}
     * the position after each batch. Ends only with an exception. Run it in a {@link LeaderTask}, so that one node does the work.
     *
     * <p>A batch is passed again if the process or its leadership ends before the position is stored. A restore sets the stored
     * position back too. So let the receiving system use each event's position as a unique key.
     *
     * @param consumer the consumer's name
     * @param handler processes the events, on the calling thread
     * @throws FeedPositionException if the feed has deleted events that the consumer has not read
     * @throws InterruptedException if the thread is interrupted
     * @throws Exception if the handler throws it
     */
    public void consume(String consumer, Handler<E> handler) throws Exception {
        while (true) {
            // Committing 0 moves nothing. It registers a new consumer, so that the consumer's lag has a metric from the
            // start.
            long position =
                    Long.parseLong(requests.untilAnswered("COMMIT", consumer, 0).asString());
            try {
                while (true) {
                    List<FeedEvent<E>> events = take(position, BATCH_SIZE);
                    long last = events.get(events.size() - 1).position();
                    handler.handle(events);
                    position = Long.parseLong(
                            requests.untilAnswered("COMMIT", consumer, last).asString());
                }
            } catch (FeedPositionException e) {
                if (!e.isUndone()) {
                    throw e;
                }
                // The cluster was restored meanwhile, and the stored position with it.
            }
        }
    }

    /**
     * Returns a named consumer's stored position.
     *
     * @param consumer the consumer's name
     * @return the position; 0 if none is stored
     * @throws InterruptedException if the thread is interrupted
     */
    public long position(String consumer) throws InterruptedException {
        return Long.parseLong(requests.read("POSITION", consumer).asString());
    }

    /**
     * Stores a named consumer's position in the cluster, unless a later position is stored. To go back, {@link #forget} the
     * consumer first.
     *
     * @param consumer from 1 to 200 bytes. A feed has at most 1,000 named consumers
     * @param position the position of the last event that the consumer has processed
     * @throws FeedPositionException if the feed has no event at that position
     * @throws InterruptedException if the thread is interrupted
     */
    public void commit(String consumer, long position) throws InterruptedException {
        requests.write("COMMIT", consumer, position);
    }

    /**
     * Deletes a named consumer's position, if there is one.
     *
     * @param consumer the consumer's name
     * @throws InterruptedException if the thread is interrupted
     */
    public void forget(String consumer) throws InterruptedException {
        requests.write("FORGET", consumer);
    }

    /**
     * Returns the position after which a consumer gets all events that are still retained.
     *
     * @return the position of the last deleted event; 0 if none was deleted
     * @throws InterruptedException if the thread is interrupted
     */
    public long earliest() throws InterruptedException {
        return info("earliest");
    }

    /**
     * Returns the position after which a consumer gets only new events.
     *
     * @return the position of the newest event; 0 if there is none
     * @throws InterruptedException if the thread is interrupted
     */
    public long latest() throws InterruptedException {
        return info("latest");
    }

    private long info(String name) throws InterruptedException {
        List<Result> fields = ((Result.Array) requests.read("INFO")).elements();
        int at = 0;
        while (!fields.get(at).asString().equals(name)) {
            at += 2;
        }
        return Long.parseLong(fields.get(at + 1).asString());
    }

    /**
     * Sets how much heap the events may take on each replica. Beyond that, the oldest events are deleted, read or not.
     * A {@link DiskState} retains 4 MiB unless set, and at most an eighth of the usual maximum.
     *
     * @param bytes from 1 KiB to 1 GiB, and at most a quarter of the heap; 16 MiB unless set. An event takes its length and 64 bytes
     * @throws InterruptedException if the thread is interrupted
     */
    public void retain(long bytes) throws InterruptedException {
        requests.write("RETAIN", bytes);
    }
}
