package dev.huck.coordination.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.CoordinatorShell;
import dev.huck.coordination.feature.CommandVersions;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The right to a key gives no right to the keys below it, and a stream ends with the right. Only node 0 has the namespace. */
class SubtreeRightsTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(2, Coordinator::new);

    private static final String LOGIN =
            "Authorization: Basic " + Base64.getEncoder().encodeToString("web:secret".getBytes(UTF_8));

    @BeforeAll
    static void createNamespace() throws Exception {
        Await.until(
                "the newest commands",
                () -> CLUSTER.node(1).status().configuration().machine() == CommandVersions.SUPPORTED.newest());
        CLUSTER.createGroup("shop", Groups.DEFAULT, 0);
    }

    private static RespTestClient connect(String namespace, String... lines) throws IOException {
        RespTestClient client = new RespTestClient(RawHttpRequest.port(CLUSTER.node(1)));
        for (String line : lines) {
            allow(client, line);
        }
        allow(client, "ENTER " + namespace);
        return client;
    }

    private static String ask(RespTestClient client, String line) throws IOException {
        return CoordinatorShell.text(client.result((Object[]) line.split(" ")));
    }

    private static void allow(RespTestClient client, String... lines) throws IOException {
        for (String line : lines) {
            client.result((Object[]) line.split(" ")).orThrow();
        }
    }

    private static void refuse(RespTestClient client, String... lines) throws IOException {
        for (String line : lines) {
            String reply = ask(client, line);
            assertTrue(reply.startsWith("NOPERM"), line + ": " + reply);
        }
    }

    private static RawHttpRequest http(String method, String namespace, String path) throws IOException {
        String root = namespace.equals(Groups.DEFAULT) ? "/api" : "/api/namespaces/" + namespace;
        return new RawHttpRequest(CLUSTER.node(1), method + " " + root + path, "", LOGIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "shop"})
    void noCommandReachesAKeyThatThePatternsLeaveOut(String namespace) throws IOException {
        try (RespTestClient admin = connect(namespace)) {
            allow(admin, "BLOB PUT /config/secret hidden", "LOCK ACQUIRE /config/secret SHARED");
            for (String keys : List.of("%R~/ ~/config ~/config/colour", "~/config ~/config/[^s]* ~/config/*/*")) {
                allow(admin, "BLOB PUT /config/colour red", "ACL SETUSER web reset on >secret +@all -@admin " + keys);
                try (RespTestClient web = connect(namespace, "AUTH web secret")) {
                    refuse(
                            web,
                            "KEY GET /config CHILDREN",
                            "LS /config",
                            "LS",
                            "LS /",
                            "CHANGES 0",
                            "CHANGES 0 PATH /config SUBTREE",
                            "FOLLOW /config SUBTREE",
                            "DELETE /config",
                            "KEY DELETE /config",
                            "CAS THEN DELETE /config",
                            "CAS THEN KEY DELETE /config",
                            "LOCK LIST /config/",
                            "SESSION LIST");
                    allow(web, "KEY GET /config", "CHANGES 0 PATH /config/colour", "DELETE /config/colour");
                }
                for (String request : List.of("GET ?children=true", "GET ?children=true&stream=true", "DELETE ")) {
                    String[] words = request.split(" ", -1);
                    try (RawHttpRequest http = http(words[0], namespace, "/keys/config" + words[1])) {
                        assertEquals(403, http.status(), request);
                    }
                }
            }
            assertTrue(ask(admin, "BLOB GET /config/secret").contains("hidden"));
        }
    }

    @Test
    void rightToAllKeysForOtherCommandsWidensNoDeletion() throws IOException {
        try (RespTestClient admin = connect(Groups.DEFAULT)) {
            allow(
                    admin,
                    "BLOB PUT /tree/leaf 1",
                    "ACL SETUSER web reset on >secret ~* +@read +@connection (~/tree +delete)");
            try (RespTestClient web = connect(Groups.DEFAULT, "AUTH web secret")) {
                refuse(web, "DELETE /tree");
                allow(admin, "ACL SETUSER web (~/tree/leaf +delete)");
                allow(web, "DELETE /tree");
            }
        }
    }

    @Test
    void deletionIsCheckedWhileOlderNodesMayBeMembers() throws IOException {
        try (TestCluster held = TestCluster.of(1, Released::new).start();
                RespTestClient client = new RespTestClient(RawHttpRequest.port(held.node(0)))) {
            held.send("BLOB", "PUT", "/config/secret", "hidden").orThrow();
            allow(
                    client,
                    "BLOB PUT /config/colour red",
                    "ACL SETUSER web on >secret +@all ~/config ~/config/colour",
                    "AUTH web secret");
            refuse(client, "DELETE /config", "CAS THEN KEY DELETE /config");
            allow(client, "DELETE /config/colour");
        }
    }

    /** A coordinator that keeps the cluster at the commands of release 1.0. */
    private static final class Released extends ForwardingMachine {
        Released() {
            super(new Coordinator());
        }

        @Override
        public VersionRange versions() {
            return new VersionRange(1, CommandVersions.GRANT_HOLD);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "shop"})
    void streamsOutliveOtherChangesAndEndWithTheirRight(String namespace) throws IOException {
        try (RespTestClient admin = connect(namespace)) {
            allow(admin, "ACL SETUSER web reset on >secret +@all -@admin ~/vault ~/vault/*");
            try (RespTestClient follower = connect(namespace, "AUTH web secret");
                    RespTestClient waiter = connect(namespace, "AUTH web secret");
                    RawHttpRequest stream = http("GET", namespace, "/keys/vault?stream=true&children=true");
                    RawHttpRequest lock = http("GET", namespace, "/locks/vault/job")) {
                assertTrue(ask(follower, "FOLLOW /vault SUBTREE PROGRESS").contains("position"));
                assertEquals(200, stream.status());
                assertEquals("granted", lock.next("event: "));
                waiter.send("ELECTION", "OBSERVE", "/vault/leader", 0);

                allow(admin, "ACL SETUSER web ~/more -queue", "BLOB PUT /vault/key shown");
                while (!String.valueOf(follower.receive()).contains("shown")) {
                    // The stream also reports its position.
                }
                assertNotNull(stream.next("data: "));

                allow(admin, "ACL SETUSER web resetkeys ~/vault", "BLOB PUT /vault/other hidden");
                assertFalse(follower.readUntilClosed().contains("hidden"));
                assertEquals("", waiter.readUntilClosed());
                assertNull(stream.next("data: "));
                assertNull(lock.next("event: lost"));
                assertFalse(ask(admin, "LOCK ACQUIRE /vault/job WAIT 10").contains("nil"));
            }
        }
    }
}
