package dev.huck.json;

import dev.huck.raft.api.WriteContext;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The functions behind a state machine's ticks: one returns when the next tick is due, the other executes the tick. */
record TickSchedule(LongSupplier next, Consumer<WriteContext> tick) {
    static final TickSchedule NONE = new TickSchedule(() -> Long.MAX_VALUE, context -> {});
}
