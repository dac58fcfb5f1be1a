package dev.huck.harness;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A counter whose state is one file, and which records the calls of its node. */
public final class FileBackedCounter implements Machine, DiskState {
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CommandTable commands = CommandTable.builder()
            .write("incr", Arity.atLeast(0), (context, command, reply) -> reply.integer(increment(command)))
            .read("get", Arity.arity(0), (context, command, reply) -> reply.integer(this.count))
            .build();

    public volatile boolean failsToCommit;
    /** Runs before a snapshot is written, and may block. */
    public volatile Runnable beforeSnapshotWrite = () -> {};

    private Path file = Path.of("");
    private long count;
    private long committedCount;

    public FileBackedCounter() {}

    private long increment(Command command) {
        calls.add("incr");
        count++;
        if (command.count() > 0 && command.is(0, "fail")) {
            throw new AssertionError("a command fails halfway");
        }
        return count;
    }

    /** Returns how often a method or the command {@code incr} was called. */
    public int calls(String name) {
        return Collections.frequency(calls, name);
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Optional<CommitPoint> open(Path folder) throws IOException {
        calls.add("open");
        file = folder.resolve("counter");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes = Files.readAllBytes(file);
        committedCount = ByteBuffer.wrap(bytes).getLong();
        count = committedCount;
        return Optional.of(CommitPoint.fromBytes(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        if (failsToCommit) {
            throw new IOException("No space left on device");
        }
        byte[] bytes = point.toBytes();
        Path next = Files.write(
                file.resolveSibling("next"),
                ByteBuffer.allocate(Long.BYTES + bytes.length)
                        .putLong(count)
                        .put(bytes)
                        .array());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        committedCount = count;
        calls.add("commit");
    }

    @Override
    public void rollback() {
        count = committedCount;
    }

    @Override
    public void clear() {
        count = 0;
    }

    @Override
    public Snapshot snapshot() {
        calls.add("snapshot");
        long captured = count;
        return out -> {
            beforeSnapshotWrite.run();
            out.writeLong(captured);
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        calls.add("restore");
        count = in.readLong();
    }

    @Override
    public void close() {
        calls.add("close");
    }
}
