package dev.huck.transport.redcon.client;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes of RESP clients, and the clients that were refused. Thread-safe. */
public final class ClientTrafficCounters {
    final LongAdder inputBytes = new LongAdder();
    final LongAdder outputBytes = new LongAdder();
    private final LongAdder rejected = new LongAdder();

    /** Counts a client that was refused because of the connection limit. */
    public void countRejected() {
        rejected.increment();
    }

    /** Returns the counts under their names in {@code INFO}. */
    public Map<String, Long> byName() {
        return Map.of(
                "total_net_input_bytes", inputBytes.sum(),
                "total_net_output_bytes", outputBytes.sum(),
                "rejected_connections", rejected.sum());
    }
}
