package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node refuses the options that its transport does not honour, at the start and later. */
public class SecurityOptionsTest {
    @TempDir
    Path folder;

    /** The sample transport, with the declaration that it honours no option. */
    public static final class Unprotected implements TransportProvider {
        @Override
        public String name() {
            return "unprotected";
        }

        @Override
        public Optional<Set<SecurityOption>> securityOptions() {
            return Optional.of(Set.of());
        }

        @Override
        public Transport open(Options options) throws IOException {
            return new SocketTransport(options);
        }
    }

    private Options.Builder options(String transport) {
        return Options.builder()
                .directory(folder.resolve("data"))
                .address("127.0.0.1:0")
                .transport(transport);
    }

    /** Opens a node that also finds {@link Unprotected}. */
    private Node open(Options.Builder options) throws IOException {
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(TransportProvider.class.getName()), Unprotected.class.getName());
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, before)) {
            Thread.currentThread().setContextClassLoader(loader);
            return Node.open(options.build(), Stock::machine);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static void assertError(String part, Result result) {
        assertTrue(result instanceof Result.Error error && error.message().contains(part), result::toString);
    }

    @Test
    void aNodeRefusesAnIgnoredOptionBeforeItCreatesItsDirectory() {
        HuckException refusal = assertThrows(
                HuckException.StartFailed.class,
                () -> open(options("unprotected").peerSecret("the secret of the nodes")));
        assertEquals(
                "ERR the transport 'unprotected' does not honour --peer-secret; leave that option out, or choose another"
                        + " transport (--transport)",
                refusal.getMessage());
        assertFalse(Files.exists(folder.resolve("data")));
    }

    @Test
    void anIgnoredOptionCannotBeSetLater() throws IOException {
        try (Node node = open(options("unprotected"));
                RespClient client = new RespClient(node.address())) {
            String noUsers = "the transport 'unprotected' does not honour passwords and users";
            assertError(noUsers, client.call("acl", "setuser", "default", ">open"));
            assertError(noUsers, client.call("acl", "load"));
            assertError("Unknown option", client.call("config", "set", "requirepass", "open"));
            assertError("immutable", client.call("config", "set", "maxclients", 5));
            assertError("immutable", client.call("config", "set", "timeout", 5));
        }
    }

    @Test
    void withoutAPeerSecretThePasswordOfDefaultCannotBeSetLater() throws IOException {
        try (Node node = open(options("socket"));
                RespClient client = new RespClient(node.address())) {
            assertError("does not ask peers for a password", client.call("acl", "setuser", "default", ">open"));
            assertError("does not ask peers for a password", client.call("acl", "load"));
        }
    }

    @Test
    void theEngineLogsUsersInAndChecksTheirRights() throws IOException, InterruptedException {
        try (Node node = open(options("socket").password("open").peerSecret("the secret of the nodes"));
                RespClient client = new RespClient(node.address())) {
            node.awaitLeader(Duration.ofSeconds(30));
            assertError("NOAUTH", client.call("add", "chair", 1));
            assertError("WRONGPASS", client.call("auth", "closed"));
            assertError("wrong number of arguments", client.call("auth"));
            assertError("NOAUTH", client.call("add", "chair", 1));
            assertEquals("OK", client.call("AUTH", "open").asString());
            assertEquals(
                    "OK",
                    client.call("acl", "setuser", "clerk", "on", ">pen", "~*", "+add")
                            .asString());
            assertEquals("OK", client.call("auth", "clerk", "pen").asString());
            assertEquals(1, client.call("add", "chair", 1).asLong());
            assertError("NOPERM", client.call("take", "chair", 1));
        }
    }
}
