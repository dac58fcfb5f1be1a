package dev.huck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts new clusters from a backup or from a surviving node, while clients still hold tokens and change numbers that
 * the old cluster issued later.
 */
class BackupTest {
    @RegisterExtension
    static final TestCluster OLD = TestCluster.of(1, Coordinator::new);

    @TempDir
    Path folder;

    /** The last token and change number that a cluster issued. */
    private record IssuedNumbers(long token, long change) {
        static IssuedNumbers by(Client client) {
            long token = ask(client, "LOCK", "ACQUIRE", "/job", "TTL", 3600).asLong();
            ask(client, "BLOB", "PUT", "/state", "by " + token).orThrow();
            String newest =
                    CoordinatorShell.text(ask(client, "CHANGES", 1L << 60)).replaceAll(".*newest (\\d+).*", "$1");
            return new IssuedNumbers(token, Long.parseLong(newest));
        }
    }

    private static Result ask(Client client, String name, Object... arguments) {
        return client.send(name, arguments).toCompletableFuture().join();
    }

    private Options.Builder options(String directory) {
        return Options.builder().address("127.0.0.1:0").directory(folder.resolve(directory));
    }

    private IssuedNumbers restored(Path backup, String directory, IssuedNumbers before) throws InterruptedException {
        return assertContinuesAfter(before, options(directory).restore(backup).build());
    }

    private static IssuedNumbers assertContinuesAfter(IssuedNumbers before, Options options)
            throws InterruptedException {
        try (Node node = Node.open(options, Coordinator::new);
                Client client = node.client()) {
            assertTrue(node.awaitLeader(Duration.ofSeconds(30)).isPresent());
            assertEquals(
                    "(nil)",
                    CoordinatorShell.text(ask(client, "LOCK", "GET", "/job")),
                    "the lock is free in the restored cluster");
            String changes = CoordinatorShell.text(ask(client, "CHANGES", before.change));
            assertTrue(changes.startsWith("GONE "), changes);
            String ofKey = CoordinatorShell.text(ask(client, "CHANGES", before.change, "PATH", "/state"));
            assertTrue(ofKey.startsWith("GONE "), ofKey);
            String refusal = CoordinatorShell.text(ask(client, "LOCK", "ACQUIRE", "/job"));
            assertTrue(refusal.matches("BUSY .* for 3(600|59\\d) more seconds.*"), refusal);
            ask(client, "HOLD-GRANTS", 0).orThrow();
            IssuedNumbers after = IssuedNumbers.by(client);
            assertTrue(after.token > before.token && after.change > before.change, before + " and then " + after);
            return after;
        }
    }

    @Test
    void restoredClusterNeverReusesTokenOrChangeNumber() throws Exception {
        try (Client client = OLD.node(0).client()) {
            IssuedNumbers first = IssuedNumbers.by(client);
            String id = CoordinatorShell.text(ask(client, "RAFT", "SNAPSHOT", "NOW"))
                    .replaceAll(".*\\bid (\\S+).*", "$1");
            Path backup = Path.of(
                    ask(client, "RAFT", "SNAPSHOT", "FILE", id.replace("]", "")).asString());
            ask(client, "LOCK", "RELEASE", "/job", first.token);
            IssuedNumbers last = IssuedNumbers.by(client);
            restored(backup, "second", restored(backup, "first", last));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("ci")
    void forcedClusterNeverReusesTokenOrChangeNumberAndEndsSessionsOnlyOnce(boolean hasSnapshot) throws Exception {
        Options survivor = options("survivor").build();
        try (Node node = Node.open(survivor, Coordinator::new);
                Client client = node.client()) {
            assertTrue(node.awaitLeader(Duration.ofSeconds(30)).isPresent());
            IssuedNumbers.by(client);
            if (hasSnapshot) {
                node.snapshot().toCompletableFuture().join();
            }
        }
        try (NodeDirectory directory = NodeDirectory.open(survivor.directory())) {
            directory.forceConfiguration().carryOut();
        }
        IssuedNumbers byLostMajority = new IssuedNumbers(1_000, 1_000);
        IssuedNumbers after = assertContinuesAfter(byLostMajority, survivor);

        try (Node node = Node.open(survivor, Coordinator::new);
                Client client = node.client()) {
            assertTrue(node.awaitLeader(Duration.ofSeconds(30)).isPresent());
            String lock = CoordinatorShell.text(ask(client, "LOCK", "GET", "/job"));
            assertTrue(lock.contains("" + after.token), "the lock survives a later restart: " + lock);
        }
    }
}
