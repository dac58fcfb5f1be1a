package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.disk.DirectoryCrashModel;
import dev.huck.raft.testkit.log.disk.DirectoryTrees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes a log store at random and simulates a crash after every disk operation, including those during recovery. The
 * files that each crash leaves are opened and checked. Occasionally the run continues from those files.
 */
final class CrashInjectionRun {
    private static final int CHANGES_PER_LIFE = 12;
    private static final int POWER_CUTS_PER_STEP = 2;

    /** On average, the run continues from the files of one in this many crashes. */
    private static final int CRASHES_PER_LIFE = 60;

    /** One in this many recovered logs is also tested with an append. */
    private static final int APPEND_CHECK_INTERVAL = 3;

    private final LogStoreProvider provider;
    private final WatchedStores watched;
    private final Path folder;
    private final Durability durability;
    private final Random random;
    private int crashes;

    /**
     * @param folder an empty folder
     * @param seed the seed of all random choices in the run
     */
    CrashInjectionRun(LogStoreProvider provider, WatchedStores watched, Path folder, Durability durability, long seed) {
        this.provider = provider;
        this.watched = watched;
        this.folder = folder;
        this.durability = durability;
        this.random = new Random(seed);
    }

    /** Runs until the given number of crashes has been simulated. */
    void run(int maxCrashes) throws IOException {
        StoreLifetime life = new StoreLifetime(
                folder.resolve("life"), new DirectoryCrashModel(), new AllowedCrashStates(new LogContents()));
        while (crashes < maxCrashes) {
            life = life.live();
        }
    }

    /** The lifetime of one store instance, from opening to a crash. */
    private final class StoreLifetime implements FaultInjectingDisk.DiskOperationListener {
        private final Path directory;
        private final FaultInjectingDisk disk;
        private final AllowedCrashStates history;
        private String currentChange = "open";
        private @Nullable StoreLifetime next;
        private @Nullable Throwable problem;

        StoreLifetime(Path directory, DirectoryCrashModel state, AllowedCrashStates history) {
            this.directory = directory;
            this.disk = new FaultInjectingDisk(directory, state, this);
            this.history = history;
        }

        StoreLifetime live() throws IOException {
            try (LogStore store = watched.open(directory, durability, disk)) {
                rethrow();
                for (int i = 0; i < CHANGES_PER_LIFE && next == null; i++) {
                    LogChange change = LogChange.random(random, history.current(), LogChange.ChangeSize.SMALL);
                    currentChange = change.toString();
                    history.begin(change);
                    change.applyTo(store);
                    disk.afterChange(); // This call picks up disk changes that the store did not report.
                    rethrow();
                    history.end();
                }
                currentChange = "close";
            } catch (IOException e) {
                rethrow(); // If a problem was recorded, it is the real cause of this exception.
                throw e;
            }
            rethrow();
            if (next == null) {
                return new StoreLifetime(directory, disk.state(), history);
            }
            DirectoryTrees.delete(directory);
            return next;
        }

        /**
         * Throws the recorded problem. Problems are not thrown within a disk operation, because the store might catch
         * them.
         */
        private void rethrow() {
            if (problem != null) {
                throw new AssertionError(problem.getMessage(), problem);
            }
        }

        @Override
        public void step(DirectoryCrashModel state, boolean written) {
            if (problem != null) {
                return;
            }
            try {
                if (written) {
                    crash("the process was killed", state.afterKill(), history.afterKill(), history::killedAt);
                    crash(
                            "the process was killed during a write",
                            state.afterKillDuringWrite(random),
                            history.afterKill(),
                            AllowedCrashStates::new);
                }
                for (int i = 0; i < POWER_CUTS_PER_STEP; i++) {
                    crash(
                            "the power failed",
                            state.afterPowerCut(random),
                            history.afterPowerCut(),
                            AllowedCrashStates::new);
                }
            } catch (IOException | RuntimeException | Error e) {
                problem = e;
            }
        }

        private void crash(
                String what,
                DirectoryCrashModel left,
                List<LogContents> allowed,
                Function<LogContents, AllowedCrashStates> historyOf)
                throws IOException {
            Path copy = folder.resolve("crash" + crashes++);
            left.writeTo(copy);
            LogContents found;
            try {
                found = open(copy, allowed);
            } catch (IOException | RuntimeException | Error e) {
                throw new AssertionError("in '" + currentChange + "' " + what + "; then: " + e.getMessage(), e);
            }
            DirectoryTrees.delete(copy);
            if (next == null && random.nextInt(CRASHES_PER_LIFE) == 0) {
                left.writeTo(copy);
                next = new StoreLifetime(copy, left, historyOf.apply(found));
            }
        }
    }

    /** Checks the log that a crash has left and, occasionally, that entries can be appended to it. */
    private LogContents open(Path directory, List<LogContents> allowed) throws IOException {
        LogContents found;
        LogContents expected;
        boolean checksAppend = random.nextInt(APPEND_CHECK_INTERVAL) == 0;
        try (LogStore store = provider.open(directory, durability)) {
            found = LogContents.of(store);
            if (!allowed.contains(found)) {
                throw new AssertionError("found " + found + ", expected " + allowed.get(allowed.size() - 1)
                        + (allowed.size() == 1 ? "" : " or an earlier state"));
            }
            expected = new LogContents(found);
            if (checksAppend) {
                long next = found.last().index() + 1;
                LogChange more = new LogChange.Append(
                        LogStoreFixture.entries(next, next + 1, found.last().term() + 1));
                more.applyTo(store);
                more.applyTo(expected);
            }
        }
        if (checksAppend) {
            try (LogStore store = provider.open(directory, durability)) {
                assertEquals(expected, LogContents.of(store), "contents after two more entries");
            }
        }
        return found;
    }
}
