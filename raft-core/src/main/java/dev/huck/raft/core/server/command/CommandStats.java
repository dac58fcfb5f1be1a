package dev.huck.raft.core.server.command;

import dev.huck.raft.core.platform.jvm.LatencyHistogram;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * {@code INFO commandstats}: how often this node's clients have sent each command of the state machine, and how long
 * they have waited for the replies. The numbers come from the metrics, which must never decrease, so a reset only
 * records their current values as a baseline.
 */
final class CommandStats {
    private record CallTotals(long calls, long nanos) {}

    private static final CallTotals NONE = new CallTotals(0, 0);

    private final Map<String, LatencyHistogram> byName;
    private final Map<String, CallTotals> atReset = new HashMap<>();

    CommandStats(Map<String, LatencyHistogram> byName) {
        this.byName = byName;
    }

    synchronized void reset() {
        byName.forEach((name, times) -> atReset.put(name, new CallTotals(times.count(), times.nanos())));
    }

    synchronized void lines(BiConsumer<String, Object> line) {
        new TreeMap<>(byName).forEach((name, times) -> {
            CallTotals before = atReset.getOrDefault(name, NONE);
            long calls = times.count() - before.calls;
            long micros = (times.nanos() - before.nanos) / 1_000;
            if (calls > 0) {
                line.accept(
                        "cmdstat_" + name,
                        String.format(
                                Locale.ROOT,
                                "calls=%d,usec=%d,usec_per_call=%.2f",
                                calls,
                                micros,
                                (double) micros / calls));
            }
        });
    }
}
