package dev.huck.system.tables;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.HEAP;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.guide.Jobs;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.StateComparisons;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nodes move their tables between the heap and the disk. */
@Tag("long")
class TableStoreMoveIT {
    /** So many jobs wait in a queue without workers, so that a move takes long enough to be interrupted. */
    private static final int BACKLOG = 20_000;

    @TempDir
    Path folder;

    @Test
    void jobQueuesOfTwoGroupsMoveToDiskAndBackUnderLoad() throws Exception {
        try (ClusterProcesses cluster =
                TableServer.cluster(folder, Jobs.class, 256).grow(3)) {
            Layout.OWN_GROUP.awaitGroups(cluster);
            try (HuckClient first = BackgroundCalls.connect(cluster, "default");
                    HuckClient second = BackgroundCalls.connect(cluster, "own")) {
                List<Workers> groups = List.of(new Workers(first), new Workers(second));
                cluster.nodes().get(0).askWithRetry("SAVE");
                try (BackgroundCalls calls = new BackgroundCalls(2, () -> groups.forEach(Workers::addAndWork))) {
                    for (String store : List.of(DISK, HEAP)) {
                        for (NodeProcess node : cluster.nodes()) {
                            calls.awaitMore(20);
                            move(node, store, node.equals(cluster.nodes().get(0)));
                            calls.awaitMore(20);
                            StateComparisons.assertNoAlarm(cluster);
                            assertEquals(
                                    store.equals(DISK) ? 2 : 0,
                                    TableServer.storesIn(node.data()).size());
                        }
                    }
                }
                groups.forEach(Workers::assertEachJobIsDoneOnce);
            }
        }
    }

    private static void move(NodeProcess node, String store, boolean isInterrupted) throws Exception {
        assertEquals(0, node.terminate(), node.stderr());
        node.withoutOption(STORE).withOption(STORE, store);
        if (isInterrupted) {
            File tables = node.data().resolve("state.tables-" + DISK).toFile();
            File snapshots = node.data().resolve("snapshots").toFile();
            Set<String> before = Set.of(snapshots.list());
            killWhen(
                    node,
                    store.equals(DISK)
                            ? () -> sizeOf(tables) > 1 << 20
                            : () -> !before.containsAll(List.of(snapshots.list())));
            assertTrue(tables.exists(), "the move has begun, and has not ended");
        }
        node.start();
    }

    /** Polls without the pauses of {@link Await}, in which the moment would pass. */
    private static void killWhen(NodeProcess node, BooleanSupplier condition) throws Exception {
        node.launch();
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(node.isAlive() && System.nanoTime() < deadline, "the move does not begin");
            Thread.sleep(1);
        }
        node.kill();
    }

    private static long sizeOf(File folder) {
        File[] files = folder.listFiles();
        return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }

    @Test
    void nodeWhoseTablesWouldNotFitItsHeapStaysOnDisk() throws Exception {
        try (ClusterProcesses cluster =
                TableServer.cluster(folder, Documents.class, 96, STORE, DISK).grow(1)) {
            NodeProcess node = cluster.awaitLeader();
            for (int first = 0; first < 10_000; first += 100) {
                assertEquals("OK", node.askWithRetry("GENERATE", first, 100, 10_000));
            }
            node.kill();
            node.withoutOption(STORE).launch(STORE, HEAP);
            assertEquals(1, node.awaitExit(), node.stderr());
            assertTrue(node.stderr().contains("They stay on disk"), node.stderr());

            node.start();
            assertEquals(10_000L, node.askWithRetry("COUNT"));
            assertEquals(Documents.text(9_999, 10_000), node.askWithRetry("GET", 9_999));
            assertEquals(1, TableServer.storesIn(node.data()).size());
        }
    }

    /** The producers and the workers of one group. */
    private static final class Workers {
        private final Jobs jobs;
        private final AtomicLong lastNumber = new AtomicLong();
        private final Set<String> done = ConcurrentHashMap.newKeySet();

        Workers(HuckClient client) {
            jobs = client.as(Jobs.class, BackgroundCalls.TIMEOUT);
            for (long first = 1; first <= BACKLOG; first += 1_000) {
                jobs.load(LongStream.range(first, first + 1_000)
                        .mapToObj(id -> new Jobs.Job(id, "backlog", 0, Documents.text(id, 200), 0, false))
                        .toList());
            }
            // So many jobs wait for a worker during each move.
            for (int i = 0; i < 50; i++) {
                add();
            }
        }

        private void add() {
            long number = lastNumber.incrementAndGet();
            jobs.add("mail", (int) (number % 3), "job " + number);
        }

        void addAndWork() {
            add();
            assertTrue(work());
        }

        private boolean work() {
            Optional<Jobs.Job> taken = jobs.take("mail", Duration.ZERO);
            taken.ifPresent(job -> {
                assertTrue(done.add(job.text()), job + " is done twice");
                jobs.finish(job.id());
            });
            return taken.isPresent();
        }

        void assertEachJobIsDoneOnce() {
            while (done.size() < lastNumber.get()) {
                assertTrue(work(), "jobs are lost");
            }
            long id = 0;
            Optional<String> cursor = Optional.empty();
            do {
                var page = jobs.list(cursor);
                for (Jobs.Job job : page.rows()) {
                    assertEquals(new Jobs.Job(++id, "backlog", 0, Documents.text(id, 200), 0, false), job);
                }
                cursor = page.next();
            } while (cursor.isPresent());
            assertEquals(BACKLOG, id);
        }
    }
}
