package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.core.testing.Shell;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class SnapshotPlanTest {
    /**
     * Otherwise the end of one snapshot would complete requests that were made after the next snapshot was captured.
     */
    @Test
    void oneSnapshotIsTakenAtATime() throws IOException {
        Shell shell = new Shell();
        SnapshotPlan plan = new SnapshotPlan(Long.MAX_VALUE, shell.machines);
        shell.commit("inc");
        plan.take();
        shell.stage.run();
        shell.commit("inc");
        plan.take();
        shell.stage.run();
        shell.files.run();
        assertEquals(1, shell.snapshots.newest().position().index());
    }
}
