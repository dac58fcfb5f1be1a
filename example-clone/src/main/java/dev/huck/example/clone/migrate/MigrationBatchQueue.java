package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Command;
import java.io.ByteArrayOutputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of command batches between the threads that read the sources and the thread that sends to one group.
 * Commands that arrive during a send form the next batches, and the reader blocks while the queue is full.
 */
final class MigrationBatchQueue {
    /**
     * The size at which a batch is closed. A batch is applied atomically, so this size bounds how long the batch delays
     * other work on the nodes.
     */
    static final int BATCH_BYTES = 128 << 10;

    private static final int MAX_QUEUED_BYTES = 8 * BATCH_BYTES;

    /** A command with the number of the database in which it runs. */
    record DatabaseCommand(int database, Command command) {}

    /**
     * A batch of commands in the encoding of the Raft log.
     *
     * @param position the replication position of the source after these commands; null in the middle of a dump
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record CommandBatch(byte[] commands, @Nullable MigrationPosition position) {}

    private final List<CommandBatch> full = new ArrayList<>();
    private ByteArrayOutputStream open = new ByteArrayOutputStream();
    private boolean isOpen;
    private int database;
    private final StreamRouting routing;
    private final int group;
    /** The position of each source whose dump is complete, after the last queued command. */
    private final NavigableMap<Integer, RedisReplicationPosition> positions = new TreeMap<>();

    private long queuedBytes;

    private boolean isComplete;
    private @Nullable MigrationException failure;

    MigrationBatchQueue(StreamRouting routing, int group) {
        this.routing = routing;
        this.group = group;
    }

    /** Skips all commands up to a position, because the group has already applied them. */
    synchronized void resumeFrom(MigrationPosition applied) {
        for (int source = 0; source < routing.streams(); source++) {
            positions.put(source, applied.sources().get(source));
        }
    }

    /** Lets the group complete its new copy without waiting for the dumps that have nothing for it. */
    synchronized void keepPositionsInOtherStreams(MigrationPosition old) {
        resumeFrom(old);
        routing.streamsOf(group).forEach(positions::remove);
    }

    /**
     * Adds commands that must stay together in one batch. The list may be empty if only the replication position
     * advances.
     *
     * @param after the position of the source after the commands; null for a file, and in the middle of a dump
     */
    synchronized void add(int source, List<DatabaseCommand> commands, @Nullable RedisReplicationPosition after)
            throws InterruptedIOException {
        RedisReplicationPosition before = positions.get(source);
        if (after != null && before != null && after.offset() <= before.offset() && routing.feeds(source, group)) {
            return;
        }
        try {
            while (queuedBytes >= MAX_QUEUED_BYTES || isComplete) { // After one reader has failed, the others wait.
                wait();
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        for (DatabaseCommand each : commands) {
            if (open.size() == 0 || each.database() != database) {
                database = each.database();
                write(Command.of("select", database));
            }
            write(each.command());
        }
        if (after != null) {
            positions.put(source, after);
        }
        boolean isNews = !isOpen || !commands.isEmpty();
        isOpen = true;
        if (open.size() >= BATCH_BYTES) {
            seal();
        }
        if (isNews) {
            notifyAll();
        }
    }

    private void write(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
        command.encode(bytes);
        open.writeBytes(bytes.array());
        queuedBytes += bytes.capacity();
    }

    private void seal() {
        full.add(new CommandBatch(
                open.toByteArray(),
                positions.size() < routing.streams()
                        ? null
                        : new MigrationPosition(routing.layout(), List.copyOf(positions.values()))));
        open = new ByteArrayOutputStream();
        isOpen = false;
    }

    /** Marks the end of the input, either because everything was read or because the reader failed. */
    synchronized void end(@Nullable MigrationException reason) {
        if (!isComplete) {
            failure = reason;
        }
        isComplete = true;
        notifyAll();
    }

    /** Waits up to the given time for a batch that has commands, and not only a position. */
    synchronized void awaitCommands(long millis) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (queuedBytes == 0 && !isComplete && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
    }

    /**
     * Removes and returns all queued batches, waiting up to the given time for the first batch.
     *
     * @return an empty list on timeout; null after the last batch
     * @throws MigrationException after the last batch, if the reader has failed
     */
    @SuppressWarnings("WaitNotInLoop") // a spurious wakeup is harmless
    synchronized @Nullable List<CommandBatch> take(long millis) throws InterruptedException {
        if (!isOpen && full.isEmpty()) {
            if (failure != null) {
                throw failure;
            } else if (isComplete) {
                return null;
            }
            wait(millis);
        }
        if (isOpen) {
            seal();
        }
        List<CommandBatch> taken = List.copyOf(full);
        full.clear();
        queuedBytes = 0;
        notifyAll();
        return taken;
    }
}
