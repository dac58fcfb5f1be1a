package dev.huck.raft.core.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.host.SlowLog;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.TestMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which commands are recorded in {@code SLOWLOG}. */
class CommandTimesTest {
    private static final long LONG = 20_000_000;

    private final Shell shell;
    private final SlowLog log = new SlowLog();
    private final CommandTimes times;

    CommandTimesTest() throws IOException {
        shell = new Shell();
        times = new CommandTimes(
                new Metrics(),
                log,
                new MachineState(() -> new TestMachine(() -> false), shell.snapshots, () -> 0, () -> 0),
                shell.environment);
    }

    @BeforeEach
    void send() {
        shell.connect().send("add 1", "add 2", "add 3");
    }

    private void run(long nanos) {
        times.begin();
        shell.stage.pass(nanos);
        times.ran(shell.loop.take());
    }

    @Test
    void onlyTheCommandThatTookLongIsSlow() {
        run(1);
        run(LONG);
        run(1);
        assertEquals(1, log.size());
        assertEquals("2", new String(log.newest(1).get(0).words().get(1), StandardCharsets.UTF_8));
        assertEquals(LONG / 1_000, log.newest(1).get(0).micros());
    }

    @Test
    void whatElseTheMachineDoesIsNotCounted() {
        run(1);
        times.pause();
        shell.stage.pass(LONG);
        run(1);
        assertEquals(0, log.size());
    }
}
