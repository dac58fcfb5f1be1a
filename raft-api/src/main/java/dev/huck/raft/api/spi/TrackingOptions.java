package dev.huck.raft.api.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says which changes of keys a caching client is notified of, and how. See {@link Session#track}.
 *
 * @param prefixes the client is notified of all keys that start with one of these prefixes, which must not overlap;
 *     empty to notify the client once of each key that it has read
 * @param noLoop whether the client's own changes are left out
 * @param writer sends the notifications
 */
public record TrackingOptions(List<byte[]> prefixes, boolean noLoop, InvalidationWriter writer) {
    /** Sends invalidation messages in the transport's protocol. */
    @FunctionalInterface
    public interface InvalidationWriter {
        /**
         * Sends one message. Called on the engine's thread, between two replies; must not block.
         *
         * @param sink the sink of the caching client's connection, which the engine flushes
         * @param keys the keys that the client must drop from its cache; null for all keys
         */
        void write(ReplySink sink, @Nullable List<byte[]> keys);
    }
}
