package dev.huck.runtime.memory;

import java.lang.management.GarbageCollectorMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Warns once if the garbage collector's pauses reach half of the minimum election timeout. It compares each collector's
 * mean pause between two checks, because the duration of a single pause needs the module {@code jdk.management}. Used
 * by one thread.
 */
public final class GcPauseMonitor {
    private final Supplier<List<GarbageCollectorMXBean>> collectors;
    private final long electionTimeoutMillis;
    private final Consumer<String> log;
    private final Map<String, CollectionTotals> lastTotals = new HashMap<>();
    private boolean hasWarned;

    private record CollectionTotals(long count, long millis) {}

    public GcPauseMonitor(
            Supplier<List<GarbageCollectorMXBean>> collectors, Duration electionTimeout, Consumer<String> log) {
        this.collectors = collectors;
        this.electionTimeoutMillis = electionTimeout.toMillis();
        this.log = log;
    }

    /** Checks the pauses since the last call. Pauses before the first call belong to the start, and do not count. */
    public void check() {
        for (GarbageCollectorMXBean collector : collectors.get()) {
            String name = collector.getName();
            // ZGC and Shenandoah report their concurrent work as "Cycles". "G1 Concurrent GC" reports pauses.
            if (hasWarned || name.endsWith("Cycles")) {
                continue;
            }
            CollectionTotals now = new CollectionTotals(collector.getCollectionCount(), collector.getCollectionTime());
            CollectionTotals before = lastTotals.put(name, now);
            if (before != null && now.count > before.count) {
                long pauseMillis = (now.millis - before.millis) / (now.count - before.count);
                if (2 * pauseMillis >= electionTimeoutMillis) {
                    hasWarned = true;
                    log.accept("the garbage collector (" + name + ") paused this JVM for " + pauseMillis
                            + " ms, and a pause near the election timeout of " + electionTimeoutMillis
                            + " ms causes an election: " + advice(name) + ", or raise --election-timeout-min and"
                            + " --election-timeout-max. This warning is not repeated");
                }
            }
        }
    }

    private String advice(String collector) {
        if (collector.equals("G1 Old Generation")) {
            return "start the JVM with a larger -Xmx";
        }
        if (collector.startsWith("G1 ")) {
            return "start the JVM with -XX:MaxGCPauseMillis=" + Math.max(1, electionTimeoutMillis / 10);
        }
        if (collector.endsWith("Pauses")) {
            return "start the JVM with a larger -Xmx";
        }
        return "start the JVM with -XX:+UseG1GC";
    }
}
