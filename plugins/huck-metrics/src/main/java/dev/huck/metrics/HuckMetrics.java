package dev.huck.metrics;

import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Metric.Sample;
import dev.huck.raft.api.Node;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Publishes a node's metrics in a Micrometer registry, beside the application's own metrics:
 *
 * <pre>{@code
 * HuckMetrics metrics = new HuckMetrics(node);
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>The meters keep no counts of their own: they read the node's counters when the registry is read. In Prometheus the
 * names equal those of the node's own {@code /metrics}; other monitoring systems apply their naming conventions, as in
 * {@code huck.has.leader}. Histograms become timers with a count and a sum, because Micrometer can't import buckets.
 *
 * <p>The {@linkplain Node#machineMeasurements state machine's metrics} are included. The thread that binds or reads the
 * registry waits up to 100 ms for them, and then uses the previous values.
 *
 * <p>The registry keeps the node in memory until {@link #close}.
 */
public final class HuckMetrics implements MeterBinder, AutoCloseable {
    /** How long a reading of the node's metrics is cached, so that one reading serves all meters of one scrape. */
    private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MACHINE_TIMEOUT_MILLIS = 100;

    private final Node node;
    private final Map<MeterRegistry, Map<TimeSeriesKey, Meter>> bound = new HashMap<>();
    private Map<TimeSeriesKey, Sample> latest = Map.of();
    private long readAt;
    private volatile List<Metric> machineMetrics = List.of();

    /** A time series: a metric with one set of label values. */
    private record TimeSeriesKey(String name, Metric.Type type, String help, Map<String, String> labels) {}

    /**
     * Creates a binder for one node's metrics; call {@link #bindTo} to publish them.
     *
     * @param node the node, which may be closed before the registry is
     */
    public HuckMetrics(Node node) {
        this.node = node;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        bound.putIfAbsent(registry, new HashMap<>());
        refresh();
    }

    /** Removes all meters from their registries. */
    @Override
    public synchronized void close() {
        bound.forEach((registry, meters) -> meters.values().forEach(registry::remove));
        bound.clear();
    }

    private synchronized Sample sample(TimeSeriesKey series) {
        if (System.nanoTime() - readAt > CACHE_NANOS) {
            refresh();
        }
        return latest.getOrDefault(series, new Sample(Map.of(), Double.NaN, List.of()));
    }

    /** Reads the node's metrics, and adds and removes meters as cluster members and commands appear and disappear. */
    private void refresh() {
        Map<TimeSeriesKey, Sample> now = new HashMap<>();
        List<Metric> metrics = new ArrayList<>(readMachineMetrics());
        metrics.addAll(node.measurements());
        for (Metric metric : metrics) {
            for (Sample sample : metric.samples()) {
                now.put(new TimeSeriesKey(metric.name(), metric.type(), metric.help(), sample.labels()), sample);
            }
        }
        latest = now;
        readAt = System.nanoTime();
        bound.forEach((registry, meters) -> {
            meters.entrySet().removeIf(each -> !now.containsKey(each.getKey()) && remove(registry, each.getValue()));
            now.keySet().forEach(series -> meters.computeIfAbsent(series, added -> register(registry, added)));
        });
    }

    /** The state machine's thread only writes a field, so it never waits for this object's lock or for a registry. */
    private List<Metric> readMachineMetrics() {
        CountDownLatch done = new CountDownLatch(1);
        node.machineMeasurements().whenComplete((metrics, failure) -> {
            machineMetrics = failure == null ? metrics : List.of();
            done.countDown();
        });
        try {
            var unused = done.await(MACHINE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return machineMetrics;
    }

    private static boolean remove(MeterRegistry registry, Meter meter) {
        registry.remove(meter);
        return true;
    }

    /**
     * Registers a meter without a suffix such as {@code _total}, because the registry appends the suffix that its
     * monitoring system expects.
     */
    private Meter register(MeterRegistry registry, TimeSeriesKey series) {
        List<Tag> tags = series.labels.entrySet().stream()
                .map(label -> Tag.of(label.getKey(), label.getValue()))
                .toList();
        return switch (series.type) {
            case COUNTER ->
                FunctionCounter.builder(
                                name(series, "_total"),
                                this,
                                all -> all.sample(series).value())
                        .description(series.help)
                        .tags(tags)
                        .register(registry);
            case GAUGE ->
                Gauge.builder(name(series, ""), this, all -> all.sample(series).value())
                        .description(series.help)
                        .tags(tags)
                        .strongReference(true)
                        .register(registry);
            case HISTOGRAM ->
                FunctionTimer.builder(
                                name(series, "_seconds"),
                                this,
                                all -> all.sample(series).count(),
                                all -> all.sample(series).value(),
                                TimeUnit.SECONDS)
                        .description(series.help)
                        .tags(tags)
                        .register(registry);
        };
    }

    private static String name(TimeSeriesKey series, String ending) {
        String name = series.name;
        String bare = name.endsWith(ending) ? name.substring(0, name.length() - ending.length()) : name;
        return bare.replace('_', '.');
    }
}
