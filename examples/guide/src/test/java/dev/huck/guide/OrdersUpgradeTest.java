package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.json.Machines;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("SameNameButDifferent") // two releases of one program
@Tag("ci")
class OrdersUpgradeTest {
    interface Before {
        @Write
        void order(Line line);

        record Line(String sku, int qty) {}

        final class State implements Before {
            int pieces;

            @Override
            public void order(Line line) {
                pieces += line.qty();
            }
        }

        static Machine machine() {
            return Machines.of(Before.class, new State());
        }
    }

    interface After {
        @Write
        @Formerly("order")
        void place(Line line);

        record Line(String sku, @Formerly("qty") int quantity) {}

        @Read
        int pieces();

        final class State implements After {
            int pieces;

            @Override
            public void place(Line line) {
                pieces += line.quantity();
            }

            @Override
            public int pieces() {
                return pieces;
            }
        }

        static Machine machine() {
            return Machines.of(After.class, new State());
        }
    }

    @Test
    void renamingKeepsTheOrders() {
        try (TestCluster cluster = TestCluster.of(3, Before::machine).start()) {
            cluster.as(Before.class).order(new Before.Line("chair", 2));
            cluster.upgrade(After::machine);
            assertEquals(2, cluster.as(After.class).pieces());
        }
    }
}
