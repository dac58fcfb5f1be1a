package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how clients are asked to move to another node. */
class MovesTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private static Wire client(Served served, String protocol, String type) throws IOException {
        Wire wire = served.connect();
        wire.send("HELLO " + protocol + "\r\nCLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type " + type
                + "\r\nECHO ready\r\n");
        for (String line = wire.line(); !line.equals("ready"); ) {
            line = wire.line();
        }
        return wire;
    }

    @Test
    void whoWantsToKnowIsToldAndIsWaitedFor() throws Exception {
        try (Served served = new Served()) {
            Wire byAddress = client(served, "3", "internal-ip");
            Wire byName = client(served, "3", "external-fqdn");
            Wire byItself = client(served, "3", "none");
            Wire old = client(served, "2", "internal-ip");
            CompletableFuture<Void> gone =
                    served.transport.moveClients("localhost:7482", SOON).toCompletableFuture();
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

    @Test
    void whoHasNotAskedIsNotWaitedFor() throws Exception {
        try (Served served = new Served()) {
            Wire client = served.connect();
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
            served.transport
                    .moveClients("localhost:7482", SOON)
                    .toCompletableFuture()
                    .get(10, TimeUnit.SECONDS);
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
        }
    }

    @Test
    void clientsThatAreSentAwayGetTheirRepliesFirst() throws Exception {
        try (Served served = new Served()) {
            Wire client = served.connect();
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
            CountDownLatch answers = served.engine.standStill();
            client.send("PING\r\n".repeat(100));
            await().until(() -> served.engine.batches.size() == 2);
            served.transport.leaveClients();
            answers.countDown();
            assertEquals("+PONG\r\n".repeat(100), client.rest());
        }
    }
}
