package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.solo.SoloNode;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks on a real node, with clients that connect and disconnect. */
@Timeout(60)
class LockNodeTest {
    @TempDir
    Path folder;

    private static CompletableFuture<Result> acquire(Client client) {
        return client.send("LOCK", "ACQUIRE", "/job").toCompletableFuture();
    }

    @Test
    void clientThatDisconnectsWhileBlockedIsSkipped() throws Exception {
        try (SoloNode node = new SoloNode(folder, Coordinator::new);
                Client owner = node.client();
                Client next = node.client()) {
            assertEquals("1", CoordinatorShell.text(acquire(owner).join()));
            Client gone = node.client();
            acquire(gone);
            while (!CoordinatorShell.text(owner.send("LOCK", "GET", "/job")
                            .toCompletableFuture()
                            .join())
                    .contains("waiters [[")) {
                Thread.sleep(5);
            }
            gone.close();
            CompletableFuture<Result> waits = acquire(next);
            assertFalse(waits.isDone());
            assertEquals(
                    "1",
                    CoordinatorShell.text(owner.send("LOCK", "RELEASE", "/job", 1)
                            .toCompletableFuture()
                            .join()));
            assertEquals("3", CoordinatorShell.text(waits.join()), "2 was for the client that has left");
            String shown = CoordinatorShell.text(
                    next.send("LOCK", "GET", "/job").toCompletableFuture().join());
            assertTrue(shown.contains("token 3"), shown);
        }
    }
}
