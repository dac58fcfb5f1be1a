package dev.huck.runtime.group;

import dev.huck.raft.api.Metric;
import dev.huck.runtime.env.ReplicaIdentity;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Measures the sizes of a node's replicas in the background, and only while the node's metrics are read. Thread-safe. */
public final class ReplicaSizes {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The metrics of a state machine that the status page shows as a group's sizes, with their names in a report. */
    private static final Map<String, String> SIZE_METRICS =
            Map.of("huck_keys", "keys", "huck_data_bytes", "data_bytes");

    private final GroupNode node;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();

    /** By the number of the replica. */
    private final Map<Long, DiskUsage> usage = new ConcurrentHashMap<>();

    private final Map<Long, Map<String, Long>> contents = new ConcurrentHashMap<>();
    private volatile long dueAt;

    /** The bytes of a replica's folder, and of the snapshots in it. */
    public record DiskUsage(long totalBytes, long snapshotBytes) {}

    ReplicaSizes(GroupNode node) {
        this.node = node;
        this.dueAt = node.environment().nanoTime();
    }

    /** Returns null until the replica has been measured. */
    public @Nullable DiskUsage diskUsage(ReplicaReport replica) {
        return usage.get(replica.record().number());
    }

    /** Returns the sizes that the replica's state machine has reported, by name; none until it has been measured. */
    Map<String, Long> contents(ReplicaReport replica) {
        return contents.getOrDefault(replica.record().number(), Map.of());
    }

    /** Starts a measurement, unless the last one is recent or has not ended. */
    public void refresh(List<ReplicaReport> replicas) {
        if (node.environment().nanoTime() - dueAt >= 0 && isMeasuring.compareAndSet(false, true)) {
            node.resources().files().execute(() -> {
                measure(replicas);
                dueAt = node.environment().nanoTime() + INTERVAL_NANOS;
                isMeasuring.set(false);
            });
        }
    }

    private void measure(List<ReplicaReport> replicas) {
        usage.keySet()
                .retainAll(replicas.stream().map(each -> each.record().number()).collect(Collectors.toSet()));
        contents.keySet().retainAll(usage.keySet());
        File parent = node.options()
                .directory()
                .resolve(ReplicaIdentity.PARENT_FOLDER)
                .toFile();
        for (ReplicaReport replica : replicas) {
            long number = replica.record().number();
            File folder = new File(parent, replica.folder());
            usage.put(number, new DiskUsage(size(folder), size(new File(folder, "snapshots"))));
            RunningReplica running = replica.running();
            if (running != null) {
                var unused = running.node()
                        .machineMeasurements()
                        .thenAccept(metrics -> contents.put(number, sizesIn(metrics)));
            }
        }
    }

    private static Map<String, Long> sizesIn(List<Metric> metrics) {
        Map<String, Long> sizes = new HashMap<>();
        for (Metric metric : metrics) {
            String name = SIZE_METRICS.get(metric.name());
            if (name != null) {
                sizes.put(name, (long) metric.samples().stream()
                        .mapToDouble(Metric.Sample::value)
                        .sum());
            }
        }
        return sizes;
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long size(File file) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.length();
        }
        long bytes = 0;
        for (File child : children) {
            bytes += size(child);
        }
        return bytes;
    }
}
