package dev.huck.raft.api;

import java.util.List;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Reads a feed for one subscriber, on a thread of its own, which sends all signals. */
final class FeedSubscription<E> implements Flow.Subscription {
    private final Feed<E> feed;
    private final long after;
    private final Flow.Subscriber<? super FeedEvent<E>> subscriber;

    private long demand;
    private volatile boolean isCancelled;
    private volatile @Nullable Throwable failure;

    /** The thread while it waits for events. It is interrupted only then, and never in the subscriber's code. */
    private @Nullable Thread reader;

    FeedSubscription(Feed<E> feed, long after, Flow.Subscriber<? super FeedEvent<E>> subscriber) {
        this.feed = feed;
        this.after = after;
        this.subscriber = subscriber;
    }

    void start() {
        Thread thread = new Thread(this::run, "huck-feed");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public synchronized void request(long count) {
        if (count <= 0) {
            fail(new IllegalArgumentException("a subscriber must request at least one event, not " + count));
        } else {
            demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
            notifyAll();
        }
    }

    @Override
    public synchronized void cancel() {
        isCancelled = true;
        if (reader != null) {
            reader.interrupt();
        }
    }

    private synchronized void fail(Throwable cause) {
        if (!isCancelled) {
            failure = cause;
            cancel();
        }
    }

    private void run() {
        subscriber.onSubscribe(this);
        long position = after;
        while (!isCancelled) {
            for (FeedEvent<E> event : readRequested(position)) {
                if (!isCancelled) {
                    position = event.position();
                    subscriber.onNext(event);
                }
            }
        }
        Throwable cause = failure;
        if (cause != null) {
            subscriber.onError(cause);
        }
    }

    /** Returns no events if the subscription has ended. */
    private List<FeedEvent<E>> readRequested(long position) {
        List<FeedEvent<E>> events = List.of();
        try {
            events = feed.take(position, awaitDemand());
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(e);
        }
        synchronized (this) {
            demand -= events.size();
            reader = null;
            var unused = Thread.interrupted();
        }
        return events;
    }

    private synchronized int awaitDemand() throws InterruptedException {
        if (isCancelled) {
            throw new InterruptedException();
        }
        reader = Thread.currentThread();
        while (demand == 0) {
            wait();
        }
        return (int) Math.min(demand, Feed.BATCH_SIZE);
    }
}
