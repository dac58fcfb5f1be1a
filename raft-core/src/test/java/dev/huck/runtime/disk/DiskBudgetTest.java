package dev.huck.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests when a node compacts the logs of its replicas, and when it refuses new data. */
class DiskBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long INTERVAL = 64 * MIB;
    private static final long LIMIT = 2 * INTERVAL + 16 * MIB;

    private final ManualEventThread thread = new ManualEventThread();
    private final List<Replica> replicas = new ArrayList<>();
    private DiskSpace space = new DiskSpace(0, 100_000 * MIB, 200_000 * MIB);

    private final NodeTestEnvironment environment = new NodeTestEnvironment(store -> store) {
        @Override
        public Optional<DiskSpace.DiskSpaceMeter> space() {
            return Optional.of(() -> space);
        }

        @Override
        public long nanoTime() {
            return thread.now();
        }
    };

    private final DiskBudget budget =
            new DiskBudget(environment, Options.builder().build(), thread);

    /** A replica that keeps the log since its second-newest snapshot, and takes snapshots at its own interval too. */
    private final class Replica implements CompactableLog {
        final ReplicaDiskUsage usage = budget.newReplica();
        final SnapshotStore files = SnapshotStore.open(new MemoryDisk(), 2);
        long sinceSnapshot;
        long applied;
        int snapshots;
        long compactionSeconds;

        Replica() throws IOException {
            usage.attach(this, files);
            budget.add(usage);
            thread.run();
        }

        void write(long bytes) {
            for (long done = 0; done < bytes; done += MIB / 4) {
                applied++;
                sinceSnapshot += MIB / 4;
                usage.onLogGrown(MIB / 4);
                if (sinceSnapshot > INTERVAL) {
                    compact(false, () -> {});
                }
                thread.run();
            }
        }

        void save(long index, int bytes) throws IOException {
            files.save(new LogPosition(index, 1), Configuration.EMPTY, 0, 0, out -> out.write(new byte[bytes]));
        }

        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public boolean isStateOnDisk() {
            return false;
        }

        @Override
        public void compact(boolean isUrgent, Runnable then) {
            snapshots++;
            usage.setLogBytes(isUrgent ? 0 : sinceSnapshot);
            sinceSnapshot = 0;
            if (compactionSeconds == 0) {
                then.run();
            } else {
                thread.schedule(TimeUnit.SECONDS.toNanos(compactionSeconds), then);
            }
        }
    }

    private void addReplicas(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            replicas.add(new Replica());
        }
    }

    private void assertWithinBudget() {
        long total = replicas.stream().mapToLong(each -> each.usage.logBytes()).sum();
        assertTrue(total <= LIMIT * 5 / 4, (total >> 20) + " MiB");
    }

    private void setFree(long bytes) {
        space = new DiskSpace(0, bytes, 10 * MIB);
        budget.requestCheck();
        thread.run();
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            thread.advanceTime(TimeUnit.SECONDS.toNanos(1));
        }
    }

    @Test
    void busyReplicasShareTheBudgetWhileMoreArrive() throws IOException {
        for (int round = 0; round < 100; round++) {
            addReplicas(1);
            replicas.forEach(each -> each.write(MIB / 4));
            assertWithinBudget();
        }
    }

    @Test
    void replicasThatAreBusyInTurnGiveUpTheirLogs() throws IOException {
        addReplicas(12);
        for (Replica replica : replicas) {
            replica.write(100 * MIB);
            assertWithinBudget();
        }
    }

    @Test
    void busyReplicaAmongIdleOnesTakesAsFewSnapshotsAsASingleGroup() throws IOException {
        addReplicas(12);
        replicas.forEach(each -> each.write(10 * MIB));
        Replica busy = replicas.get(0);
        busy.write(6 * INTERVAL); // The idle replicas give up their logs meanwhile.
        busy.snapshots = 0;
        busy.write(20 * INTERVAL);
        assertTrue(busy.snapshots <= 20, busy.snapshots + " snapshots");
    }

    @Test
    void singleGroupOnALargeDiskIsLeftAloneAndGetsNoReserve() throws IOException {
        Replica only = new Replica();
        only.usage.setLogBytes(10 * LIMIT);
        only.write(INTERVAL);
        assertEquals(0, only.snapshots);
        assertEquals(0, DiskReserve.length(environment.disk()));
    }

    @Test
    void olderSnapshotIsGivenUpBeforeNewDataIsRefused() throws IOException {
        Replica only = new Replica();
        setFree(8 * MIB);
        assertEquals(MIB, DiskReserve.length(environment.disk()));
        only.save(1, (int) MIB);
        only.save(2, (int) MIB);

        setFree(3 * MIB);
        assertEquals(1, only.files.all().size());
        assertEquals(1, only.snapshots);
        assertFalse(budget.isDiskFull());
        setFree(3 * MIB / 2);
        assertTrue(budget.isDiskFull(), "the next snapshot and the margin do not fit");
        only.save(3, 100);
        setFree(3 * MIB / 2);
        assertFalse(budget.isDiskFull());
    }

    @Test
    void deletionOnAFullDiskIsCompactedAfterAPauseAsLongAsTheLastCompaction() throws IOException {
        Replica only = new Replica();
        only.compactionSeconds = 100;
        setFree(MIB);
        advanceSeconds(100);
        only.applied++;
        advanceSeconds(99);
        assertEquals(1, only.snapshots);
        advanceSeconds(1);
        assertEquals(2, only.snapshots);

        advanceSeconds(100 + 999);
        assertEquals(2, only.snapshots, "an unchanged state is retried rarely");
        advanceSeconds(1);
        assertEquals(3, only.snapshots);
    }

    @Test
    void largeSnapshotLeavesTheLastSpaceToTheLog() throws IOException {
        Replica only = new Replica();
        setFree(MIB / 10);
        assertThrows(IOException.class, () -> only.save(1, (int) MIB));
        only.save(1, 100);
    }

    @Test
    void startOnAFullDiskFreesMostOfTheReserve() throws IOException {
        DiskReserve.extend(environment.disk(), MIB);
        DiskReserve.releaseIfFull(environment.disk(), MIB, 10 * MIB);
        assertEquals(MIB, DiskReserve.length(environment.disk()));
        DiskReserve.releaseIfFull(environment.disk(), 0, 10 * MIB);
        assertEquals(MIB / 4, DiskReserve.length(environment.disk()));
    }
}
