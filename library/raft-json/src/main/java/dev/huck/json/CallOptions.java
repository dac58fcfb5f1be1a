package dev.huck.json;

import dev.huck.raft.api.ReadOptions;
import org.jspecify.annotations.Nullable;

/**
 * What a {@linkplain Calls view} adds to the calls of its proxy.
 *
 * @param reads the options of reads; null for the client's defaults
 * @param key the idempotency key of writes
 */
record CallOptions(
        @Nullable ReadOptions reads,
        @Nullable String key,
        @Nullable CallObserver observer) {
    static final CallOptions NONE = new CallOptions(null, null, null);
}
