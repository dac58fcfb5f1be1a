package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.harness.Await;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TreeMemoryCommandsTest {
    @RegisterExtension
    final TestCluster node = TestCluster.of(1, Coordinator::new);

    @BeforeEach
    void awaitVersion() throws Exception {
        Await.until("the newest version", () -> ask("QUOTA", "SET", 0).equals("OK"));
    }

    private String ask(String name, Object... arguments) {
        return CoordinatorShell.text(node.send(name, arguments));
    }

    private String put(String path, int bytes) {
        return ask("BLOB", "PUT", path, "x".repeat(bytes));
    }

    @Test
    void quotaRefusesOnlyWritesThatGrowBeyondIt() {
        put("/a", 20_000);
        assertEquals("OK", ask("QUOTA", "SET", 10_000));

        assertTrue(put("/b", 1).startsWith("TOOLARGE "));
        assertTrue(put("/a", 15_000).startsWith("["));
        node.send("DELETE", "/a").orThrow();
        assertEquals("[quota 10000 used 0]", ask("QUOTA", "GET"));
        assertTrue(put("/b", 1).startsWith("["));
        assertTrue(ask("QUOTA", "SET", -1).startsWith("ERR "));
    }

    @Test
    void trimmedHistoryKeepsTheKeysAndSaysWhatIsGone() {
        put("/a", 1);
        put("/a", 2);

        assertEquals("2", ask("TRIM-HISTORY"));
        assertTrue(ask("CHANGES", 0).startsWith("GONE "));
        assertTrue(ask("KEY", "GET", "/a").contains("xx"));
    }
}
