package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.json.Calls;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallsTest {
    @Test
    void repeatedRequestIsPaidOnce() throws Bank.Overdrawn {
        try (TestCluster cluster = TestCluster.of(1, () -> Machines.of(Bank.class, new Bank.Accounts()))
                        .start();
                Client writer = cluster.node(cluster.leader()).client()) {
            String requestId = "order-17";
            Bank.Receipt first = Calls.withKey(writer.as(Bank.class), requestId).transfer("anna", "ben", 30);

            Bank bank = cluster.as(Bank.class);
            Bank.Receipt receipt = Calls.withKey(bank, requestId).transfer("anna", "ben", 30);
            assertEquals(first, receipt);

            long balance = Calls.with(bank, Consistency.LOW).balance("ben");
            assertEquals(30, balance);

            ReadOptions recent = ReadOptions.at(Consistency.LOW).maxStale(Duration.ofSeconds(1));
            Bank view = Calls.with(bank, recent.minIndex(writer.lastIndex()));
            assertEquals(30, view.balance("ben"));
        }
    }
}
