package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(60)
class MeasuredBankTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.huck");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void recordTheLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(log);
    }

    private List<String> warningsAboutWrappers() {
        return List.copyOf(log.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("ForwardingMachine"))
                .toList();
    }

    @Test
    void wrapperAddsAMetricWithoutAWarning(@TempDir Path folder) throws Bank.Overdrawn {
        try (Node node = Node.open(folder, "127.0.0.1:0", MeasuredBank::new);
                Client client = node.client()) {
            client.as(Bank.class).transfer("anna", "ben", 30);
            Metric reserve =
                    node.machineMeasurements().toCompletableFuture().join().get(0);
            assertEquals("bank_reserve", reserve.name());
            assertEquals(999_970, reserve.samples().get(0).value());
        }
        assertEquals(List.of(), warningsAboutWrappers());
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
    void serviceThatTheNodeCanNotFindWarnsOnce(@TempDir Path folder) {
        try (Node node = Node.open(
                        folder, "127.0.0.1:0", () -> new MinimalWrapper(Machines.of(Bell.class, new CountingBell())));
                Client client = node.client()) {
            Bell bell = client.as(Bell.class);
            assertEquals(List.of(1, 2), List.of(bell.ring(), bell.ring()));
        }
        List<String> warnings = warningsAboutWrappers();
        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.get(0).contains("CountingBell"), warnings.get(0));
    }
}
