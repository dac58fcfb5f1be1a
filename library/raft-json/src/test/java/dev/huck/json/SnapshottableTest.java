package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SnapshottableTest {
    static class Binary extends Alarms.InHeap implements Snapshottable, ComparableStore, MetricSource {
        @Override
        public Snapshot snapshot() {
            long captured = rings("a");
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            counters().put("a", in.readLong());
        }

        @Override
        public ComparableState comparableState() {
            return ComparableState.of(snapshot());
        }

        @Override
        public List<Metric> measurements() {
            return List.of(Metric.gauge("rings", "Rings.", (double) rings("a")));
        }
    }

    static final class Cyclic extends Binary {
        final Object self = this;
    }

    static final class Migrated extends Binary {
        @Override
        @Since(2)
        public Snapshot snapshot() {
            return super.snapshot();
        }
    }

    @Test
    void snapshotHasTheDataTimersAndKeysOfItsCapture() throws IOException {
        ServiceDriver node = new ServiceDriver(Alarms.class, new Cyclic());
        node.apply("huck.once", "before", "ring", "a");
        node.apply("set", "a", 0);
        Map<String, Long> checksum = node.checksum();
        Snapshot snapshot = node.machine.snapshot();
        assertFalse(snapshot.isBlocking());
        node.apply("huck.once", "after", "ring", "a");
        node.machine.tick(node);

        ServiceDriver restored = new ServiceDriver(Alarms.class, new Cyclic()).restore(snapshot);
        assertEquals(Set.of("snapshot", "pending timers", "idempotency keys"), checksum.keySet());
        assertEquals(checksum, restored.checksum());
        assertEquals(1, restored.metric("rings"));
    }

    @Test
    void serviceInJsonChangesItsSnapshotsOnlyWithANewVersion() throws IOException {
        ServiceDriver old = new ServiceDriver(Alarms.class, new Alarms.InHeap());
        old.apply("ring", "a");
        ServiceDriver unversioned = new ServiceDriver(Alarms.class, new Binary());
        assertTrue(unversioned.conflictsWith(old).contains("snapshot() @Since(2)"));
        assertFails(IOException.class, "@Since", () -> unversioned.restore(old.machine.snapshot()));

        ServiceDriver migrated = new ServiceDriver(Alarms.class, new Migrated()).restore(old.machine.snapshot());
        assertArrayEquals(
                ServiceDriver.bytesOf(old.machine.snapshot()), ServiceDriver.bytesOf(migrated.machine.snapshot()));
        migrated.useVersion(2);
        assertFalse(migrated.machine.snapshot().isBlocking());
        assertEquals(
                1,
                new ServiceDriver(Alarms.class, new Migrated())
                        .restore(migrated.machine.snapshot())
                        .metric("rings"));
    }

    @Tag("ci")
    @Timeout(120)
    @Test
    void dataAndKeysSurviveARollingMigrationARestartAndALeaderChange() {
        try (TestCluster cluster =
                TestCluster.of(3, () -> Alarms.machine(false)).start()) {
            Calls.withKey(cluster.as(Alarms.class), "key").ring("a");
            cluster.upgrade(() -> Machines.of(Alarms.class, new Migrated()));
            for (int node = 0; node < 3; node++) {
                try {
                    cluster.node(node).snapshot().toCompletableFuture().join();
                } catch (CompletionException e) {
                    // The node may have taken this snapshot by itself.
                    assertEquals("ERR Nothing new to snapshot", e.getCause().getMessage());
                }
            }
            List.of(0, 1, 2).forEach(cluster::kill);
            List.of(0, 1, 2).forEach(cluster::restart);
            cluster.killLeader();
            Alarms alarms = cluster.as(Alarms.class);
            Calls.withKey(alarms, "key").ring("a");
            assertEquals(1, alarms.rings("a"));
        }
    }
}
