package dev.huck.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Metric.Bucket;
import dev.huck.raft.api.Metric.Sample;
import dev.huck.raft.api.Node;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HuckMetricsTest {
    private volatile List<Metric> metrics = List.of(
            metric("huck_has_leader", Metric.Type.GAUGE, sample(Map.of(), 1)),
            metric("huck_elections_total", Metric.Type.COUNTER, sample(Map.of(), 3)),
            metric("huck_disk_free_bytes", Metric.Type.GAUGE, sample(Map.of(), 5e9)),
            metric("huck_peer_up", Metric.Type.GAUGE, sample(Map.of("to", "a:1"), 1), sample(Map.of("to", "b:1"), 0)),
            metric(
                    "huck_log_sync_duration_seconds",
                    Metric.Type.HISTOGRAM,
                    new Sample(Map.of(), 0.5, List.of(new Bucket(0.1, 3), new Bucket(Double.POSITIVE_INFINITY, 4)))));

    private CompletableFuture<List<Metric>> machineMetrics = CompletableFuture.completedFuture(List.of());

    private final Node node = (Node) Proxy.newProxyInstance(
            Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("machineMeasurements")) {
                    return machineMetrics;
                }
                assertEquals("measurements", method.getName());
                return metrics;
            });

    private static Metric metric(String name, Metric.Type type, Sample... samples) {
        return new Metric(name, type, "Help.", List.of(samples));
    }

    private static Sample sample(Map<String, String> labels, double value) {
        return new Sample(labels, value, List.of());
    }

    @Test
    void everyMetricBecomesAMeterWithAMicrometerStyleName() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new HuckMetrics(node).bindTo(registry);
        assertEquals(1, registry.get("huck.has.leader").gauge().value());
        assertEquals(3, registry.get("huck.elections").functionCounter().count());
        assertEquals(0, registry.get("huck.peer.up").tag("to", "b:1").gauge().value());
        assertEquals(4, registry.get("huck.log.sync.duration").functionTimer().count());
        assertEquals(
                500, registry.get("huck.log.sync.duration").functionTimer().totalTime(TimeUnit.MILLISECONDS), 1e-6);
    }

    @Test
    void busyStateMachineKeepsItsPreviousMetrics() {
        machineMetrics = CompletableFuture.completedFuture(
                List.of(metric("bank_accounts", Metric.Type.GAUGE, sample(Map.of(), 2))));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        HuckMetrics binder = new HuckMetrics(node);
        binder.bindTo(registry);
        machineMetrics = new CompletableFuture<>();
        binder.bindTo(registry);
        assertEquals(2, registry.get("bank.accounts").gauge().value());
    }

    /** Equal names let one dashboard work with both sources. */
    @Test
    void prometheusRegistryUsesTheSameNamesAsTheNodesMetricsEndpoint() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new HuckMetrics(node).bindTo(registry);
        String text = registry.scrape();
        assertEquals(
                new TreeSet<>(List.of(
                        "huck_has_leader",
                        "huck_elections_total",
                        "huck_disk_free_bytes",
                        "huck_peer_up",
                        "huck_log_sync_duration_seconds_count",
                        "huck_log_sync_duration_seconds_sum")),
                text.lines()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split("[ {]")[0])
                        .collect(Collectors.toCollection(TreeSet::new)));
        assertTrue(text.contains("\nhuck_peer_up{to=\"b:1\"} 0.0\n"), text);
    }

    /** The set of series changes at run time: a leader has metrics per peer, and a follower has none. */
    @Test
    void metersAreAddedAndRemovedWithTheirSamples() throws InterruptedException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HuckMetrics bound = new HuckMetrics(node)) {
            bound.bindTo(registry);
            metrics = List.of(
                    metric("huck_has_leader", Metric.Type.GAUGE, sample(Map.of(), 0)),
                    metric("huck_peer_up", Metric.Type.GAUGE, sample(Map.of("to", "c:1"), 1)));
            while (registry.get("huck.has.leader").gauge().value() != 0) {
                Thread.sleep(10);
            }
            assertEquals(1, registry.get("huck.peer.up").gauge().value());
            assertEquals(2, registry.getMeters().size());
        }
        assertEquals(List.of(), registry.getMeters());
    }
}
