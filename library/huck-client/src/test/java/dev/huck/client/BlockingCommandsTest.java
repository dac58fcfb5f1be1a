package dev.huck.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Machines;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code HuckClient} with blocking commands. */
@Tag("ci")
class BlockingCommandsTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final byte[] TOPIC = {1};

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(1, JobQueue::machine);

    private final String address = CLUSTER.node(CLUSTER.leader()).address();
    private final HuckClient client =
            HuckClient.builder().seed(address).timeout(LONG).build();

    static final class JobQueue {
        private final ArrayDeque<Long> jobs = new ArrayDeque<>();

        static Machine machine() {
            return Machines.json(
                    new JobQueue(),
                    commands -> commands.write("put job", JobQueue::put)
                            .blocking("take", JobQueue::take)
                            .read("size", (queue, context, command) -> queue.jobs.size()));
        }

        long put(WriteContext context, Command command) {
            jobs.add(command.integer(0));
            context.signal(TOPIC);
            return jobs.size();
        }

        void take(WriteContext context, Command command, Reply reply) {
            if (!jobs.isEmpty()) {
                long job = jobs.remove();
                // If a command times out before it has blocked, a put may overtake its cancellation.
                context.ifUndelivered(() -> List.of(Command.of("put", job)));
                reply.integer(job);
            } else if (!context.await(Duration.ofHours(1), TOPIC)) {
                reply.nil();
            }
        }
    }

    @AfterEach
    void closeClient() {
        client.close();
        awaitBlockedClients(0);
    }

    private static void awaitBlockedClients(int count) {
        await().atMost(LONG)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> CLUSTER.send("INFO", "clients").asString().contains("\nblocked_clients:" + count + "\r"));
    }

    private CompletableFuture<Result> take() {
        return client.send("take").toCompletableFuture();
    }

    @Test
    void commandThatTimedOutLosesNoLaterElement() {
        client.call("size");
        assertThrows(HuckException.OutcomeUnknown.class, () -> client.call(SHORT, Command.of("take")));
        CLUSTER.send("put", 7);
        assertEquals(7, client.call("take").asLong());
    }

    @Test
    void commandThatTimedOutIsCancelledEvenIfTheUserMayNotListCommands() {
        CLUSTER.send("ACL", "SETUSER", "worker", "on", ">secret", "~*", "+take", "+size")
                .orThrow();
        try (HuckClient worker = HuckClient.connect("redis://worker:secret@" + address)) {
            worker.call("size");
            assertThrows(HuckException.OutcomeUnknown.class, () -> worker.call(SHORT, Command.of("take")));
            CLUSTER.send("put", 7);
            assertEquals(7, worker.call(LONG, Command.of("take")).asLong());
        }
    }

    @Test
    void elementThatIsOnItsWayAtTheTimeoutIsReturned() throws Exception {
        try (FaultInjectingProxy proxy = new FaultInjectingProxy(address);
                HuckClient worker = HuckClient.connect(proxy.address())) {
            worker.call("put", 6);
            assertEquals(6, worker.call("take").asLong());
            CLUSTER.send("put", 7);
            proxy.holdRepliesUntilHalfClose();
            assertEquals(7, worker.call(SHORT, Command.of("take")).asLong());
        }
    }

    @Test
    void blockedCommandsDelayNeitherEachOtherNorLaterCommands() {
        CompletableFuture<Result> first = take();
        awaitBlockedClients(1);
        CompletableFuture<Result> second = take();
        awaitBlockedClients(2);
        assertEquals(0, client.call("size").asLong());
        client.call("put", 1);
        assertEquals(1, first.join().asLong());
        assertFalse(second.isDone());
        client.call("put", 2);
        assertEquals(2, second.join().asLong());
    }

    @Test
    void blockingCommandStartsAfterEarlierCommands() {
        client.send("put", 1);
        CompletableFuture<Result> size = client.send("size").toCompletableFuture();
        assertEquals(1, take().join().asLong());
        assertEquals(new Result.Int(1), size.getNow(new Result.Nil()));
    }

    @Test
    void lastIndexCoversBlockingCommands() {
        client.call("put", 1);
        long before = client.lastIndex();
        client.call("take");
        assertTrue(client.lastIndex() > before);
    }

    @Test
    void closingTheClientEndsItsBlockedCommands() throws Exception {
        CompletableFuture<Answer> blocked = client.ask(Command.of("take")).toCompletableFuture();
        awaitBlockedClients(1);
        client.close();
        assertEquals(Outcome.UNKNOWN, blocked.get(10, TimeUnit.SECONDS).outcome());
    }

    @Test
    void waitForTooManyReplicasEndsAtTheTimeout() {
        client.call("size");
        client.ask(SHORT, Command.of("WAIT", 5, 0)).toCompletableFuture().join();
        assertEquals(0, client.call("size").asLong());
    }
}
