package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import java.io.InterruptedIOException;
import java.util.ArrayList;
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

    /** Begins or resumes the import in a group. */
    interface Beginning {
        void run(int group, RedisImportSession session) throws InterruptedException;
    }

    private final List<RedisImportSession> sessions = new ArrayList<>();
    private final List<MigrationBatchQueue> queues = new ArrayList<>();
    /** The position of each group that has all dumps. */
    private final Map<Integer, MigrationPosition> applied = new ConcurrentHashMap<>();

    private final List<Thread> threads = new ArrayList<>();
    private final StreamRouting routing;
    private Beginning beginning = (group, session) -> {};
    private volatile boolean hasBegun;
    /** The number of groups in which this run has begun or resumed. */
    private final AtomicInteger begun = new AtomicInteger();

    ClusterImport(List<MigrationTargetClient> groups, StreamRouting routing) {
        this.routing = routing;
        for (int group = 0; group < groups.size(); group++) {
            String prefix = groups.size() > 1 && group == 0 ? RedisImportCommands.SHARED_RUN_PREFIX : "";
            sessions.add(new RedisImportSession(groups.get(group), prefix, routing.firstStreamOf(group)));
            queues.add(new MigrationBatchQueue(routing, group));
        }
    }

    /** See {@link RedisImportSession#onFullHeap}. */
    void onFullHeap(Runnable check) {
        sessions.forEach(session -> session.onFullHeap(check));
    }

    /** Sets what {@link #begin} does. */
    void beginWith(Beginning inEachGroup) {
        beginning = inEachGroup;
    }

    /** Whether any group may be refusing writes because of this import. */
    boolean mayHaveBegun() {
        return begun.get() > 0;
    }

    /** Begins the import in all groups, unless it has begun. The default group is first, so it always shows an import. */
    synchronized void begin() throws InterruptedException {
        while (!hasBegun) {
            beginning.run(begun.get(), sessions.get(begun.get()));
            hasBegun = begun.incrementAndGet() == sessions.size();
        }
    }

    /** Continues a group's copy where the earlier run has left it. */
    void resume(int group, RedisImportStatus earlier) {
        MigrationPosition position = Objects.requireNonNull(earlier.position());
        queues.get(group).resumeFrom(position);
        applied.put(group, position);
    }

    /** See {@link MigrationBatchQueue#keepPositionsInOtherStreams}. */
    void keepPositionsInOtherStreams(int group, MigrationPosition old) {
        queues.get(group).keepPositionsInOtherStreams(old);
    }

    /** Ends the import. The default group is last, so that it shows an import until all shards accept writes. */
    void end() throws InterruptedException {
        for (int group = sessions.size() - 1; group >= 0; group--) {
            sessions.get(group).end();
        }
    }

    /** Returns the position in a source that all its groups have reached; null until they have their dumps. Thread-safe. */
    @Nullable
    RedisReplicationPosition applied(int source) {
        RedisReplicationPosition least = null;
        for (int group = 0; group < sessions.size(); group++) {
            if (routing.feeds(source, group)) {
                MigrationPosition position = applied.get(group);
                if (position == null) {
                    return null;
                }
                RedisReplicationPosition own = position.sources().get(source);
                least = least == null || own.offset() < least.offset() ? own : least;
            }
        }
        return least;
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
     * first command at the latest. The threads go on until {@link #stop}.
     *
     * @param onApplied called on any thread after a group has applied commands
     * @param onPoll called regularly on this thread
     * @return false if another client has ended the import
     */
    boolean copy(List<Task> readers, Runnable onApplied, Runnable onPoll) throws InterruptedException {
        for (int i = 0; i < readers.size(); i++) {
            Task reader = readers.get(i);
            start("reader", i < routing.streams() ? i : -1, this::fail, () -> {
                reader.run();
                queues.forEach(queue -> queue.end(null));
            });
        }
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        AtomicInteger unfinished = new AtomicInteger(sessions.size());
        for (int i = 0; i < sessions.size(); i++) {
            int group = i;
            start("sender", routing.firstStreamOf(group), outcome::completeExceptionally, () -> {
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

    /**
     * Ends the threads of {@link #copy}, and waits for them.
     *
     * @param closeSockets wakes the readers that an interrupt does not wake
     */
    void stop(Runnable closeSockets) throws InterruptedException {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            while (thread.isAlive()) { // The replication library may swallow an interrupt, or just be connecting.
                thread.interrupt();
                closeSockets.run();
                thread.join(POSITION_INTERVAL_MILLIS);
            }
        }
    }

    /** @param stream the stream whose commands the thread handles */
    private void start(String name, int stream, Consumer<MigrationException> onFailure, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (MigrationException e) {
                        onFailure.accept(e);
                    } catch (OutOfMemoryError e) {
                        onFailure.accept(new NewCopyException(
                                stream,
                                "a value is too large for this program's memory: set HUCK_JVM=-Xmx4g, or more"));
                    } catch (Exception | Error e) {
                        onFailure.accept(new MigrationException(MigrationException.reason(e)));
                    }
                },
                name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }
}
