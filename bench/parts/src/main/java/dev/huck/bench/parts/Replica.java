package dev.huck.bench.parts;

import dev.huck.example.clone.CloneMachine;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.machine.CommandContext;
import dev.huck.raft.core.machine.Digest;
import dev.huck.raft.core.machine.MachineFault;
import dev.huck.raft.core.machine.RecordingApplier;
import dev.huck.raft.core.machine.ReplicatedPass;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.service.MachineRunner;
import java.io.IOException;
import java.util.List;

/**
 * Runs commands on the Redis clone's state machine as {@link MachineRunner} does when no client waits for the replies.
 */
final class Replica {
    private final CloneMachine machine = new CloneMachine();
    private final ReplicatedPass pass = new ReplicatedPass();
    private final RecordingApplier applier = new RecordingApplier();
    private final CommandContext context = new CommandContext();
    private final ReplyGuard nowhere = new ReplyGuard(() -> {});
    private final Digest digest = new Digest();
    private long index;

    /** Applies log entries with these payloads in order. */
    void apply(List<byte[]> payloads) throws MachineFault {
        for (byte[] payload : payloads) {
            apply(new LogEntry(++index, 1, payload));
        }
    }

    private void apply(LogEntry entry) throws MachineFault {
        CommandReader commands = Entries.reader(entry.payload());
        context.enter(
                entry.index(),
                entry.term(),
                commands.count(),
                Entries.stamp(entry.payload()),
                Entries.seed(entry.payload()),
                context.nanos());
        for (int ordinal = 0; commands.next(); ordinal++) {
            context.moveTo(ordinal);
            nowhere.begin(null);
            pass.run(machine, commands.command(), context, null, nowhere);
            digest.result(nowhere.resultHash(), nowhere.otherHash());
            nowhere.end(commands.command());
        }
        digest.applied(entry);
    }

    /** Routes and executes a read command, and returns a hash of its result. */
    long read(Command command) throws IOException {
        applier.reset();
        machine.command(applier, command);
        ReadHandler reader = applier.reader();
        if (reader == null) {
            throw new IllegalArgumentException(command + " reads nothing");
        }
        nowhere.begin(null);
        reader.run(context, command, nowhere);
        nowhere.end(command);
        return nowhere.resultHash();
    }

    Snapshot capture() {
        return machine.snapshot();
    }

    /** Returns the digest of all applied entries and their results. */
    long digest() {
        return digest.value();
    }
}
