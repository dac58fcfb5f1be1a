package dev.huck.service.http.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Result;
import dev.huck.service.http.HttpTestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics, health checks and INFO of a node with several groups. */
@Tag("long")
class GroupMonitoringTest {
    @TempDir
    Path folder;

    private HttpTestNode open(Supplier<Machine> kind) throws Exception {
        return new HttpTestNode(folder, options -> options.backend("segment").kind("counter", kind));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private static void create(HttpTestNode served) {
        served.node
                .groups()
                .create("orders", "counter", 1)
                .toCompletableFuture()
                .join();
        until(() -> !served.node.health().hasFailed(Health.GROUPS));
    }

    private static String ask(HttpTestNode served, String group, String name, Object... arguments) {
        try (Client client = served.node.groups().client(group)) {
            Result reply = client.send(name, arguments).toCompletableFuture().join();
            return reply instanceof Result.Error error ? error.message() : reply.asString();
        }
    }

    private static void assertContains(String expected, String actual) {
        assertTrue(actual.contains(expected), () -> "no '" + expected + "' in:\n" + actual);
    }

    @Test
    void groupsAreShownOnlyWhileThereAreAny() throws Exception {
        try (HttpTestNode served = open(HttpTestNode::counter)) {
            List<String> before =
                    served.node.measurements().stream().map(Metric::name).toList();
            assertNothingAboutGroups(served);
            create(served);

            until(() -> served.get("/metrics").contains("\nhuck_group_disk_used_bytes{group=\"orders\"} "));
            String metrics = served.get("/metrics");
            assertContains("\nhuck_group_is_leader{group=\"orders\"} 1\n", metrics);
            assertContains("\nhuck_group_leaders 1\n", metrics);
            assertContains("\nhuck_is_leader 1\n", metrics);
            assertContains(
                    "# Groups\r\ngroups:1\r\ngroups_replicas:1\r\ngroups_leaders:1\r\n",
                    ask(served, "default", "info"));
            String inside = ask(served, "orders", "info");
            assertContains("# Groups\r\ngroup_name:orders\r\ngroup_kind:counter\r\n", inside);
            assertFalse(inside.contains("uptime_in_seconds"), inside);
            until(() -> served.get("/page/cluster").contains("\"group.orders.disk_bytes\":"));

            List<Metric> all = served.node.measurements();
            String manual = Files.readString(Path.of(System.getProperty("huck.home"), "docs/operations/metrics.md"));
            for (Metric metric : all.subList(before.size(), all.size())) {
                assertContains("`" + metric.name() + "`", manual);
            }

            served.node.groups().drop("orders").toCompletableFuture().join();
            assertNothingAboutGroups(served);
        }
    }

    @Test
    void singleNodeIsAvailableAndMustNotStop() throws Exception {
        try (HttpTestNode served = open(HttpTestNode::counter)) {
            until(() -> served.get("/clusterz").contains(" 200 "));
            assertContains("\nhuck_group_unavailable{group=\"default\"} 0\n", served.get("/metrics"));
            assertContains(" 503 ", served.get("/canstop"));
            assertContains(": default (has one voter", served.get("/canstop"));
            assertContains("no member has the id or address 'other'", served.get("/canstop?nodes=other"));
            assertContains("the only parameter is 'nodes'", served.get("/canstop?node=other"));
            assertContains("no member is in the zone 'east'", served.get("/canstop?zone=east"));
            assertContains("the only parameter", served.get("/canstop?zone=east&nodes=other"));
            assertContains("\nhuck_can_stop 0\n", served.get("/metrics"));
            String own = served.get("/canstop").replaceAll("(?s).*without (\\S+): .*", "$1");
            assertContains("address 'other'", served.get("/canstop?nodes=" + own + "&nodes=other"));
        }
    }

    @Test
    void singleNodeReportsFailingBackupsUntilTheFolderIsBack(@TempDir Path volume) throws Exception {
        Path backups = Files.createDirectory(volume.resolve("backups"));
        try (HttpTestNode served =
                new HttpTestNode(folder, options -> options.backend("segment").backupDirectory(backups))) {
            until(() -> served.node.metrics().getOrDefault("backup_age_seconds", -1L) >= 0);
            assertContains("\nhuck_problems{kind=\"backups\"} 0\n", served.get("/metrics"));
            Files.move(backups, volume.resolve("away"));
            Files.createFile(backups);
            until(() -> {
                try (Client client = served.node.client()) {
                    client.send("add").toCompletableFuture().join().orThrow();
                }
                return served.get("/metrics").contains("\nhuck_problems{kind=\"backups\"} 1\n");
            });
            assertContains("[-] The backups of node ", served.get("/clusterz"));
            until(() -> served.get("/page/cluster").contains("\"problems\":[{\"kind\":\"backups\",\"node\":"));

            Files.delete(backups);
            Files.move(volume.resolve("away"), backups);
            until(() -> served.get("/metrics").contains("\nhuck_problems{kind=\"backups\"} 0\n"));
        }
    }

    @Test
    void commandsOfAllGroupsCountOnceAndOutliveTheirGroup() throws Exception {
        try (HttpTestNode served = open(HttpTestNode::counter)) {
            create(served);
            long before = commandsTotal(served);
            try (Client client = served.node.groups().client("orders")) {
                for (int i = 0; i < 100; i++) {
                    client.send("nonsense").toCompletableFuture().join();
                    assertFalse(client.send("add").toCompletableFuture().join().isError());
                }
            }
            long counted = commandsTotal(served) - before;
            assertTrue(counted >= 199 && counted < 220, "200 commands and those of the node itself: " + counted);
            Callable<Boolean> hasLatencies = () ->
                    served.get("/metrics").contains("\nhuck_command_duration_seconds_count{command=\"add\"} 100\n");
            until(hasLatencies);
            for (String histogram : List.of("huck_log_sync_duration_seconds", "huck_commit_duration_seconds")) {
                String count = served.get("/metrics").replaceAll("(?s).*\n" + histogram + "_count (\\d+).*", "$1");
                assertTrue(Long.parseLong(count) >= 100, histogram + " has " + count);
            }

            served.node.groups().drop("orders").toCompletableFuture().join();
            until(() -> Objects.requireNonNull(folder.resolve("groups").toFile().list()).length == 0);
            assertTrue(hasLatencies.call());
        }
    }

    private static long commandsTotal(HttpTestNode served) {
        return served.node.measurements().stream()
                .filter(metric -> metric.name().equals("huck_commands_total"))
                .flatMap(metric -> metric.samples().stream())
                .mapToLong(sample -> (long) sample.value())
                .sum();
    }

    private static void assertNothingAboutGroups(HttpTestNode served) throws Exception {
        for (String text : List.of(
                served.get("/metrics")
                        .replaceAll("# HELP .*|.*huck_group_(unavailable|under_replicated|not_spread).*", ""),
                served.get("/readyz"),
                served.get("/page/cluster").replaceAll("groups\":..\"name\":\"default\"|group_events\":\\[]", ""),
                ask(served, "default", "info"))) {
            assertFalse(text.contains("group"), text);
        }
    }

    @Test
    void restartedNodeIsNotReadyUntilItsReplicaRuns() throws Exception {
        try (HttpTestNode served = open(HttpTestNode::counter)) {
            create(served);
        }
        CountDownLatch mayStart = new CountDownLatch(1);
        try (HttpTestNode served = open(() -> {
            until(() -> mayStart.getCount() == 0);
            return HttpTestNode.counter();
        })) {
            try {
                until(() -> ask(served, "default", "raft", "ready")
                        .equals("NOTREADY replicas: not caught up since the start: orders"));
                assertContains(" 503 ", served.get("/readyz?noleader"));
            } finally {
                mayStart.countDown();
            }
            until(() -> served.get("/readyz?groups").contains(" 200 "));
        }
    }

    @Test
    void replicaThatCannotStartFailsOnlyTheStrictCheck() throws Exception {
        try (HttpTestNode served = open(HttpTestNode::counter)) {
            create(served);
        }
        try (HttpTestNode served = new HttpTestNode(folder, options -> options.backend("segment"))) {
            until(() -> served.node.health().isReady());
            String finding = "groups: orders (can't start: ERR this program has no state machine of the kind 'counter'";
            assertContains(" 200 ", served.get("/readyz"));
            assertContains("[-] " + finding, served.get("/readyz"));
            assertContains(" 503 ", served.get("/readyz?groups"));
            assertContains(" 200 ", served.get("/livez"));
            assertEquals("OK", ask(served, "default", "raft", "ready"));
            assertContains("NOTREADY " + finding, ask(served, "default", "raft", "ready", "groups", "noleader"));
            assertContains("\nhuck_group_has_leader{group=\"orders\"} 0\n", served.get("/metrics"));

            until(() -> served.get("/clusterz").contains(" 503 "));
            assertContains("[-] unavailable: orders\n", served.get("/clusterz"));
            assertContains("\nhuck_group_unavailable{group=\"orders\"} 1\n", served.get("/metrics"));
            assertContains(" 200 ", served.get("/readyz"));
        }
    }
}
