package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real applications against three nodes while the leader is killed. Each application connects only to followers.
 */
@Tag("long")
class ApplicationFailoverIT {
    private static final String PYTHON = "/usr/bin/python3";
    private static final int STEPS = 20;

    @TempDir
    Path folder;

    private final Map<String, RedisBackedApplication> running = new LinkedHashMap<>();

    @Test
    @Timeout(240)
    void applicationsLoseNothingWhenTheLeaderIsKilled() throws Throwable {
        killLeaderWhileRunning("--forward", this::start);
    }

    @Test
    @Timeout(240)
    void applicationsThatExpectASingleRedisLoseNothingOnStandaloneNodes() throws Throwable {
        killLeaderWhileRunning("--standalone", this::startOnStandaloneNodes);
    }

    private void killLeaderWhileRunning(String mode, ThrowingConsumer<List<NodeProcess>> starter) throws Throwable {
        // The timeouts are long so that no application sees an error from a spurious election on a busy host, or from
        // an election that takes several rounds.
        String options = mode
                + " --election-timeout-min 2s --election-timeout-max 4s --leader-patience 20s --request-timeout 20s";
        try (ClusterProcesses cluster = new ClusterProcesses(folder, options.split(" ")).grow(3)) {
            NodeProcess first = cluster.awaitLeader();
            try {
                starter.accept(cluster.others(first));
                awaitProgress();
                // On a busy host an election may have moved the leadership, so it is transferred back.
                for (NodeProcess leader = cluster.awaitLeader(); leader != first; leader = cluster.awaitLeader()) {
                    leader.ask("RAFT", "TRANSFER", first.address());
                }
                first.kill();
                NodeProcess next = cluster.awaitLeader();
                awaitProgress();
                assertAll(running.entrySet().stream()
                        .map(each -> () -> System.out.println(
                                each.getKey() + ": " + each.getValue().finish(next))));
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + " " + running, e);
            } finally {
                running.values().forEach(RedisBackedApplication::close);
            }
        }
    }

    private void start(List<NodeProcess> nodes) throws Exception {
        if (RequiredPrograms.exists("node") && Files.isDirectory(Path.of("src/test/node/node_modules/bullmq"))) {
            running.put(
                    "BullMQ",
                    new JobQueueApplication(
                            "node", "src/test/node/jobs.mjs", nodes.get(0).address()));
        } else {
            skip("BullMQ", "run npm ci in testing/client-matrix/src/test/node");
        }
        if (hasCelery()) {
            running.put(
                    "Celery",
                    new JobQueueApplication(
                            PYTHON, "src/test/python/jobs.py", nodes.get(1).address()));
        } else {
            skip("Celery", "install python3-celery and python3-redis");
        }
        running.put("Redisson's lock", new RedissonLockApplication(nodes));
        running.put("Spring Session's commands", new SpringSessionApplication(nodes.get(0)));
        if (RequiredPrograms.exists("redis-benchmark")) {
            running.put("redis-benchmark", new RedisBenchmarkApplication(nodes.get(1)));
        } else {
            skip("redis-benchmark", "install redis-tools");
        }
    }

    private void startOnStandaloneNodes(List<NodeProcess> nodes) throws IOException {
        boolean isInstalled =
                RequiredPrograms.exists("node") && Files.isDirectory(Path.of("src/test/node/node_modules/socket.io"));
        for (String name : List.of("glide", "cache", "socketio", "workers")) {
            if (isInstalled) {
                running.put(
                        name,
                        new JobQueueApplication(
                                "node",
                                "src/test/node/standalone.mjs",
                                name,
                                nodes.get(0).address(),
                                nodes.get(1).address()));
            } else {
                skip(name, "run npm ci in testing/client-matrix/src/test/node");
            }
        }
        running.put("Redisson's caches", new RedissonMapCacheApplication(nodes));
    }

    private static boolean hasCelery() throws IOException, InterruptedException {
        return Files.isExecutable(Path.of(PYTHON))
                && new ProcessBuilder(PYTHON, "-c", "import celery, redis")
                                .start()
                                .waitFor()
                        == 0;
    }

    private static void skip(String name, String remedy) {
        System.out.println("SKIPPED ApplicationFailoverIT, " + name + ": it is not installed; " + remedy);
    }

    /** Waits until each application has made further progress. */
    private void awaitProgress() throws Exception {
        Map<String, Long> before = new HashMap<>();
        running.forEach((name, application) -> before.put(name, application.progress()));
        for (Map.Entry<String, RedisBackedApplication> each : running.entrySet()) {
            long goal = Math.min(before.get(each.getKey()) + STEPS, RepeatingTask.ENDED);
            ClusterProcesses.await(each.getKey(), () -> each.getValue().progress() >= goal ? true : null);
        }
    }
}
