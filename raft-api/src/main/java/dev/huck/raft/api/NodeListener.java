package dev.huck.raft.api;

import dev.huck.raft.api.admin.NodeEvent;
import java.util.Optional;

/** Receives a node's events. Set it with {@link Options.Builder#listener}. */
@FunctionalInterface
public interface NodeListener {

    /**
     * Called for each event.
     *
     * <p><b>Threading.</b> One call at a time, on a dedicated thread: a slow listener only delays later events.
     * <b>Ordering.</b> Events from the same part of the node arrive in order. <b>On failure.</b> Exceptions are logged.
     * While 1,024 events are waiting, new ones are dropped and counted ({@code events_dropped} in
     * {@link Node#metrics}).
     *
     * @param event the event
     */
    void happened(NodeEvent event);

    /**
     * Called last, when the node has stopped. This is also how a node reports that it can't join its cluster, as that
     * happens after {@link Node#open(Options, java.util.function.Supplier)} has returned. Not called if {@code open}
     * throws.
     *
     * <p><b>Threading.</b> As for {@link #happened}. Do not call {@link Node#awaitClose} here: it returns only after
     * this method has.
     *
     * @param cause the exception that {@link Node#awaitClose} throws; empty if the node was closed normally
     */
    default void ended(Optional<HuckException> cause) {}
}
