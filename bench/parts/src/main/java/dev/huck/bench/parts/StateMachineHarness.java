package dev.huck.bench.parts;

import dev.huck.btree.TreeFactory;
import dev.huck.common.SharedBudget;
import dev.huck.example.clone.CloneMachine;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.blocking.state.PendingSignals;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.RecordingApplier;
import dev.huck.runtime.machine.StateDigest;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.pubsub.state.PendingMessages;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import java.io.IOException;
import java.util.List;

/**
 * Runs commands on a state machine as {@link StateMachineRunner} does when no client waits for the replies.
 */
final class StateMachineHarness {
    private final Machine machine;
    private final WriteExecutor pass = new WriteExecutor(() -> "");
    private final RecordingApplier applier = new RecordingApplier();
    private final AppliedWriteContext context = new AppliedWriteContext(
            message -> 0,
            SubscriberCountTable::new,
            null,
            new PendingSignals(topic -> false),
            new PendingMessages(message -> false, new SharedBudget(0)),
            () -> new ReplicatedFeed(TreeFactory.HEAP));
    private final ExactlyOneReplyGuard discardedReply = new ExactlyOneReplyGuard(() -> {});
    private final StateDigest digest = new StateDigest();
    private long index;

    /** Creates a harness with the Redis clone's state machine. */
    StateMachineHarness() {
        this(new CloneMachine());
    }

    StateMachineHarness(Machine machine) {
        this.machine = machine;
    }

    /** Applies log entries with these payloads in order. */
    void apply(List<byte[]> payloads) throws StateMachineFault {
        for (byte[] payload : payloads) {
            apply(new LogEntry(++index, 1, payload));
        }
    }

    private void apply(LogEntry entry) throws StateMachineFault {
        EntryCommandReader commands = LogEntryCodec.reader(entry.payload());
        pass.beginEntry(entry);
        context.beginEntry(
                entry.index(),
                entry.term(),
                commands.count(),
                LogEntryCodec.stamp(entry.payload()),
                LogEntryCodec.seed(entry.payload()),
                context.nanos());
        for (int ordinal = 0; commands.next(); ordinal++) {
            context.moveTo(ordinal);
            discardedReply.begin(null);
            pass.run(machine, commands.command(), context, null, discardedReply);
            digest.result(discardedReply.resultHash(), discardedReply.alternateHash());
            discardedReply.end(commands.command());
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
        discardedReply.begin(null);
        reader.run(context, command, discardedReply);
        discardedReply.end(command);
        return discardedReply.resultHash();
    }

    Snapshot capture() {
        return machine.snapshot();
    }

    StateChecksum checksum() {
        return StateChecksum.of(machine.comparableState().orElseThrow());
    }

    /** Returns the digest of all applied entries and their results. */
    long digest() {
        return digest.value();
    }
}
