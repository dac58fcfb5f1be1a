package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.disk.DirectoryCrashModel;
import dev.huck.raft.testkit.log.disk.FileCrashModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests a log store with a single failing disk operation. As real operating systems do, the disk then drops the data
 * that it could not write, still returns that data to readers, and reports success for later syncs.
 */
final class IoFailureRun {
    private static final int CHANGES = 12;
    private static final int CHANGES_PER_SYNC = 4;

    private final WatchedStores watched;
    private final Path directory;
    private final Durability durability;
    private final long seed;
    private final FaultInjectingDisk disk;
    private AllowedCrashStates history = new AllowedCrashStates(new LogContents());
    private String currentChange = "open";

    /**
     * @param directory the store's directory, which does not exist yet
     * @param seed the seed of the changes, which are the same whichever operation fails
     */
    IoFailureRun(WatchedStores watched, Path directory, Durability durability, long seed) {
        this.watched = watched;
        this.directory = directory;
        this.durability = durability;
        this.seed = seed;
        this.disk = new FaultInjectingDisk(
                directory, new DirectoryCrashModel(), FaultInjectingDisk.DiskOperationListener.NONE);
    }

    /**
     * Changes the store until one disk operation fails, and checks the store afterwards.
     *
     * @param step the number of the disk operation that fails, from 0
     * @return false if there were not that many operations
     */
    boolean run(int step) throws IOException {
        disk.fail(step);
        try {
            changeUntilItFails();
            if (disk.hasFailed()) {
                recoverAndAppend();
            }
            return disk.hasFailed();
        } catch (IOException | RuntimeException | Error e) {
            throw new AssertionError(
                    "after disk operation " + step + " failed in '" + currentChange + "' at " + durability + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private void changeUntilItFails() throws IOException {
        LogStore store;
        try {
            store = watched.open(directory, durability, disk);
        } catch (IOException e) {
            assertTrue(disk.hasFailed(), () -> "the store can't be opened, although no disk operation failed: " + e);
            return;
        }
        try (store) {
            Random random = new Random(seed);
            for (int i = 0; i < CHANGES; i++) {
                LogChange change = i % CHANGES_PER_SYNC == CHANGES_PER_SYNC - 1
                        ? new LogChange.Sync()
                        : LogChange.random(random, history.current(), LogChange.ChangeSize.SMALL);
                currentChange = change.toString();
                history.begin(change);
                try {
                    change.applyTo(store);
                } catch (IOException e) {
                    assertTrue(disk.hasFailed(), () -> "a change was refused, although no disk operation failed: " + e);
                    checkFailureIsPermanent(store);
                    return;
                }
                history.end();
                if (disk.hasFailed()) {
                    assertPowerCutLeaves(history.afterPowerCut()); // the store has reported success
                    return;
                }
            }
        }
    }

    /**
     * Checks that after a failure the store refuses all changes without accessing the disk again, because the disk
     * might falsely report success.
     */
    private void checkFailureIsPermanent(LogStore store) throws IOException {
        int begun = disk.startedOperations();
        LogContents left = LogContents.of(store);
        assertAmong(history.afterKill(), left, "contents after the failure");
        LogPosition last = left.last();
        List<LogChange> changes = new ArrayList<>(List.of(
                new LogChange.Sync(),
                new LogChange.Append(LogStoreFixture.entries(last.index() + 1, last.index() + 1, last.term() + 1)),
                new LogChange.Reset(LogPosition.START),
                new LogChange.Sync()));
        if (!left.entries().isEmpty()) {
            changes.add(new LogChange.TruncateSuffix(last.index()));
            changes.add(new LogChange.TruncatePrefix(last.index()));
        }
        for (LogChange change : changes) {
            assertThrows(IOException.class, () -> change.applyTo(store), () -> change + " after the failure");
        }
        assertEquals(begun, disk.startedOperations(), "disk operations: there must be none after a failure");
        assertEquals(left, LogContents.of(store), "contents after refused changes");
    }

    /**
     * Recovers as the engine does: reopens the store, drops the entries that may not be on disk, syncs, and relies on
     * the result.
     */
    private void recoverAndAppend() throws IOException {
        LogContents expected;
        try (LogStore store = watched.open(directory, durability, disk)) {
            expected = LogContents.of(store);
            assertAmong(history.afterKill(), expected, "contents when reopened");
            long keep = Math.max(history.durableIndex(), expected.base().index());
            if (expected.last().index() > keep) {
                store.truncateSuffix(keep + 1);
                expected.truncateSuffix(keep + 1);
            }
            store.sync();
            LogPosition last = expected.last();
            LogChange more =
                    new LogChange.Append(LogStoreFixture.entries(last.index() + 1, last.index() + 3, last.term() + 1));
            more.applyTo(store);
            more.applyTo(expected);
            store.sync();
        }
        assertPowerCutLeaves(List.of(expected));
    }

    private void assertPowerCutLeaves(List<LogContents> allowed) throws IOException {
        for (FileCrashModel.SurvivalRate survival :
                List.of(FileCrashModel.SurvivalRate.NOTHING, FileCrashModel.SurvivalRate.HALF)) {
            Path left = directory.resolveSibling(directory.getFileName() + "-with-" + survival);
            DirectoryCrashModel state = disk.state().afterPowerCut(new Random(seed), survival);
            state.writeTo(left);
            FaultInjectingDisk next =
                    new FaultInjectingDisk(left, state, FaultInjectingDisk.DiskOperationListener.NONE);
            try (LogStore store = watched.open(left, durability, next)) {
                assertAmong(allowed, LogContents.of(store), "contents after a power failure");
            }
        }
    }

    private static void assertAmong(List<LogContents> allowed, LogContents found, String what) {
        assertTrue(
                allowed.contains(found), () -> what + ": " + found + ", expected " + allowed.get(allowed.size() - 1));
    }
}
