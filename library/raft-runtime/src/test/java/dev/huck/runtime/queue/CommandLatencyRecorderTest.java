package dev.huck.runtime.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.metrics.SlowLog;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.FaultyCounterMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which commands are recorded in {@code SLOWLOG}. */
class CommandLatencyRecorderTest {
    private static final long LONG = 20_000_000;

    private final CommandProcessingFixture shell;
    private final SlowLog log = new SlowLog();
    private final CommandLatencyRecorder times;

    CommandLatencyRecorderTest() throws IOException {
        shell = new CommandProcessingFixture();
        times = new CommandLatencyRecorder(
                new NodeMetrics(),
                log,
                new ReplicatedState(
                        MachineSource.inHeap(() -> new FaultyCounterMachine(() -> false)),
                        shell.snapshots,
                        () -> 0,
                        () -> 0),
                shell.environment);
    }

    @BeforeEach
    void send() {
        shell.connect().send("add 1", "add 2", "add 3");
    }

    private void run(long nanos) {
        times.begin();
        shell.manualThread.advanceTime(nanos);
        times.ran(shell.loop.take());
    }

    @Test
    void onlyLongRunningCommandIsLogged() {
        run(1);
        run(LONG);
        run(1);
        assertEquals(1, log.size());
        assertEquals("2", new String(log.newest(1).get(0).words().get(1), StandardCharsets.UTF_8));
        assertEquals(LONG / 1_000, log.newest(1).get(0).micros());
    }

    @Test
    void otherWorkOfMachineThreadIsNotCounted() {
        run(1);
        times.pause();
        shell.manualThread.advanceTime(LONG);
        run(1);
        assertEquals(0, log.size());
    }
}
