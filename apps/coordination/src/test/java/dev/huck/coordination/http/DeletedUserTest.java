package dev.huck.coordination.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code ACL DELUSER} and {@code CLIENT KILL USER} also disconnect the clients whose connections no longer carry
 * commands.
 */
class DeletedUserTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static final String LOGIN =
            "Authorization: Basic " + Base64.getEncoder().encodeToString("app:secret".getBytes(UTF_8));

    @BeforeEach
    void addUser() {
        NODE.send("ACL", "SETUSER", "app", "on", ">secret", "~/app/*", "+@all").orThrow();
        NODE.send("KEY", "DELETE", "/app").orThrow(); // An event also contains the key's previous value.
    }

    private static void deleteUserAndWrite() {
        NODE.send("ACL", "DELUSER", "app").orThrow();
        NODE.send("KEY", "PUT", "/app/k", "hidden").orThrow();
    }

    @Test
    void followEndsBeforeTheNextChange() throws IOException {
        long before = ReplyFields.of(NODE.send("KEY", "PUT", "/app/k", "shown")).number("index") - 1;
        try (Socket socket = new Socket("127.0.0.1", RawHttpRequest.port(NODE.node(0)))) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("AUTH app secret\r\nFOLLOW /app/k AFTER " + before + "\r\n").getBytes(UTF_8));
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertEquals("shown", in.lines().filter("shown"::equals).findFirst().orElse(""));
            deleteUserAndWrite();
            assertEquals("", in.lines().filter("hidden"::equals).findFirst().orElse(""));
        }
    }

    @Test
    void httpStreamEndsBeforeTheNextChangeWhileThatOfAnotherUserContinues() throws IOException {
        String request = "GET /api/keys/app/k?stream=true";
        try (RawHttpRequest deleted = new RawHttpRequest(NODE.node(0), request, "", LOGIN);
                RawHttpRequest other = new RawHttpRequest(NODE.node(0), request, "")) {
            assertEquals(200, deleted.status());
            assertEquals(200, other.status());
            deleteUserAndWrite();
            assertNull(deleted.next("data: "));
            assertNotNull(other.next("data: "));
        }
    }

    @Test
    void clientKillEndsTheStreamsOfOnlyThatUser() throws IOException {
        NODE.send("ACL", "SETUSER", "leaked", "on", ">secret", "~*", "+@all").orThrow();
        String login = "Authorization: Basic " + Base64.getEncoder().encodeToString("leaked:secret".getBytes(UTF_8));
        String request = "GET /api/keys/app/k?stream=true";
        long before = ReplyFields.of(NODE.send("KEY", "PUT", "/app/j", "shown")).number("index") - 1;
        int port = RawHttpRequest.port(NODE.node(0));
        try (RawHttpRequest killed = new RawHttpRequest(NODE.node(0), request, "", login);
                RawHttpRequest other = new RawHttpRequest(NODE.node(0), request, "", LOGIN);
                RespTestClient follower = new RespTestClient(port);
                RespTestClient operator = new RespTestClient(port)) {
            assertEquals(200, killed.status());
            assertEquals(200, other.status());
            assertEquals("OK", follower.call("AUTH", "leaked", "secret"));
            assertNotNull(follower.call("FOLLOW", "/app/j", "AFTER", before));

            assertEquals(0L, operator.call("CLIENT", "KILL", "USER", "leaked", "ADDR", "127.0.0.1:1"));
            assertEquals(2L, operator.call("CLIENT", "KILL", "USER", "leaked"));
            NODE.send("KEY", "PUT", "/app/k", "hidden").orThrow();
            assertNull(killed.next("data: "));
            assertNotNull(other.next("data: "));
            follower.readUntilClosed();
        }
    }

    @Test
    void httpLockIsReleased() throws IOException {
        try (RawHttpRequest lock = new RawHttpRequest(NODE.node(0), "GET /api/locks/app/job", "", LOGIN)) {
            assertEquals("granted", lock.next("event: "));
            deleteUserAndWrite();
            assertNull(lock.next("event: "));
        }
        assertEquals(2, NODE.send("LOCK", "ACQUIRE", "/app/job", "WAIT", 10).asLong());
    }
}
