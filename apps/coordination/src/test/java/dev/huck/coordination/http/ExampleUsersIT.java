package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's users for the coordinator have the rights that the manual describes, and no others. */
@Tag("long")
class ExampleUsersIT {
    @TempDir
    static Path folder;

    private static NodeProcess node;

    @BeforeAll
    static void createUsers() throws Exception {
        node = new NodeProcess(folder, Ports.free(), List.of("--auth", "default-password"))
                .launcher("coordinator")
                .start();
        Await.until("the node to be ready", () -> "OK".equals(call("default", "RAFT READY")));
        for (String command : ManualPage.codeBlock("users.md", "Users for the coordinator")
                .lines()
                .toList()) {
            allowed("default", command);
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static @Nullable Object call(String user, String command) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            assertEquals("OK", client.call("AUTH", user, user + "-password"));
            return client.call((Object[]) command.split(" ", -1));
        }
    }

    /** Asserts that all commands succeed, and returns the last reply as text. */
    private static String allowed(String user, String... commands) throws IOException {
        Object reply = null;
        for (String command : commands) {
            reply = call(user, command);
            assertFalse(reply instanceof ErrorReply, command + ": " + reply);
        }
        return String.valueOf(reply);
    }

    private static void refused(String user, String... commands) throws IOException {
        for (String command : commands) {
            Object reply = call(user, command);
            assertTrue(
                    reply instanceof ErrorReply error && error.message().startsWith("NOPERM"), command + ": " + reply);
        }
    }

    private static int status(String user, String method, String path) throws Exception {
        String url = "http://" + node.address() + path;
        String login = user + ":" + user + "-password";
        return Integer.parseInt(
                CurlProcess.run("-s", "-o", "/dev/null", "-w", "%{http_code}", "-u", login, "-X", method, url));
    }

    @Test
    void administratorManagesUsersAndTheCluster() throws Exception {
        allowed("admin", "ACL SETUSER other on", "ACL DELUSER other", "RAFTSNAPSHOT", "BLOB PUT /any v", "DELETE /any");
    }

    @Test
    void serviceIsLimitedToItsPath() throws Exception {
        String own = allowed("shop", "SESSION OPEN TTL 600");
        allowed("shop", "BLOB PUT /shop/a v", "LS /shop", "LOCK ACQUIRE /shop/job SESSION " + own, "LOCK LIST /shop/");
        refused("shop", "BLOB PUT /shopping v", "LS /", "DELETE /", "LOCK ACQUIRE /job", "SESSION LIST", "ACL LIST");
        assertEquals(200, status("shop", "GET", "/api/keys/shop/a"));
        assertEquals(403, status("shop", "GET", "/api/keys/other"));
        allowed("shop", "SESSION RENEW " + own, "SESSION CLOSE " + own);

        String foreign = allowed("admin", "SESSION OPEN TTL 600");
        allowed("admin", "LOCK ACQUIRE /billing/job SESSION " + foreign);
        refused("shop", "SESSION CLOSE " + foreign);
    }

    @Test
    void serviceRegistersKeysOfItsSessionOnlyBelowItsPath() throws Exception {
        String own = allowed("shop", "SESSION OPEN TTL 600");
        Await.until(
                "the cluster to use the commands for keys of sessions",
                () -> call("shop", "BLOB PUT /shop/instances/1 host SESSION " + own) instanceof List);
        refused("shop", "BLOB PUT /billing/instances/1 host SESSION " + own);
        assertTrue(allowed("observer", "KEY GET /shop/instances/1").contains(own));
        refused("observer", "BLOB PUT /shop/instances/2 host SESSION " + own, "KEY REFRESH /shop/instances/1 TTL 5");
        assertEquals(403, status("observer", "DELETE", "/api/sessions/" + own));
        assertEquals(200, status("shop", "PUT", "/api/sessions/" + own));
        allowed("shop", "SESSION CLOSE " + own);
        assertNull(call("observer", "KEY GET /shop/instances/1"));

        String foreign = allowed("admin", "SESSION OPEN TTL 600");
        allowed("admin", "BLOB PUT /billing/instances/1 host SESSION " + foreign);
        refused("shop", "SESSION CLOSE " + foreign);
    }

    @Test
    void observerSeesEverythingAndChangesNothing() throws Exception {
        String session = allowed("admin", "BLOB PUT /seen v", "SESSION OPEN TTL 600");
        allowed("observer", "PING", "LS /", "KEY GET /seen", "CHANGES 0", "LOCK LIST", "ELECTION LEADER /e");
        assertTrue(allowed("observer", "SESSION LIST").contains(session));
        refused("observer", "BLOB PUT /seen w", "DELETE /seen", "LOCK ACQUIRE /seen", "SESSION OPEN", "RAFTSNAPSHOT");
        refused("observer", "SESSION RENEW " + session, "SESSION CLOSE " + session, "CLIENT KILL USER admin");
        assertEquals(200, status("observer", "GET", "/metrics"));
        assertEquals(200, status("observer", "GET", "/api/keys/seen"));
        assertEquals(403, status("observer", "DELETE", "/api/keys/seen"));
    }
}
