package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One import into all groups of a cluster, which are numbered as in {@link CommandSplitter}. Each group has its own session,
 * queue and sending thread, and so its own position.
 */
final class ClusterImport {
    private static final long POLL_INTERVAL_MILLIS = 500;

    /** Every command advances the position of all groups. The groups that it does not concern record that at most this often. */
    private static final long POSITION_INTERVAL_MILLIS = 100;

    /** The work of a thread. */
    interface Task {
        void run() throws Exception;
    }

    private final List<RedisImportSession> sessions = new ArrayList<>();
    private final List<MigrationBatchQueue> queues = new ArrayList<>();
    /** The position of each group that has all dumps. */
    private final Map<Integer, MigrationPosition> applied = new ConcurrentHashMap<>();

    private final ExistingDataPolicy existingData;
    private volatile boolean hasBegun;
    /** The number of groups in which this run has begun or resumed. */
    private final AtomicInteger begun = new AtomicInteger();

    /**
     * Prepares an import.
     *
     * @param layout the {@link SourceMasters#layout} of the source
     * @param sources the number of servers that are followed; 1 for files
     */
    ClusterImport(List<MigrationTargetClient> groups, ExistingDataPolicy existingData, String layout, int sources) {
        this.existingData = existingData;
        for (MigrationTargetClient group : groups) {
            boolean hasSharedState = groups.size() > 1 && sessions.isEmpty();
            sessions.add(new RedisImportSession(group, hasSharedState ? RedisImportCommands.SHARED_RUN_PREFIX : ""));
            queues.add(new MigrationBatchQueue(layout, sources));
        }
    }

    /** Whether any group may be refusing writes because of this import. */
    boolean mayHaveBegun() {
        return begun.get() > 0;
    }

    /** Begins the import in all groups, unless it has begun. The default group is first, so it always shows an import. */
    synchronized void begin() throws InterruptedException {
        while (!hasBegun) {
            sessions.get(begun.get()).begin(existingData);
            hasBegun = begun.incrementAndGet() == sessions.size();
        }
    }

    /** Takes over from an earlier run, which has a position in every group. */
    void resume(List<RedisImportStatus> earlier) throws InterruptedException {
        for (int group = 0; group < sessions.size(); group++) {
            MigrationPosition position = Objects.requireNonNull(
                    sessions.get(group).resume(earlier.get(group)).position());
            queues.get(group).resumeFrom(position);
            applied.put(group, position);
            begun.incrementAndGet();
        }
        hasBegun = true;
    }

    /** Ends the import. The default group is last, so that it shows an import until all shards accept writes. */
    void end() throws InterruptedException {
        for (int group = sessions.size() - 1; group >= 0; group--) {
            sessions.get(group).end();
        }
    }

    /** Returns the position in a source that all groups have reached; null until they have all dumps. Thread-safe. */
    @Nullable
    RedisReplicationPosition applied(int source) {
        return applied.size() < sessions.size()
                ? null
                : applied.values().stream()
                        .map(position -> position.sources().get(source))
                        .min(Comparator.comparingLong(RedisReplicationPosition::offset))
                        .orElseThrow();
    }

    /**
     * Queues commands, of which each group applies its part as a whole. Thread-safe.
     *
     * @param after the source's position after the commands, which all groups record; null for none
     */
    void add(int source, Map<Integer, List<DatabaseCommand>> parts, @Nullable RedisReplicationPosition after)
            throws InterruptedIOException {
        for (int group = 0; group < queues.size(); group++) {
            if (after != null || parts.containsKey(group)) {
                queues.get(group).add(source, parts.getOrDefault(group, List.of()), after);
            }
        }
    }

    /** Makes {@link #copy} fail, once a group has applied the commands that are queued for it. Thread-safe. */
    void fail(MigrationException reason) {
        queues.forEach(queue -> queue.end(reason));
    }

    /**
     * Runs the readers, which call {@link #add}, and sends their commands until one of them returns. The import begins with the
     * first command at the latest. The threads are not stopped, because the process exits afterwards.
     *
     * @param onApplied called on any thread after a group has applied commands
     * @param onPoll called regularly on this thread
     * @return false if another client has ended the import
     */
    boolean copy(List<Task> readers, Runnable onApplied, Runnable onPoll) throws InterruptedException {
        for (Task reader : readers) {
            start("reader", this::fail, () -> {
                reader.run();
                queues.forEach(queue -> queue.end(null));
            });
        }
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        AtomicInteger unfinished = new AtomicInteger(sessions.size());
        for (int i = 0; i < sessions.size(); i++) {
            int group = i;
            start("sender", outcome::completeExceptionally, () -> {
                boolean isComplete = send(group, onApplied);
                if (!isComplete || unfinished.decrementAndGet() == 0) {
                    outcome.complete(isComplete);
                }
            });
        }
        while (true) {
            try {
                return outcome.get(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                onPoll.run();
            } catch (ExecutionException e) {
                throw (MigrationException) Objects.requireNonNull(e.getCause());
            }
        }
    }

    private boolean send(int group, Runnable onApplied) throws InterruptedException {
        MigrationBatchQueue queue = queues.get(group);
        for (List<CommandBatch> next = queue.take(POLL_INTERVAL_MILLIS);
                next != null;
                next = queue.take(POLL_INTERVAL_MILLIS)) {
            if (!next.isEmpty()) {
                begin();
            }
            if (hasBegun && !sessions.get(group).apply(next)) {
                return false;
            }
            MigrationPosition reached =
                    next.isEmpty() ? null : next.get(next.size() - 1).position();
            if (reached != null) {
                applied.put(group, reached);
                onApplied.run();
                queue.awaitCommands(sessions.size() == 1 ? 0 : POSITION_INTERVAL_MILLIS);
            }
        }
        return true;
    }

    private static void start(String name, Consumer<MigrationException> onFailure, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (MigrationException e) {
                        onFailure.accept(e);
                    } catch (OutOfMemoryError e) {
                        onFailure.accept(new MigrationException(
                                "a value is too large for this program's memory: set HUCK_JVM=-Xmx4g, or more"));
                    } catch (Exception | Error e) {
                        onFailure.accept(new MigrationException(MigrationException.reason(e)));
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
