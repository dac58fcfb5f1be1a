package dev.huck.runtime.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class SnapshotSchedulerTest {
    /**
     * Otherwise the end of one snapshot would complete requests that were made after the next snapshot was captured.
     */
    @Test
    void onlyOneSnapshotIsTakenAtATime() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        SnapshotScheduler plan = new SnapshotScheduler(shell.host, () -> Long.MAX_VALUE, shell.newServer());
        shell.commit("inc");
        plan.take();
        shell.manualThread.run();
        shell.commit("inc");
        plan.take();
        shell.manualThread.run();
        shell.files.run();
        assertEquals(1, shell.snapshots.newest().position().index());
    }
}
