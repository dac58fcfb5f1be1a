package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The fixture for {@link LogStoreContract}: an open store in a new directory. */
public abstract class LogStoreFixture {
    private static final String SEED = "huck.log.seed";
    private static final String FULL = "huck.log.full";
    /** System property: seconds after which an operation that should be instant counts as a deadlock. */
    static final String TIMEOUT_PROPERTY = "huck.log.patience";

    private @Nullable Path temporary;
    private @Nullable LogStore open;

    /** Lets the contract classes share this fixture. */
    protected LogStoreFixture() {}

    /**
     * Returns the provider of the store under test.
     *
     * @return the provider that opens the store
     */
    protected abstract LogStoreProvider provider();

    /**
     * Override this to damage the store's files. Otherwise the tests with damaged stores are skipped.
     *
     * @return empty by default
     */
    protected Optional<LogStoreFaults> faults() {
        return Optional.empty();
    }

    /**
     * Override this to report each of the store's disk operations. Otherwise the tests that crash after each disk
     * operation, or make one fail, are skipped.
     *
     * @return empty by default
     */
    protected Optional<WatchedStores> watched() {
        return Optional.empty();
    }

    /**
     * The JVM options that the store needs, for tests that start and kill processes.
     *
     * @return options of {@code java}
     */
    protected List<String> jvmOptions() {
        return List.of();
    }

    /**
     * Override this to return true if the random tests take too long for every build. The tests then still try each
     * kind of crash and damage at each durability level, but fewer times. {@code -Dhuck.log.full=true} runs them at
     * their full size anyway.
     *
     * @return false by default
     */
    protected boolean isBrief() {
        return false;
    }

    final boolean runsBriefly() {
        return isBrief() && !Boolean.getBoolean(FULL);
    }

    /**
     * Opens the store of the test.
     *
     * @param directory a temporary directory from JUnit
     * @throws IOException if the store can't be opened
     */
    @BeforeEach
    public final void openStore(@TempDir Path directory) throws IOException {
        temporary = directory;
        open = provider().open(directory(), Durability.HIGH);
    }

    /**
     * Closes the store of the test.
     *
     * @throws IOException if the store can't be closed
     */
    @AfterEach
    public final void closeStore() throws IOException {
        if (open != null) {
            open.close();
        }
    }

    /** The store's directory, which the store itself has to create. */
    final Path directory() {
        return inTemporary("the store").resolve("log");
    }

    final Path inTemporary(String name) {
        if (temporary == null) {
            throw new IllegalStateException("no test is running");
        }
        return temporary.resolve(name);
    }

    final LogStore store() {
        if (open == null) {
            throw new IllegalStateException("no test is running");
        }
        return open;
    }

    /** An operation on the store. */
    interface StoreAction {
        void run() throws IOException;
    }

    /**
     * Runs an operation that deadlocks if the store holds a lock in the wrong place. A deadlocked store is not closed,
     * because closing might deadlock too.
     *
     * @param otherwise the failure message if the operation does not finish in time
     */
    final void runWithTimeout(String otherwise, StoreAction step) throws IOException {
        FutureTask<@Nullable Void> task = new FutureTask<>(() -> {
            step.run();
            return null;
        });
        Thread thread = new Thread(task, "a store under test");
        thread.setDaemon(true);
        thread.start();
        try {
            task.get(Integer.getInteger(TIMEOUT_PROPERTY, 30), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            open = null;
            throw new AssertionError(otherwise, e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof IOException failed) {
                throw failed;
            }
            throw cause instanceof Error error ? error : new AssertionError(cause);
        }
    }

    /** Closes the store and opens it again. */
    final LogStore reopen() throws IOException {
        return reopen(Durability.HIGH);
    }

    final LogStore reopen(Durability durability) throws IOException {
        closeStore();
        LogStore fresh = provider().open(directory(), durability);
        open = fresh;
        return fresh;
    }

    /** Whether the store is durable, so that tests can reopen it. */
    final boolean durable() {
        return provider().isDurable();
    }

    /** Skips the test unless the store is durable. */
    final void assumeDurable() {
        assumeTrue(
                durable(),
                () -> provider().name() + " can't be reopened: its provider says that it is not durable (isDurable)");
    }

    /** Chooses a random seed and prints it, so that the run can be repeated. */
    static long seed(String run) {
        Long chosen = Long.getLong(SEED);
        long seed = chosen == null ? new Random().nextLong() : chosen;
        System.out.println(run + ": seed " + seed + ", repeat with -D" + SEED + "=" + seed);
        return seed;
    }

    /** Skips the test unless the subclass has overridden a method. */
    final void assumeOverridden(boolean isOverridden, String method) {
        assumeTrue(isOverridden, () -> "the test of " + provider().name() + " does not override " + method);
    }

    /** An entry whose payload contains its index and term. */
    static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, (index + "@" + term).getBytes(StandardCharsets.US_ASCII));
    }

    /** Consecutive entries of one term. */
    static List<LogEntry> entries(long from, long to, long term) {
        return LongStream.rangeClosed(from, to).mapToObj(i -> entry(i, term)).toList();
    }

    /** Reads all entries from an index on. */
    static List<LogEntry> read(LogStore store, long from) throws IOException {
        List<LogEntry> read = new ArrayList<>();
        assertEquals(
                store.read(from, read::add),
                read.size(),
                "read() returns the number of entries that it passed to the sink");
        return read;
    }

    static void assertEntries(List<LogEntry> expected, List<LogEntry> found) {
        assertEquals(
                expected.stream().map(LogStoreFixture::describe).toList(),
                found.stream().map(LogStoreFixture::describe).toList());
    }

    /** Checks that the store has exactly this base and these entries. */
    static void assertHolds(LogStore store, LogPosition base, List<LogEntry> expected) throws IOException {
        assertEquals(base, store.base(), "base");
        assertEntries(expected, read(store, base.index() + 1));
        LogEntry newest = expected.isEmpty() ? null : expected.get(expected.size() - 1);
        assertEquals(newest == null ? base : new LogPosition(newest.index(), newest.term()), store.last(), "last");
    }

    private static String describe(LogEntry entry) {
        return entry.index() + "@" + entry.term() + ":" + new String(entry.payload(), StandardCharsets.ISO_8859_1);
    }
}
