package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.StateComparisons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Upgrades the nodes of a released coordinator one by one, while two sessions pass a lock back and forth. */
@Tag("long")
class CoordinatorRollingUpgradeIT {

    @ParameterizedTest
    @EnumSource
    void holdersWaitersAndTokensSurviveEachStep(Engine engine, @TempDir Path folder) throws Exception {
        List<String> released = RecordedReleaseFiles.newest().coordinatorCommand(engine);
        try (ClusterProcesses cluster = engine.cluster(folder).launcher("coordinator")) {
            NodeProcess first =
                    cluster.prepare(cluster.options()).program(released).start();
            for (int voters = 2; voters <= 3; voters++) {
                cluster.prepare(cluster.options())
                        .withOption("-j", first.address())
                        .program(released)
                        .start();
                cluster.awaitVoters(voters);
            }
            SampleData.COORDINATOR.writeWithSnapshots(cluster.nodes(), Layout.ONE_GROUP);
            ContendedLock lock = new ContendedLock(first);
            first.askWithRetry("BLOB", "PUT", "/registered", "address", "SESSION", lock.session(0));

            for (NodeProcess upgraded : cluster.nodes()) {
                assertEquals(0, upgraded.terminate(), upgraded.stderr());
                upgraded.useCurrentBuild().start();
                cluster.awaitCaughtUp();
                SampleData.COORDINATOR.write(upgraded, Layout.ONE_GROUP, "at" + upgraded.port());
                for (NodeProcess leader : cluster.nodes()) {
                    RollingUpgradeIT.transferLeadership(cluster, leader);
                    lock.passToWaiter(cluster.others(leader).get(0));
                }
            }

            Await.until("the newest protocol", () -> RollingUpgradeIT.hasNewestProtocol(first, "default"));
            lock.passToWaiter(first);
            assertInstanceOf(List.class, first.askWithRetry("KEY", "GET", "/registered"));
            assertInstanceOf(Long.class, first.askWithRetry("SESSION", "CLOSE", lock.session(0)));
            assertNull(first.askWithRetry("KEY", "GET", "/registered"));
            StateComparisons.assertNoAlarm(cluster);
        }
    }

    /** A lock with one holder and one waiter. The two sessions take turns in making the numbered requests. */
    private static final class ContendedLock {
        private final List<String> sessions;
        private int heldRequest = 1;
        private long token;

        ContendedLock(NodeProcess node) throws IOException {
            sessions = List.of(openSession(node), openSession(node));
            readGrantAndQueueWaiter(node);
        }

        private static String openSession(NodeProcess node) throws IOException {
            return assertInstanceOf(String.class, node.askWithRetry("SESSION", "OPEN", "TTL", 3600));
        }

        String session(int request) {
            return sessions.get(request % 2);
        }

        void passToWaiter(NodeProcess node) throws IOException {
            // The reply is 0 if the command was repeated after UNKNOWN.
            assertInstanceOf(Long.class, node.askWithRetry("LOCK", "RELEASE", "/lock", token));
            heldRequest++;
            String state = String.valueOf(node.askWithRetry("LOCK", "GET", "/lock"));
            assertTrue(state.contains(session(heldRequest)) && state.contains("waiters, []"), state);
            readGrantAndQueueWaiter(node);
        }

        private void readGrantAndQueueWaiter(NodeProcess node) throws IOException {
            long previous = token;
            token = assertInstanceOf(
                    Long.class,
                    node.askWithRetry(
                            "LOCK", "ACQUIRE", "/lock", "SESSION", session(heldRequest), "REQUEST", heldRequest));
            assertTrue(token > previous, token + " follows " + previous);
            int next = heldRequest + 1;
            assertNull(
                    node.askWithRetry("LOCK", "ACQUIRE", "/lock", "SESSION", session(next), "REQUEST", next, "QUEUE"));
        }
    }
}
