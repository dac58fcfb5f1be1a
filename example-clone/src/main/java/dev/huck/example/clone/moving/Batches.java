package dev.huck.example.clone.moving;

import dev.huck.raft.api.Command;
import java.io.ByteArrayOutputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of command batches between the thread that reads the source and the thread that sends to the cluster.
 * Commands that arrive during a send form the next batches, and the reader blocks while the queue is full.
 */
final class Batches {
    /**
     * The size at which a batch is closed. A batch is applied atomically, so this size bounds how long the batch delays
     * other work on the nodes.
     */
    static final int FULL = 128 << 10;

    private static final int MOST_WAITING = 8 * FULL;

    /** A command with the number of the database in which it runs. */
    record Addressed(int database, Command command) {}

    /**
     * A batch of commands in the encoding of the Raft log.
     *
     * @param position the replication position of the source after these commands; null in the middle of a dump
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Batch(byte[] commands, @Nullable Position position) {}

    private final List<Batch> full = new ArrayList<>();
    private ByteArrayOutputStream open = new ByteArrayOutputStream();
    private boolean isOpen;
    private int database;
    private @Nullable Position position;
    private long waiting;

    private boolean isComplete;
    private @Nullable Failure failure;

    /**
     * Adds commands that must stay together in one batch. The list may be empty if only the replication position
     * advances.
     */
    synchronized void add(List<Addressed> commands, @Nullable Position after) throws InterruptedIOException {
        try {
            while (waiting >= MOST_WAITING) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        for (Addressed each : commands) {
            if (open.size() == 0 || each.database() != database) {
                database = each.database();
                write(Command.of("select", database));
            }
            write(each.command());
        }
        position = after;
        isOpen = true;
        if (open.size() >= FULL) {
            seal();
        }
        notifyAll();
    }

    private void write(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
        command.encode(bytes);
        open.writeBytes(bytes.array());
        waiting += bytes.capacity();
    }

    private void seal() {
        full.add(new Batch(open.toByteArray(), position));
        open = new ByteArrayOutputStream();
        isOpen = false;
    }

    /** Marks the end of the input, either because everything was read or because the reader failed. */
    synchronized void end(@Nullable Failure reason) {
        isComplete = true;
        failure = reason;
        notifyAll();
    }

    /**
     * Removes and returns all queued batches, waiting up to the given time for the first batch.
     *
     * @return an empty list on timeout; null after the last batch
     * @throws Failure after the last batch, if the reader has failed
     */
    @SuppressWarnings("WaitNotInLoop") // a spurious wakeup is harmless
    synchronized @Nullable List<Batch> take(long millis) throws InterruptedException {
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
        List<Batch> taken = List.copyOf(full);
        full.clear();
        waiting = 0;
        notifyAll();
        return taken;
    }

    /** Reads commands from a source and adds them to the queue. */
    interface Reader {
        void read() throws Exception;
    }

    /** Starts a thread that fills the queue from the given producer. */
    void fill(Reader reader) {
        Thread thread = new Thread(
                () -> {
                    try {
                        reader.read();
                        end(null);
                    } catch (Failure e) {
                        end(e);
                    } catch (OutOfMemoryError e) {
                        end(new Failure(
                                "a value is too large for this program's memory: set HUCK_JVM=-Xmx4g, or more"));
                    } catch (Exception | Error e) {
                        end(new Failure(Failure.reason(e)));
                    }
                },
                "reader");
        thread.setDaemon(true);
        thread.start();
    }
}
