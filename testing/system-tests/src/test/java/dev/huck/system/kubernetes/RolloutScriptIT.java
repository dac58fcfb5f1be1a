package dev.huck.system.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which pod the chart's job stops first, with functions in place of Kubernetes and the nodes. */
@Tag("long")
class RolloutScriptIT {
    /** Only ready pods answer, and the job ends when it first waits. */
    private static final String MOCKS = """
            cd "$(dirname "$0")"
            touch namespace token stopped
            KUBERNETES_SERVICE_HOST=127.0.0.1 KUBERNETES_SERVICE_PORT=1
            sleep() { exit 0; }
            timeout() { false; }
            curl() {
              local url=${*: -1}
              case $url in
                */statefulsets/huck) echo '{"status": {"updateRevision": "new"}}' ;;
                *labelSelector*) jq -Rn '{items: [inputs | split(":") | {
                  metadata: {name: .[0], uid: "1", labels: {"controller-revision-hash": .[1]}},
                  status: {conditions: [{type: "Ready", status: .[2]}]}}]}' pods ;;
                */canstop) url=${url#*//}; grep -q "^${url%%.*}:.*True" pods && echo 200 || echo 000 ;;
                *) printf %s "${url#*/pods/}" >>stopped ;;
              esac
            }
            """;

    @Test
    void userOfPrometheusCanRunOnlyInfo(@TempDir Path folder) throws Exception {
        RequiredPrograms.require("jq");
        RequiredPrograms.require("redis-cli");
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--id", "huck-0").grow(1)) {
            int port = cluster.awaitLeader().port();
            // The arguments before the command name a pod's host and port.
            String realNode =
                    "METRICS_PASSWORD='a b'\ntimeout() { redis-cli -2 -e --json -p " + port + " \"${@:10}\"; }\n";
            update(folder, realNode, "huck-0:new:True huck-1:new:True huck-2:new:True");
            try (RespTestClient client = new RespTestClient(port)) {
                assertEquals("OK", client.call("AUTH", "huck-metrics", "a b"));
                assertTrue(String.valueOf(client.call("INFO")).contains("# Server"));
                assertTrue(String.valueOf(client.call("GET", "key")).contains("NOPERM"));
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all are ready, huck-0:old:True huck-1:old:True huck-2:old:True, huck-2/eviction",
        "one is down, huck-0:old:True huck-1:old:False huck-2:old:True, huck-1",
        "one restarts after a bad change, huck-0:old:True huck-1:old:False huck-2:new:False, ''",
        "a rollback while one is down, huck-0:new:True huck-1:new:False huck-2:old:False, huck-2",
        "all are down, huck-0:old:False huck-1:old:False huck-2:new:False, huck-1",
        "another pod has the label, huck-0:old:True huck-1:new:True huck-2:new:True web:none:False, huck-0/eviction"
    })
    void firstPodToStop(String situation, String pods, String stopped, @TempDir Path folder) throws Exception {
        RequiredPrograms.require("jq");
        ProgramResult result = update(folder, "", pods);
        assertEquals(stopped, Files.readString(folder.resolve("stopped")), situation + ": " + result);
    }

    private static ProgramResult update(Path folder, String moreMocks, String pods) throws Exception {
        String job = Files.readString(Path.of(System.getProperty("huck.home"), "deploy/image/huck-rollout"));
        Path script = Files.writeString(
                folder.resolve("job"),
                MOCKS + moreMocks + job.replace("/var/run/secrets/kubernetes.io/serviceaccount", "."));
        Files.write(folder.resolve("pods"), List.of(pods.split(" ")));
        ProgramResult result = ProgramResult.of(folder, List.of("bash", script.toString(), "update", "huck", "3"));
        assertEquals(0, result.code(), result::toString);
        return result;
    }
}
