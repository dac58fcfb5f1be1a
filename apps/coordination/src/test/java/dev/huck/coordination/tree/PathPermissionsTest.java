package dev.huck.coordination.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.coordination.feature.CommandVersions;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a user whose ACL rules allow only the paths under /app. */
class PathPermissionsTest {
    private static final String OWN_SESSION = "00000000-0000-0000-0000-000000000001";
    private static final String OTHER_SESSION = "00000000-0000-0000-0000-000000000002";
    private static final String SESSION_WITH_OTHER_KEY = "00000000-0000-0000-0000-000000000003";

    private static final String SESSION_WITH_OWN_PATHS = "00000000-0000-0000-0000-000000000005";

    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    @BeforeAll
    static void addUser() throws Exception {
        Await.until(
                "the newest commands",
                () -> NODE.node(0).status().configuration().machine() == CommandVersions.SUPPORTED.newest());
        assertEquals(
                "OK",
                CoordinatorShell.text(
                        NODE.send("ACL", "SETUSER", "app", "on", ">secret", "~/app", "~/app/*", "+@all")));
        NODE.send("KEY", "PUT", "/app/colour", "red");
        NODE.send("KEY", "PUT", "/other", "1");
        try (RespTestClient app = connect("app")) {
            app.result("SESSION", "OPEN", "TTL", 3600, "ID", OWN_SESSION).orThrow();
        }
        NODE.send("SESSION", "OPEN", "TTL", 3600, "ID", SESSION_WITH_OWN_PATHS).orThrow();
        NODE.send("KEY", "PUT", "/app/theirs", "1", "SESSION", SESSION_WITH_OWN_PATHS)
                .orThrow();
        for (String session : List.of(OWN_SESSION, OTHER_SESSION)) {
            NODE.send("SESSION", "OPEN", "TTL", 3600, "ID", session).orThrow();
            NODE.send("LOCK", "ACQUIRE", "/app/shared", "SHARED", "SESSION", session)
                    .orThrow();
        }
        NODE.send("KEY", "PUT", "/app/own", "1", "SESSION", OWN_SESSION).orThrow();
        NODE.send("SESSION", "OPEN", "TTL", 3600, "ID", SESSION_WITH_OTHER_KEY).orThrow();
        NODE.send("KEY", "PUT", "/other/own", "1", "SESSION", SESSION_WITH_OTHER_KEY)
                .orThrow();
        NODE.send("ELECTION", "CAMPAIGN", "/other/leader", "me", "SESSION", OTHER_SESSION)
                .orThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "LS, NOPERM",
        "LS COUNT 5, NOPERM",
        "LS /app, [/app/colour",
        "CHANGES 0, NOPERM",
        "CHANGES 0 PATH / SUBTREE, NOPERM",
        "CHANGES 0 PATH /app SUBTREE, [oldest",
        "FOLLOW / SUBTREE AFTER 0 ONCE, NOPERM",
        "FOLLOW /app SUBTREE AFTER 0 ONCE, [id",
        "CAS THEN DELETE /other, NOPERM",
        "CAS /other 0 THEN BLOB PUT /app/colour blue, NOPERM",
        "CAS /app MISSING THEN DELETE /app, CONFLICT",
        "LOCK LIST, NOPERM",
        "LOCK LIST /other, NOPERM",
        "LOCK LIST /app, NOPERM",
        "LOCK LIST /app/, [[path",
        "ELECTION LIST, NOPERM",
        "SEMAPHORE LIST /, NOPERM",
        "BARRIER LIST, NOPERM",
        "SESSION LIST, NOPERM",
        "SESSION GET " + OTHER_SESSION + ", NOPERM",
        "SESSION CLOSE " + OTHER_SESSION + ", NOPERM",
        "SESSION GET " + SESSION_WITH_OTHER_KEY + ", NOPERM",
        "SESSION CLOSE " + SESSION_WITH_OTHER_KEY + ", NOPERM",
        "SESSION RENEW " + OTHER_SESSION + ", NOPERM",
        "SESSION OPEN ID " + OTHER_SESSION + ", NOPERM",
        "LOCK ACQUIRE /app/more SESSION " + OTHER_SESSION + ", NOPERM",
        "LOCK ACQUIRE /app/more OWN " + OTHER_SESSION + ", NOPERM",
        "CAS THEN BLOB PUT /app/more 1 SESSION " + OTHER_SESSION + ", NOPERM",
        "AS-USER default SESSION CLOSE " + OTHER_SESSION + ", NOPERM",
        "LOCK LIST /other COUNT 1, NOPERM",
        "CHANGES 0 PATH /app PATH /other, ERR",
        "SESSION GET " + SESSION_WITH_OWN_PATHS + ", NOPERM",
        "SESSION RENEW " + SESSION_WITH_OWN_PATHS + ", NOPERM",
        "SESSION CLOSE " + SESSION_WITH_OWN_PATHS + ", NOPERM",
        "BLOB PUT /app/more 1 SESSION " + SESSION_WITH_OWN_PATHS + ", NOPERM",
        "BLOB PUT /other 1 SESSION " + OWN_SESSION + ", NOPERM",
        "KEY REFRESH /other TTL 5, NOPERM",
        "CAS THEN KEY REFRESH /other TTL 5, NOPERM",
        "SESSION GET " + OWN_SESSION + ", [session",
        "SESSION CLOSE " + OWN_SESSION + ", 1",
    })
    void everyCommandEnforcesTheUsersPathPatterns(String command, String reply) throws IOException {
        try (RespTestClient wire = connect("app")) {
            assertEquals(
                    reply,
                    CoordinatorShell.text(wire.result((Object[]) command.split(" ")))
                            .split(" ")[0]);
        }
    }

    @Test
    void sessionBelongsToTheLimitedUserThatOpenedIt() throws IOException {
        NODE.send("ACL", "SETUSER", "shop", "on", ">secret", "~/shop/*", "+@all")
                .orThrow();
        try (RespTestClient app = connect("app");
                RespTestClient shop = connect("shop")) {
            String id = app.result("SESSION", "OPEN", "TTL", 3600).asString();
            assertTrue(
                    CoordinatorShell.text(shop.result("SESSION", "CLOSE", id)).startsWith("NOPERM"));
            assertTrue(CoordinatorShell.text(shop.result("LOCK", "ACQUIRE", "/shop/a", "SESSION", id))
                    .startsWith("NOPERM"));

            // An administrator's key does not lock the owner out, also after a restart from a snapshot.
            NODE.send("KEY", "PUT", "/admin/note", "1", "SESSION", id).orThrow();
            long exactlyOnce = app.result("RAFT", "SESSION", "OPEN").asLong();
            app.result("RAFT", "SESSION", "DO", exactlyOnce, 1, 1, "BLOB", "PUT", "/app/once", 1, "SESSION", id)
                    .orThrow();
            NODE.node(0).snapshot().toCompletableFuture().join();
            NODE.kill(0);
            NODE.restart(0);
            try (RespTestClient again = connect("app")) {
                assertEquals(3600, again.result("SESSION", "RENEW", id).asLong());
                assertEquals(1, again.result("SESSION", "CLOSE", id).asLong());
            }
        }
    }

    /** The node routes all commands of a pipeline before it applies the first, as a lagging node does. */
    @Test
    void sessionThatTheNodeHasNotAppliedYetIsProtected() throws IOException {
        NODE.send("ACL", "SETUSER", "admin", "on", ">secret", "~*", "&*", "+@all")
                .orThrow();
        String id = "00000000-0000-0000-0000-000000000004";
        try (RespTestClient wire = connect("admin")) {
            List<Object> replies = wire.pipeline(List.of(
                    new Object[] {"SESSION", "OPEN", "TTL", 3600, "ID", id},
                    new Object[] {"KEY", "PUT", "/other/new", 1, "SESSION", id},
                    new Object[] {"AUTH", "app", "secret"},
                    new Object[] {"SESSION", "CLOSE", id}));
            assertTrue(String.valueOf(replies.get(3)).contains("NOPERM"), replies::toString);
        }
    }

    @Test
    void sessionIsRenewedByTokenOnlyForItsOwner() throws IOException {
        long theirs =
                NODE.send("LOCK", "ACQUIRE", "/app/their-job", "TTL", 3600).asLong();
        try (RespTestClient app = connect("app")) {
            long own =
                    app.result("LOCK", "ACQUIRE", "/app/own-job", "TTL", 3600).asLong();
            assertEquals(3600, app.result("LOCK", "RENEW", "/app/own-job", own).asLong());
            assertTrue(CoordinatorShell.text(app.result("LOCK", "RENEW", "/app/their-job", theirs))
                    .startsWith("NOPERM"));
        }
    }

    private static RespTestClient connect(String user) throws IOException {
        String address = NODE.node(0).address();
        RespTestClient wire = new RespTestClient(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        wire.result("AUTH", user, "secret").orThrow();
        return wire;
    }

    @Test
    void userWithAllKeysNeedsOnlyTheRightToSessionCommands() throws IOException {
        NODE.send("ACL", "SETUSER", "monitor", "on", ">secret", "~*", "+session")
                .orThrow();
        try (RespTestClient wire = connect("monitor")) {
            assertTrue(CoordinatorShell.text(wire.result("SESSION", "LIST")).contains(OTHER_SESSION));
            assertTrue(CoordinatorShell.text(wire.result("SESSION", "GET", OTHER_SESSION))
                    .contains("/other/leader"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/api/keys/other, 403",
        "/api/keys/?children=true, 403",
        "/api/keys/?stream=true&children=true, 403",
        "/api/keys/other?stream=true&after=0, 403",
        "/keys/other/, 403",
        "/api/locks/other, 403",
        "/api/keys/app/colour, 200",
        "/api/keys/app?stream=true&children=true, 200",
        "/api/locks/app/job, 200",
    })
    void httpEndpointsEnforceTheUsersPathPatterns(String path, int status) throws Exception {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://" + NODE.node(0).address() + path).toURL().openConnection();
        http.setRequestProperty(
                "authorization", "Basic " + Base64.getEncoder().encodeToString("app:secret".getBytes(UTF_8)));
        http.setRequestProperty("connection", "close");
        assertEquals(status, http.getResponseCode());
        http.disconnect();
    }
}
