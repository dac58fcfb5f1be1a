package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.CoordinatorShell;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registers a service, which is a shell script, on three node processes. */
@Tag("long")
class RegistrationOutageIT {
    private static final int TTL_SECONDS = 10;
    private static final String SESSION = "6f1c2a34-5b7d-4e8f-9a0b-1c2d3e4f5a6b";
    private static final String SERVICE = """
            ask() { curl -sf -m 2 --noproxy '*' "$@"; }
            until ask $1/sessions -d ttl=$3 -d id=$2; do sleep 1; done
            until ask $1/keys/services/web -d value=10.0.0.1:80 -d session=$2; do sleep 1; done
            while sleep 1; do ask -X PUT $1/sessions/$2; done
            """;

    @TempDir
    Path folder;

    @Test
    void serviceStaysRegisteredThroughALostQuorumAndIsGoneAfterItIsKilled() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder)
                .launcher("coordinator")
                .grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            NodeProcess survivor = cluster.others(leader).get(0);
            String api = "http://" + survivor.address() + "/api";
            Process service = new ProcessBuilder("sh", "-c", SERVICE, "sh", api, SESSION, "" + TTL_SECONDS)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                Await.until("the service is registered", () -> isRegistered(survivor));
                loseQuorum(cluster.others(survivor));
                cluster.awaitLeader();
                // This key outlives the session, unless the service has renewed the session after the outage.
                survivor.askWithRetry("BLOB", "PUT", "/timer", "", "TTL", TTL_SECONDS + 1);
                Await.until(
                        "the timer has expired", () -> survivor.result("KEY", "GET", "/timer") instanceof Result.Nil);
                assertTrue(isRegistered(survivor));
                assertFalse(events(survivor).contains("event delete"), events(survivor));
            } finally {
                service.destroyForcibly().waitFor();
            }

            long killedAt = System.nanoTime();
            Await.until("the key is gone", () -> survivor.result("KEY", "GET", "/services") instanceof Result.Nil);
            long millis = Duration.ofNanos(System.nanoTime() - killedAt).toMillis();
            System.out.println("the key was gone " + millis + " ms after its owner was killed");
            // The last renewal was up to a second before the kill, and a busy computer may add a little.
            assertEquals(TTL_SECONDS * 1_000, (double) millis, 2_000);
            assertTrue(events(survivor).contains("event delete key /services/web"), events(survivor));
        }
    }

    private static void loseQuorum(List<NodeProcess> majority) throws Exception {
        for (NodeProcess node : majority) {
            node.kill();
        }
        Thread.sleep((TTL_SECONDS + 2) * 1_000L); // The length of the outage.
        for (NodeProcess node : majority) {
            node.start();
        }
    }

    private static boolean isRegistered(NodeProcess node) {
        return CoordinatorShell.text(node.result("KEY", "GET", "/services/web")).contains(SESSION);
    }

    private static String events(NodeProcess node) {
        return CoordinatorShell.text(node.result("CHANGES", 0, "PATH", "/services/web"));
    }
}
