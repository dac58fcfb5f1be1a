package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.metrics.NodeMetrics;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers node events to the listener on a dedicated thread, which exists only if there is a listener. Thread-safe;
 * never blocks.
 */
final class NodeEventPublisher {
    /** The maximum number of undelivered events, as documented in {@link NodeListener}. */
    static final int MAX_QUEUED_EVENTS = 1_024;

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** The number of events kept in the history, as documented in {@link dev.huck.raft.api.Node#pastEvents}. */
    private static final int MAX_PAST_EVENTS = 200;

    private final NodeMetrics metrics;
    private final LongSupplier wallNanos;
    private final @Nullable NodeListener listener;
    private final @Nullable EventThread thread;
    private final AtomicInteger queued = new AtomicInteger();
    /** The most recent events, oldest first. This deque's lock guards both the deque and the event count. */
    private final Deque<PastEvent> past = new ArrayDeque<>();

    private long count;

    /**
     * @param threadFactory creates the listener's thread, if there is a listener
     * @param wallNanos the time of day
     * @param listener the listener; null for none
     * @param metrics counts dropped events
     */
    NodeEventPublisher(
            Function<String, EventThread> threadFactory,
            LongSupplier wallNanos,
            @Nullable NodeListener listener,
            NodeMetrics metrics) {
        this.wallNanos = wallNanos;
        this.metrics = metrics;
        this.listener = listener;
        this.thread = listener == null ? null : threadFactory.apply("events");
    }

    void publish(NodeEvent event) {
        FlightRecorderEvents.record(event);
        addToHistory(event);
        if (thread == null || listener == null) {
            return;
        }
        if (queued.incrementAndGet() > MAX_QUEUED_EVENTS) {
            queued.decrementAndGet();
            metrics.add("events_dropped", 1);
            return;
        }
        thread.execute(() -> {
            queued.decrementAndGet();
            try {
                listener.happened(event);
            } catch (Throwable e) {
                LOG.error("the node's listener failed on the event {}", event, e);
            }
        });
    }

    private void addToHistory(NodeEvent event) {
        Instant now = Instant.ofEpochSecond(0, wallNanos.getAsLong());
        synchronized (past) {
            past.add(new PastEvent(++count, now, event));
            if (past.size() > MAX_PAST_EVENTS) {
                past.remove();
            }
        }
    }

    /** Returns the most recent events, oldest first. */
    List<PastEvent> past() {
        synchronized (past) {
            return List.copyOf(past);
        }
    }

    /**
     * Notifies the listener that the node has stopped, after all earlier events; no event is delivered afterwards.
     *
     * @param cause the error that stopped the node; null after a normal close
     */
    void end(@Nullable HuckException cause) {
        if (thread == null || listener == null) {
            return;
        }
        thread.execute(() -> {
            try {
                listener.ended(Optional.ofNullable(cause));
            } catch (Throwable e) {
                LOG.error("the node's listener failed when notified of the node's end", e);
            }
            thread.close();
        });
    }
}
