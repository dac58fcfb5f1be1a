package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class MeasuredBankTest {

    @Test
    void wrapperAddsAMetric(@TempDir Path folder) throws Bank.Overdrawn {
        try (Node node = Node.open(folder, "127.0.0.1:0", MeasuredBank::new);
                Client client = node.client()) {
            client.as(Bank.class).transfer("anna", "ben", 30);
            Metric reserve =
                    node.machineMeasurements().toCompletableFuture().join().get(0);
            assertEquals("bank_reserve", reserve.name());
            assertEquals(999_970, reserve.samples().get(0).value());
        }
    }

    interface Bell {
        @Write
        int ring();
    }

    static final class CountingBell implements Bell {
        private int rings;

        @Override
        public int ring() {
            return ++rings;
        }
    }

    private record MinimalWrapper(Machine inner) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            inner.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return inner.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            inner.restore(in);
        }
    }

    @Test
    void wrapperThatHidesItsMachineIsRefused(@TempDir Path folder) {
        HuckException refused = assertThrows(
                HuckException.StartFailed.class,
                () -> Node.open(
                        folder, "127.0.0.1:0", () -> new MinimalWrapper(Machines.of(Bell.class, new CountingBell()))));
        assertTrue(refused.getMessage().contains("extend ForwardingMachine"), refused.getMessage());
    }
}
