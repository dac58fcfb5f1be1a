package dev.huck.json;

import dev.huck.raft.api.WriteContext;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** When a machine next has something to do by itself, and what. */
record Ticks(LongSupplier next, Consumer<WriteContext> tick) {
    static final Ticks NONE = new Ticks(() -> Long.MAX_VALUE, context -> {});
}
