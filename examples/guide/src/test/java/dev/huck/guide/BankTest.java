package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BankTest {
    @Test
    @Tag("ci")
    void transferSurvivesTheLeader() throws Bank.Overdrawn {
        try (TestCluster cluster = TestCluster.of(3, BankTest::machine).start()) {
            Bank bank = cluster.as(Bank.class);
            assertEquals(1, bank.transfer("anna", "ben", 30).number());
            cluster.killLeader();
            assertThrows(Bank.Overdrawn.class, () -> bank.transfer("ben", "anna", 31));
            assertEquals(30, bank.balance("ben"));
        }
    }

    @Test
    @Tag("ci")
    void nodesAgreeInAStorm() {
        Storm.of(BankTest::machine)
                .calls(Bank.class, (bank, random) -> bank.transfer("anna", "ben", random.nextInt(10_000)))
                .seeds(3)
                .run();
    }

    private static Machine machine() {
        return Machines.of(Bank.class, new Bank.Accounts());
    }
}
