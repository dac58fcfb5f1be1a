package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real Prometheus against three nodes, with the configuration files in {@code deploy}. Only the addresses and
 * intervals in those files are changed.
 */
@Tag("long")
class PrometheusIT {
    private static final Path DEPLOY = RepositoryPaths.resolve("deploy");
    private static final Set<String> OUTAGES =
            Set.of("HuckNodeDown", "HuckMemberSilent", "HuckNoLeader", "HuckNotReady");

    @TempDir
    Path folder;

    private final String address = "127.0.0.1:" + Ports.free();
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void everyPanelOfTheDashboardHasDataAndAlertsFireWhenNodesDie() throws Exception {
        Assumptions.assumeTrue(RedisClientMatrixRow.isOnPath("prometheus"), "prometheus is not on the path");
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            Process prometheus = start(cluster.grow(3).nodes());
            try {
                awaitPanels(cluster.nodes().get(0));
                ClusterProcesses.await("all rules evaluated", () -> areRulesHealthy() ? this : null);
                String outages = "ALERTS{alertname=~'" + String.join("|", OUTAGES) + "'}";
                ClusterProcesses.await("no alert", () -> values(outages).isEmpty() ? this : null);

                NodeProcess leader = cluster.awaitLeader();
                List<NodeProcess> others = cluster.others(leader);
                others.get(0).kill();
                awaitAlert("HuckNodeDown", "instance", others.get(0));
                awaitAlert("HuckMemberSilent", "to", others.get(0));
                others.get(1).kill();
                awaitAlert("HuckNoLeader", "instance", leader);
                awaitAlert("HuckNotReady", "instance", leader);
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    private Process start(List<NodeProcess> nodes) throws IOException {
        String config = Files.readString(DEPLOY.resolve("prometheus/prometheus.yml"));
        for (int i = 0; i < nodes.size(); i++) {
            config = config.replace("127.0.0.1:" + (7481 + i), nodes.get(i).address());
        }
        assertEquals(-1, config.indexOf(":748"), config);
        Files.writeString(
                folder.resolve("prometheus.yml"),
                "global: {evaluation_interval: 500ms}\n" + config.replace("interval: 15s", "interval: 1s"));
        Files.writeString(
                folder.resolve("alerts.yml"),
                Files.readString(DEPLOY.resolve("prometheus/alerts.yml")).replaceAll("for: \\d+m", "for: 0s"));
        return new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=tsdb",
                        "--web.listen-address=" + address)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
    }

    /** Waits until each dashboard query, with Grafana's variables filled in, returns a number while a client writes. */
    private void awaitPanels(NodeProcess node) throws Exception {
        List<String> queries = Pattern.compile("\"expr\": (\".*\")")
                .matcher(Files.readString(DEPLOY.resolve("grafana/dashboard.json")))
                .results()
                .map(match -> JsonParser.parseString(match.group(1)).getAsString())
                .filter(query -> !query.contains("huck_table_store_")) // The clone has no tables.
                .map(query -> query.replace("$job", "huck").replace("$__rate_interval", "1m"))
                .toList();
        assertTrue(queries.size() > 10);
        for (String query : queries) {
            ClusterProcesses.await("data of " + query, () -> {
                node.ask("INCR", "counter");
                return values(query).stream().anyMatch(Double::isFinite) ? this : null;
            });
        }
    }

    private boolean areRulesHealthy() throws Exception {
        JsonObject group = get("rules").getAsJsonArray("groups").get(0).getAsJsonObject();
        return group.getAsJsonArray("rules").asList().stream()
                .allMatch(rule ->
                        rule.getAsJsonObject().get("health").getAsString().equals("ok"));
    }

    private void awaitAlert(String name, String label, NodeProcess node) throws Exception {
        String query = "ALERTS{alertstate='firing',alertname='" + name + "'," + label + "='" + node.address() + "'}";
        ClusterProcesses.await(query, () -> values(query).isEmpty() ? null : this);
    }

    /** Returns the values of a Prometheus query; empty while Prometheus is starting. */
    private List<Double> values(String query) throws InterruptedException {
        try {
            return get("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                    .getAsJsonArray("result")
                    .asList()
                    .stream()
                    .map(series ->
                            series.getAsJsonObject().getAsJsonArray("value").get(1))
                    .map(JsonElement::getAsString)
                    .map(text -> Double.valueOf(text.replace("Inf", "Infinity")))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private JsonObject get(String what) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + what))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 503) {
            throw new IOException("Prometheus is not ready");
        }
        assertEquals(200, response.statusCode(), response.body());
        return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("data");
    }
}
