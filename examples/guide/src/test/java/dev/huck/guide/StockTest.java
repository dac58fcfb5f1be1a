package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StockTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Stock::machine);

    @Test
    void nothingIsSoldTwice() {
        cluster.send("add", "chair", 2);
        assertEquals(new Result.Error("ERR the count must be from 1 to 1000000"), cluster.send("take", "chair", -1));
        assertEquals(1, cluster.send("take", "chair", 1).asLong());
        int killed = cluster.killLeader();
        assertEquals(0, cluster.send("take", "chair", 1).asLong());
        assertEquals(new Result.Error("SOLDOUT only 0 pieces are left"), cluster.send("take", "chair", 1));
        cluster.restart(killed);
    }
}
