package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that a diverged node discards its own snapshots, but never a snapshot that it has received from another node.
 */
final class StateMachineRebuilderTest {
    private static final long BACK_OFF = TimeUnit.SECONDS.toNanos(1);

    /** Returns a node that has applied some entries and has captured a snapshot that is not written yet. */
    private static CommandProcessingFixture capturing(int entries) throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        for (int i = 0; i < entries; i++) {
            shell.commit("inc");
        }
        shell.takeSnapshot();
        shell.manualThread.run();
        return shell;
    }

    private static void receiveSnapshot(CommandProcessingFixture shell, int entries) throws IOException {
        CommandProcessingFixture leader = capturing(entries);
        leader.files.run();
        SnapshotInfo sent = leader.snapshots.newest();
        byte[] bytes = leader.snapshots.read(sent, 0, (int) sent.length());
        shell.snapshots.receive(sent.position(), sent.length(), 0, bytes);
    }

    private static void assertRebuiltFrom(long index, CommandProcessingFixture shell) {
        shell.manualThread.advanceTime(BACK_OFF);
        assertEquals(
                List.of(index),
                shell.snapshots.all().stream()
                        .map(info -> info.position().index())
                        .toList());
        assertEquals(index, shell.machines.appliedIndex());
    }

    @Test
    void snapshotReceivedBeforeDivergenceIsHandledIsKept() throws IOException {
        CommandProcessingFixture shell = capturing(2);
        shell.files.run();
        shell.machines.onLocalDivergence(1, 0, false);
        receiveSnapshot(shell, 5);
        shell.manualThread.run();
        assertRebuiltFrom(5, shell);
    }

    @Test
    void rebuildKeepsReceivedSnapshotButDiscardsOwnSnapshotInProgress() throws IOException {
        CommandProcessingFixture shell = capturing(2);
        shell.machines.onLocalDivergence(1, 0, false);
        shell.manualThread.run();
        shell.files.run();
        receiveSnapshot(shell, 5);
        assertRebuiltFrom(5, shell);
    }
}
