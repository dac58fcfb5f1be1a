package dev.huck.json;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Undoes a write to a state in plain fields that has failed by accident. It resets the objects to a checkpoint, and repeats the writes
 * since then. Each node chooses its checkpoints by its own clock. So a reset must be exact, also in the order of hash collections.
 */
final class UndoableState {
    /** The writes between two checkpoints may take this many times as long as a checkpoint. That also limits the time of an undo. */
    private static final int TIME_FACTOR = 20;

    private static final long MIN_NANOS = 1_000_000;

    // The repeatable writes take at most about as much memory as the state.
    private static final long MIN_BYTES = 64 << 10;
    private static final int BYTES_PER_SAVED_VALUE = 32;
    private static final int WRITE_BYTES = 200;
    private static final int ANSWER_BYTES = 24;

    private static final Reply NO_REPLY = (Reply) Proxy.newProxyInstance(
            Reply.class.getClassLoader(), new Class<?>[] {Reply.class}, (proxy, method, arguments) -> null);

    /** A run of a write. */
    interface Write {
        void run(WriteContext context, Reply reply) throws IOException;
    }

    /** @param answers the number of recorded answers after the write */
    private record Done(Write write, boolean hasThrown, int answers) {}

    private final Object state;
    private final RecordedAnswers answers = new RecordedAnswers();
    private final List<Done> done = new ArrayList<>();
    private @Nullable ObjectGraph checkpoint;
    private long nanosLeft;
    private long bytesLeft;
    private long writtenBytes;
    /** The time that repetitions may still take, before a new checkpoint is cheaper. */
    private long repetitionNanosLeft;

    UndoableState(Object state) {
        this.state = state;
    }

    /** Returns the size of all writes so far, which hints at the state's growth. */
    long writtenBytes() {
        return writtenBytes;
    }

    RecordedAnswers answers() {
        return answers;
    }

    /** Gives up the checkpoint, because the state is about to change in another way than by a repeatable write. */
    void forget() {
        checkpoint = null;
        done.clear();
        answers.clear();
    }

    /**
     * Runs a write, and undoes it with its events and messages if it throws anything but a {@link CommandException} or an {@link Error}. Such a state has no disk, so
     * an I/O exception is a result like any other.
     *
     * @param again repeats the write, with arguments that the first run can't have changed; null if that is impossible
     * @param bytes the memory that {@code again} keeps
     */
    void write(WriteContext context, Reply reply, Write first, @Nullable Write again, int bytes) {
        ObjectGraph before = checkpoint == null ? takeCheckpoint() : checkpoint;
        long start = System.nanoTime();
        writtenBytes += bytes;
        Runnable discardEffects = context.savepoint();
        RuntimeException failure;
        answers.beginRecording(context);
        try {
            failure = failureOf(first, reply);
        } catch (Error e) {
            forget();
            throw e;
        } finally {
            answers.endRecording();
        }
        boolean isAccident = failure != null && !(failure instanceof CommandException);
        if (!isAccident) {
            nanosLeft -= System.nanoTime() - start;
            bytesLeft -= WRITE_BYTES + bytes;
        }
        if (isAccident) {
            discardEffects.run();
            undo(before);
        } else if (again == null || nanosLeft < 0 || bytesLeft < (long) ANSWER_BYTES * answers.size()) {
            forget();
        } else {
            done.add(new Done(again, failure != null, answers.size()));
        }
        if (failure != null) {
            throw failure;
        }
    }

    private ObjectGraph takeCheckpoint() {
        long start = System.nanoTime();
        ObjectGraph graph;
        try {
            graph = new ObjectGraph(state);
        } catch (RuntimeException e) {
            throw new AssertionError("the state can't be read: does another thread change it?", e);
        }
        checkpoint = graph;
        repetitionNanosLeft = System.nanoTime() - start;
        nanosLeft = Math.max(MIN_NANOS, TIME_FACTOR * repetitionNanosLeft);
        bytesLeft = Math.max(MIN_BYTES, BYTES_PER_SAVED_VALUE * graph.size());
        return graph;
    }

    private @Nullable RuntimeException failureOf(Write write, Reply reply) {
        try {
            write.run(answers.context(), reply);
            return null;
        } catch (IOException | UncheckedIOException e) {
            return new IllegalStateException(e);
        } catch (RuntimeException e) {
            return e;
        }
    }

    /** An {@link Error} makes the node rebuild its state from a snapshot. */
    private void undo(ObjectGraph before) {
        boolean keepsCheckpoint = false;
        try {
            before.reset();
            long start = System.nanoTime();
            answers.beginRepetition();
            for (Done each : done) {
                RuntimeException failure = failureOf(each.write, NO_REPLY);
                if ((each.hasThrown ? !(failure instanceof CommandException) : failure != null)
                        || answers.repeated() != each.answers) {
                    throw new AssertionError(
                            "a write is not deterministic: it has run differently the second time", failure);
                }
            }
            answers.endRepetition();
            repetitionNanosLeft -= System.nanoTime() - start;
            keepsCheckpoint = repetitionNanosLeft > 0;
        } catch (RuntimeException e) {
            throw new AssertionError("a failed write can't be undone", e);
        } finally {
            if (!keepsCheckpoint) {
                forget();
            }
        }
    }
}
