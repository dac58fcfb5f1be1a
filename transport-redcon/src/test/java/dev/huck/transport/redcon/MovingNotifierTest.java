package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.raft.api.Redirect;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how clients are asked to move to another node. */
@Tag("ci")
class MovingNotifierTest {
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private static RawSocketClient client(TransportFixture served, String protocol, String type) throws IOException {
        RawSocketClient wire = served.connect();
        wire.send("HELLO " + protocol + "\r\nCLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type " + type
                + "\r\nECHO ready\r\n");
        for (String line = wire.line(); !line.equals("ready"); ) {
            line = wire.line();
        }
        return wire;
    }

    @Test
    void clientsWithNotificationsGetMovingAndAreAwaited() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient byAddress = client(served, "3", "internal-ip");
            RawSocketClient byName = client(served, "3", "external-fqdn");
            RawSocketClient byItself = client(served, "3", "none");
            RawSocketClient old = client(served, "2", "internal-ip");
            CompletableFuture<Void> gone =
                    served.transport.moveClients("localhost:7482", DEADLINE).toCompletableFuture();
            String begin = ">4\r\n$6\r\nMOVING\r\n:1\r\n:20\r\n";
            assertEquals(begin + "$14\r\n127.0.0.1:7482\r\n", byAddress.read(begin.length() + 21));
            assertEquals(begin + "$14\r\nlocalhost:7482\r\n", byName.read(begin.length() + 21));
            assertEquals(begin + "_\r\n", byItself.read(begin.length() + 3));
            assertEquals("+PONG\r\n", old.ask("PING\r\n", 7), "a RESP2 client must get no push message");
            assertFalse(gone.isDone());
            byAddress.close();
            byName.close();
            byItself.close();
            gone.get(10, TimeUnit.SECONDS);
        }
    }

    private static RawSocketClient nodeRedis(TransportFixture served, String type) throws IOException {
        RawSocketClient wire = client(served, "3", type);
        assertEquals("+OK\r\n", wire.ask("CLIENT SETINFO LIB-NAME node-redis(shop)\r\n", 5));
        return wire;
    }

    @ParameterizedTest
    @EnumSource(names = {"FORWARD", "MOVED"})
    void nodeThatForwardsOrServesClusterClientsNamesNoOtherAddressToNodeRedis(Redirect redirect) throws Exception {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().redirect(redirect), true)) {
            RawSocketClient internal = nodeRedis(served, "internal-ip");
            RawSocketClient external = nodeRedis(served, "external-fqdn");
            RawSocketClient byItself = nodeRedis(served, "none");
            CompletableFuture<Void> gone =
                    served.transport.moveClients("localhost:7482", DEADLINE).toCompletableFuture();
            String moving = ">4\r\n$6\r\nMOVING\r\n:1\r\n:20\r\n_\r\n";
            assertEquals(moving, byItself.read(moving.length()));
            assertEquals("+PONG\r\n", internal.ask("PING\r\n", 7));
            assertEquals("+PONG\r\n", external.ask("PING\r\n", 7));
            byItself.close();
            gone.get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void nodeThatDoesNotForwardNamesTheLeaderToNodeRedis() throws Exception {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().redirect(Redirect.TRY), true)) {
            RawSocketClient client = nodeRedis(served, "internal-ip");
            served.transport.moveClients("localhost:7482", DEADLINE);
            String moving = ">4\r\n$6\r\nMOVING\r\n:1\r\n:20\r\n$14\r\n127.0.0.1:7482\r\n";
            assertEquals(moving, client.read(moving.length()));
        }
    }

    @Test
    void clientWithoutNotificationsIsNotAwaited() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient client = served.connect();
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
            served.transport
                    .moveClients("localhost:7482", DEADLINE)
                    .toCompletableFuture()
                    .get(10, TimeUnit.SECONDS);
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
        }
    }

    @Test
    void leaveClientsSendsPendingRepliesBeforeClosing() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient client = served.connect();
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
            CountDownLatch answers = served.engine.blockReplies();
            client.send("PING\r\n".repeat(100));
            await().until(() -> served.engine.batches.size() == 2);
            served.transport.leaveClients();
            answers.countDown();
            assertEquals("+PONG\r\n".repeat(100), client.readToEnd());
        }
    }
}
