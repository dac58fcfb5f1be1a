package dev.huck.coordination.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.client.coordination.CoordinationClient;
import dev.huck.client.coordination.CoordinationSession;
import dev.huck.client.coordination.HeldLock;
import dev.huck.client.coordination.SessionState;
import dev.huck.coordination.Coordinator;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import io.lettuce.core.SslOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java client against node processes that are killed, paused or cut off. */
@Tag("long")
@Timeout(300)
class CoordinationClientFailoverIT {
    private static final Duration TTL = Duration.ofSeconds(5);

    @TempDir
    Path folder;

    private final BlockingQueue<SessionState> states = new LinkedBlockingQueue<>();

    private ClusterProcesses cluster(int size) throws Exception {
        return new ClusterProcesses(folder).launcher("coordinator").grow(size);
    }

    /** Waits for a first write, because a session whose opening is slow starts suspended. */
    private static HuckClient connect(ClusterProcesses cluster) {
        HuckClient client = HuckClient.connect(
                cluster.nodes().stream().map(NodeProcess::address).toArray(String[]::new));
        client.call("BLOB", "PUT", "/started", "yes");
        return client;
    }

    @Test
    void cutOffHolderStopsBeforeItsLockIsGivenAway() throws Exception {
        try (ClusterProcesses cluster = cluster(1);
                LossyProxy proxy = new LossyProxy(cluster.awaitLeader().address());
                HuckClient direct = connect(cluster);
                HuckClient cutOff = HuckClient.connect(proxy.address());
                CoordinationSession rival = new CoordinationClient(direct).openSession("rival", TTL, state -> {});
                CoordinationSession owner = new CoordinationClient(cutOff).openSession("owner", TTL, states::add)) {
            HeldLock first = owner.lock("/job");
            owner.register("/owner", "here");
            proxy.dropAllTraffic();

            // The rival waits for as long as its own time to live, so its session is renewed meanwhile.
            HeldLock second = rival.lock("/job");
            assertTrue(states.contains(SessionState.SUSPENDED));
            assertFalse(first.isHeld());
            assertTrue(second.isHeld() && second.token() > first.token());
            assertEquals(new Result.Nil(), direct.call("KEY", "GET", "/owner"));
        }
    }

    @Test
    void sessionIsUsableAgainAfterALossOfQuorumThatOutlastsItsTimeToLive() throws Exception {
        Duration ttl = Duration.ofSeconds(10);
        CompletableFuture<Void> resumeListener = new CompletableFuture<>();
        try (ClusterProcesses cluster = cluster(3);
                HuckClient client = connect(cluster);
                CoordinationSession session = new CoordinationClient(client).openSession("a", ttl, state -> {
                    states.add(state);
                    resumeListener.join();
                })) {
            HeldLock lock = session.lock("/job");
            session.register("/service", "here");
            CompletableFuture<Void> waiter = Background.run(() -> session.lock("/job"));
            NodeProcess leader = cluster.awaitLeader();
            List<NodeProcess> majority = List.of(leader, cluster.others(leader).get(0));
            for (NodeProcess node : majority) {
                node.kill();
            }
            assertEquals(SessionState.SUSPENDED, states.take());
            assertFalse(lock.isHeld());
            // After this call, which takes 6 seconds, the time to live has passed.
            assertThrows(HuckException.Busy.class, () -> session.tryLock("/other", Duration.ofSeconds(1)));
            for (NodeProcess node : majority) {
                node.start();
            }

            Await.until("a renewal is answered", () -> session.state() != SessionState.SUSPENDED);
            assertTrue(lock.isHeld(), "the session is " + session.state());
            resumeListener.complete(null);
            assertEquals(SessionState.ACTIVE, states.take());
            client.call("CAS", "LOCK", "/job", lock.token(), "THEN", "BLOB", "PUT", "/done", "yes");
            assertInstanceOf(Result.Array.class, client.call("KEY", "GET", "/service"));
            Await.until("/other is free", () -> client.call("LOCK", "GET", "/other") instanceof Result.Nil);
            assertFalse(waiter.isDone());
            lock.close();
            waiter.get();
        }
    }

    @Test
    void locksExcludeAndWatchesMissAndRepeatNothingWhileLeadersFail() throws Exception {
        Duration ttl = Duration.ofSeconds(30);
        List<String> seen = new CopyOnWriteArrayList<>();
        AtomicInteger count = new AtomicInteger();
        AtomicInteger inside = new AtomicInteger();
        AtomicBoolean isFinished = new AtomicBoolean();
        try (ClusterProcesses cluster = cluster(3);
                HuckClient client = connect(cluster);
                ExactlyOnceClient once = client.exactlyOnce()) {
            CoordinationClient coordination = new CoordinationClient(client);
            coordination.watch(
                    "/count", (values, changes) -> changes.forEach(change -> seen.add(String.valueOf(change.value()))));
            Background.Call worker = () -> {
                try (CoordinationSession session = coordination.openSession("w", ttl, states::add)) {
                    while (!isFinished.get()) {
                        try (HeldLock lock = session.lock("/job")) {
                            assertEquals(1, inside.incrementAndGet());
                            int next = count.incrementAndGet();
                            once.send("CAS", "LOCK", "/job", lock.token(), "THEN", "BLOB", "PUT", "/count", next)
                                    .orThrow();
                            inside.decrementAndGet();
                        }
                    }
                }
            };
            List<CompletableFuture<Void>> workers =
                    List.of(Background.run(worker), Background.run(worker), Background.run(worker));
            awaitProgress(seen, workers);
            for (int cycle = 0; cycle < Integer.getInteger("huck.cycles", 3); cycle++) {
                NodeProcess leader = cluster.awaitLeader();
                if (cycle % 3 == 1) {
                    leader.pause();
                    awaitProgress(seen, workers);
                    leader.resume();
                } else {
                    leader.kill();
                    awaitProgress(seen, workers);
                    leader.start();
                }
                cluster.awaitCaughtUp();
            }
            isFinished.set(true);
            workers.forEach(CompletableFuture::join);
            Await.until("the watch has the last change", () -> seen.contains(String.valueOf(count.get())));
            assertEquals(
                    IntStream.rangeClosed(1, count.get())
                            .mapToObj(String::valueOf)
                            .toList(),
                    seen);
            assertFalse(states.contains(SessionState.SUSPENDED) || states.contains(SessionState.LOST));
            assertEquals(new Result.Nil(), client.call("LOCK", "GET", "/job"));
        }
    }

    private static void awaitProgress(List<String> seen, List<CompletableFuture<Void>> workers) throws Exception {
        long start = System.nanoTime();
        int before = seen.size();
        Await.until("the watch reports 10 more changes", () -> {
            workers.forEach(worker -> worker.getNow(null)); // Rethrows a worker's failure.
            return seen.size() >= before + 10;
        });
        System.out.printf("10 grants and changes in %d ms%n", (System.nanoTime() - start) / 1_000_000);
    }

    @Test
    void everyConnectionUsesTlsAndThePassword() throws Exception {
        Path certificate = folder.resolve("node.crt");
        Path key = folder.resolve("node.key");
        String openssl = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=node"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout node.key -out node.crt";
        assertEquals(
                0,
                new ProcessBuilder(openssl.split(" "))
                        .directory(folder.toFile())
                        .start()
                        .waitFor());
        try (TestCluster node = TestCluster.of(1, Coordinator::new)
                        .options(options -> options.password("a-long-password")
                                .tlsCert(certificate)
                                .tlsKey(key))
                        .start();
                HuckClient client = HuckClient.builder()
                        .seed("rediss://a-long-password@" + node.node(0).address())
                        .ssl(SslOptions.builder()
                                .trustManager(certificate.toFile())
                                .build())
                        .build();
                CoordinationSession session = new CoordinationClient(client).openSession("a", TTL, state -> {})) {
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            new CoordinationClient(client).watch("/web", (values, changes) -> seen.add(values.toString()));
            assertEquals("{}", seen.take());
            session.register("/web", "here");
            assertEquals("{/web=here}", seen.take());
            HeldLock lock = session.lock("/job");
            assertEquals(Optional.empty(), session.tryLock("/job", TTL));
            assertTrue(lock.isHeld(), "the session was renewed");
        }
    }
}
