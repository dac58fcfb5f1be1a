package dev.huck.service.http.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Metric;
import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Prometheus and Grafana files in {@code deploy}. */
@Tag("ci")
class MonitoringConfigTest {
    private static final Path OPS = Path.of(System.getProperty("huck.home"), "deploy");

    /** An alert rule for a metric that does not exist would silently never fire. */
    @ParameterizedTest
    @ValueSource(strings = {"prometheus/alerts.yml", "prometheus/alerts-test.yml", "grafana/dashboard.json"})
    void alertsAndDashboardUseOnlyExistingMetrics(String file, @TempDir Path folder) throws Exception {
        Set<String> known;
        try (HttpTestNode served = new HttpTestNode(folder, options -> options)) {
            createGroup(served);
            known = served.node.measurements().stream().map(Metric::name).collect(Collectors.toSet());
        }
        Set<String> used = new TreeSet<>();
        Matcher names = Pattern.compile("huck_[a-z_]+").matcher(Files.readString(OPS.resolve(file)));
        while (names.find()) {
            used.add(names.group().replaceFirst("_bucket$", ""));
        }
        assertTrue(used.size() > 3);
        used.removeAll(known);
        used.remove("huck_standby_lag_seconds"); // The clone adds it, which FollowedClusterIT checks.
        used.remove("huck_standby_loading"); // The same, with StandbyCopyTest.
        used.removeIf(name -> name.startsWith("huck_table_store_")); // TableStoreMetricsIT checks these.
        assertEquals(Set.of(), used);
    }

    @Test
    void promtoolAcceptsTheMetrics(@TempDir Path folder) throws Exception {
        try (HttpTestNode served = new HttpTestNode(folder, options -> options)) {
            served.node.client().send("add").toCompletableFuture().join();
            createGroup(served);
            Path metrics = folder.resolve("metrics");
            Files.writeString(metrics, PrometheusFormatter.of(served.node.measurements()));
            assertEquals("", promtool(metrics, "check", "metrics"));
        }
    }

    @Test
    void alertRulesPassTheirPromtoolTests() throws Exception {
        assertTrue(promtool(OPS.resolve("prometheus/alerts.yml"), "check", "config", "prometheus.yml")
                .contains("SUCCESS"));
        assertTrue(promtool(OPS.resolve("prometheus/alerts.yml"), "test", "rules", "alerts-test.yml")
                .contains("SUCCESS"));
    }

    private static void createGroup(HttpTestNode served) {
        served.node
                .groups()
                .create("second", "default", 1)
                .toCompletableFuture()
                .join();
    }

    /**
     * Runs promtool, which must succeed.
     *
     * @param input the file that is promtool's standard input; promtool runs in that file's folder
     * @return promtool's output
     */
    private static String promtool(Path input, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(input.getParent().toFile())
                    .redirectInput(input.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            System.out.println("SKIPPED MonitoringConfigTest: promtool is not on the path");
            Assumptions.abort("no promtool");
            throw e;
        }
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(process.waitFor(1, TimeUnit.MINUTES));
        assertEquals(0, process.exitValue(), printed);
        return printed;
    }
}
