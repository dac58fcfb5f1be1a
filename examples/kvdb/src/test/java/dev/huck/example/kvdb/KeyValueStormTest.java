package dev.huck.example.kvdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class KeyValueStormTest {
    @Test
    void databaseSurvivesCrashesWithItsRealStore() {
        Storm storm = Storm.of(KeyValueDatabase::new).commands(KeyValueStormTest::command);
        storm.seeds(2).run();
    }

    @Test
    void killedLeaderOfATestClusterReopensItsStore() {
        try (TestCluster cluster = TestCluster.of(1, KeyValueDatabase::new).start()) {
            cluster.send("set", "a", 1);
            cluster.node(0).snapshot().toCompletableFuture().join();
            cluster.send("set", "b", 2);
            cluster.restart(cluster.killLeader());
            assertEquals(2, cluster.send("dbsize").asLong());
        }
    }

    private static Command command(RandomGenerator random) {
        String key = "key" + random.nextInt(20);
        return switch (random.nextInt(6)) {
            case 0 -> Command.of("set", key, random.nextInt(100), "ex", 1 + random.nextInt(3));
            case 1 -> Command.of("del", key);
            case 2 -> Command.of("get", key);
            case 3 -> Command.of("keys", "key1*");
            default -> Command.of("set", key, random.nextInt(100));
        };
    }
}
