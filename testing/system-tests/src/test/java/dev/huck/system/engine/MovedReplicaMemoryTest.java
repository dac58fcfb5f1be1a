package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.json.Machines;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a client which stays connected does not keep a replica that has moved away in its node's heap. */
@Tag("ci")
class MovedReplicaMemoryTest {
    private static final List<WeakReference<Counter>> WRITTEN = new CopyOnWriteArrayList<>();

    @RegisterExtension
    static final TestCluster CLUSTER =
            TestCluster.of(2, MovedReplicaMemoryTest::machine).options(options -> options.backend("memory"));

    static final class Counter {
        long count;
    }

    private static Machine machine() {
        return Machines.json(
                new Counter(),
                commands -> commands.write("add", (counter, context, command) -> {
                    WRITTEN.add(new WeakReference<>(counter));
                    return ++counter.count;
                }));
    }

    @Test
    void stateOfAMovedReplicaIsCollected() throws Exception {
        Groups groups = CLUSTER.node(0).groups();
        done(groups.create("g", Groups.DEFAULT, ids(CLUSTER, 0)));
        try (RespTestClient client =
                new RespTestClient(Integer.parseInt(CLUSTER.node(0).address().split(":")[1]))) {
            assertEquals("OK", client.call("RAFT", "GROUP", "USE", "g"));
            assertEquals(1L, client.call("ADD"));
            done(groups.place("g", ids(CLUSTER, 1)));

            Await.until("the first replica's state to be collected", () -> {
                System.gc();
                return WRITTEN.get(0).refersTo(null);
            });
            assertEquals(2L, client.call("ADD"));
        }
    }
}
