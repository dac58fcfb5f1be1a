package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.ShortReads;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which reads of the clone may run on an I/O thread, and that such reads are linearizable. */
class ShortReadsOfTheCloneTest {
    private static final int NODES = 3;
    private static final int ROUNDS = 200;

    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);
    private final AtomicInteger readsOnIoThreads = new AtomicInteger();
    private final AtomicLong acknowledged = new AtomicLong();

    private final class ObservedClone extends ForwardingMachine implements ShortReads {
        ObservedClone() {
            super(new CloneMachine());
        }

        @Override
        public boolean isShort(Command read) {
            if (Thread.currentThread().getName().startsWith("huck-io")) {
                readsOnIoThreads.incrementAndGet();
            }
            return ((CloneMachine) delegate()).isShort(read);
        }
    }

    @Test
    void onlyFastCommandsWithFewAndShortArgumentsAreShort() {
        assertTrue(machine.isShort(Command.of("get", "key")));
        assertTrue(machine.isShort(Command.of("mget", "one", "two")));
        assertFalse(machine.isShort(Command.of("keys", "*")));
        assertFalse(
                machine.isShort(Command.of("mget", Collections.nCopies(100, "k").toArray())));
        assertFalse(machine.isShort(Command.of("get", (Object) new byte[1 << 20])));
    }

    @Test
    void noReadIsShortWhileAStringOrAnElementIsLong() {
        Command get = Command.of("get", "key");
        node.send("SET", "key", new byte[1 << 20]);
        assertFalse(machine.isShort(get));
        node.send("SET", "key", "short");
        node.send("HSET", "hash", "field", new byte[1 << 20]);
        assertFalse(machine.isShort(get));
        node.send("DEL", "hash");
        assertTrue(machine.isShort(get));
    }

    @Test
    @Tag("ci")
    void readsAtEveryNodeSeeAllAcknowledgedWritesAndNoHalfOfOne() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestCluster cluster = TestCluster.of(NODES, ObservedClone::new)
                .options(options -> options.forward(true).backend("memory"))
                .start()) {
            cluster.send("MSET", "one", 0, "two", 0);
            Future<?> writer = threads.submit(() -> write(cluster));
            List<Future<?>> readers = new ArrayList<>();
            for (int i = 0; i < 2 * NODES; i++) {
                int number = i % NODES;
                String level = i < NODES ? "HIGH" : "MEDIUM";
                readers.add(threads.submit(() -> read(cluster, number, level, writer)));
            }
            writer.get();
            for (Future<?> reader : readers) {
                reader.get();
            }
            assertTrue(readsOnIoThreads.get() > 0);
        } finally {
            threads.shutdownNow();
        }
    }

    private static RespTestClient connect(TestCluster cluster, int number) throws IOException {
        return new RespTestClient(
                Integer.parseInt(cluster.node(number).address().split(":")[1]));
    }

    private long write(TestCluster cluster) throws IOException {
        try (RespTestClient client = connect(cluster, cluster.leader())) {
            for (int round = 1; round <= ROUNDS; round++) {
                assertEquals("OK", client.call("MSET", "one", round, "two", round));
                acknowledged.set(round);
                assertEquals(String.valueOf(round), client.call("GET", "two"));
            }
        }
        return acknowledged.get();
    }

    private long read(TestCluster cluster, int number, String level, Future<?> writer) throws IOException {
        long seen = 0;
        try (RespTestClient client = connect(cluster, number)) {
            assertEquals("OK", client.call("RAFT", "READ", level));
            do {
                long least = Math.max(seen, acknowledged.get());
                List<?> values = (List<?>) client.call("MGET", "one", "two");
                assertEquals(values.get(0), values.get(1));
                seen = Long.parseLong((String) values.get(0));
                assertTrue(seen >= least, level + " at node " + number + ": " + seen + " after " + least);
            } while (!writer.isDone());
        }
        return seen;
    }
}
