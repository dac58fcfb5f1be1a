package dev.huck.service.http.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Health;
import dev.huck.service.http.HttpTestNode;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class BlockedNodeHealthTest {
    @Test
    void nodeWithABlockedListenerIsNeitherAliveNorReady(@TempDir Path folder) throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (HttpTestNode served = new HttpTestNode(folder, options -> options)) {
            served.node.listen("news", message -> released.join());
            served.node.client().send("PUBLISH", "news", "text");
            try {
                served.await("a failed check", status -> served.node.health().hasFailed(Health.THREADS));
                for (String path : new String[] {"/livez", "/readyz", "/readyz?noleader"}) {
                    String answer = served.get(path);
                    assertTrue(
                            answer.startsWith("HTTP/1.1 503 ") && answer.contains("[-] threads: a listener"), answer);
                }
            } finally {
                released.complete(true);
            }
            served.await("readiness", status -> served.node.health().isReady());
            assertTrue(served.get("/livez").startsWith("HTTP/1.1 200 "));
        }
    }
}
