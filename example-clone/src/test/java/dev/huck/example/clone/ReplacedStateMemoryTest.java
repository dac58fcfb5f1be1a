package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Tests that nothing keeps the data of a state machine that its node has replaced. */
@Tag("ci")
class ReplacedStateMemoryTest {
    /** More than the buffers of a socket hold, and than a snapshot that counts as large. */
    private static final int MEGABYTES = 16;

    /** The database of the state machine that fails at its next tick. */
    private final AtomicReference<WeakReference<Object>> failing = new AtomicReference<>();

    private final List<WeakReference<Object>> databases = new CopyOnWriteArrayList<>();
    private volatile Executable beforeRestore = () -> {};

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, this::newMachine);

    private Machine newMachine() {
        CloneMachine machine = new CloneMachine();
        WeakReference<Object> own;
        try {
            Field database = CloneMachine.class.getDeclaredField("database");
            database.setAccessible(true);
            own = new WeakReference<>(database.get(machine));
            databases.add(own);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
        return (Machine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Machine.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("nextTick") && own.equals(failing.get())) {
                        return 0L;
                    } else if (method.getName().equals("tick") && failing.compareAndSet(own, null)) {
                        throw new OutOfMemoryError("planted by the test");
                    } else if (method.getName().equals("restore")) {
                        beforeRestore.execute();
                    }
                    return method.invoke(machine, arguments);
                });
    }

    private RespTestClient connect() throws IOException {
        return new RespTestClient(
                HostPort.parse(cluster.node(0).address()).orElseThrow().port());
    }

    private RespTestClient follow() throws IOException {
        RespTestClient follower = connect();
        assertTrue(String.valueOf(follower.call("PSYNC", "?", -1)).startsWith("FULLRESYNC"));
        return follower;
    }

    private void rebuild() throws Exception {
        int instances = databases.size();
        failing.set(databases.get(instances - 1));
        cluster.send("DEL", "none");
        Await.until(
                "a new instance",
                () -> databases.size() > instances
                        && !cluster.send("DEL", "none").isError());
    }

    private void saveLargeSnapshot() {
        Random random = new Random(1);
        byte[] value = new byte[1 << 20];
        for (int i = 0; i < MEGABYTES; i++) {
            random.nextBytes(value);
            assertFalse(cluster.send("SET", "key" + i, value).isError());
        }
        assertFalse(cluster.send("SAVE").isError());
    }

    private static void awaitFreed(WeakReference<Object> old) {
        // A follower that does not read is disconnected after a minute anyway.
        assertTimeoutPreemptively(
                Duration.ofSeconds(30),
                () -> Await.until("the old data is freed", () -> {
                    System.gc();
                    return old.refersTo(null);
                }));
    }

    @Test
    void oldDataIsFreedBeforeALargeSnapshotIsRestoredDespiteIdleClients() throws Exception {
        rebuild(); // The fixture keeps the first instance.
        saveLargeSnapshot();
        WeakReference<Object> old = databases.get(databases.size() - 1);
        cluster.send("RAFT", "GROUP", "CREATE", "other", "REPLICAS", 1).orThrow();
        CountDownLatch mayRestore = new CountDownLatch(1);
        beforeRestore = mayRestore::await;
        try (RespTestClient idleWriter = connect();
                RespTestClient idleReader = connect();
                RespTestClient inGroup = connect()) {
            assertEquals("OK", inGroup.call("RAFT", "GROUP", "USE", "other"));
            assertEquals("OK", inGroup.call("SET", "small", "1"));
            assertEquals("OK", idleWriter.call("SET", "small", "1"));
            assertEquals("1", idleReader.call("GET", "small"));
            failing.set(old);
            idleWriter.send("DEL", "none"); // The reply may come only after the restore.
            awaitFreed(old);
        } finally {
            mayRestore.countDown();
        }
    }

    @Test
    @SuppressWarnings("try") // the followers only have to stay connected
    void stalledFollowersDoNotKeepTheDataOfAReplacedStateMachine() throws Exception {
        rebuild(); // The fixture keeps the first instance.
        try (RespTestClient inStream = follow()) {
            saveLargeSnapshot();
            try (RespTestClient inDump = follow()) {
                WeakReference<Object> old = databases.get(databases.size() - 1);
                cluster.send("SET", "later", 1);
                rebuild();
                awaitFreed(old);
            }
        }
    }
}
