package dev.huck.raft.core.server.apply;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.entry.EntryCommandReader;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.server.acl.Authenticator;
import dev.huck.raft.core.server.blocking.BlockedCommandWaker;
import dev.huck.raft.core.server.machine.AppliedWriteContext;
import dev.huck.raft.core.server.machine.ApplyStepPolicies;
import dev.huck.raft.core.server.machine.ApplyTimeAclChecker;
import dev.huck.raft.core.server.machine.CommandPosition;
import dev.huck.raft.core.server.machine.CommittedCommandRunner;
import dev.huck.raft.core.server.machine.FailedStepCommand;
import dev.huck.raft.core.server.machine.ReplicatedState;
import dev.huck.raft.core.server.machine.StateMachineFault;
import dev.huck.raft.core.server.machine.WriteExecutor;
import dev.huck.raft.core.server.pubsub.SubscriptionRegistry;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies archived entries to a state on the calling thread, with the same effects on the state as
 * {@link EntryApplier}, but without clients, peers or a log.
 */
public final class LogReplayer {
    private final ReplicatedState state;
    private final WriteExecutor executor = new WriteExecutor();
    private final CommittedCommandRunner commands;
    private final AppliedWriteContext context;
    private final BlockedCommandWaker waker;

    /**
     * Creates a replayer that continues after the state's applied index.
     *
     * @param nodeCommands returns the description of a command of the node or its transport; null for any other command
     */
    public LogReplayer(ReplicatedState state, Function<Command, @Nullable CommandSpec> nodeCommands) {
        this.state = state;
        Authenticator authenticator = new Authenticator(Optional.empty(), state::users, () -> 0, () -> 0);
        CommittedCommandRunner runner = new CommittedCommandRunner(
                state, executor, message -> 0, new ApplyTimeAclChecker(state, nodeCommands, authenticator));
        this.commands = runner;
        this.context = runner.newContext();
        context.observer(state.observer());
        this.waker = new BlockedCommandWaker(
                state,
                (blocked, within, mayBlock) ->
                        runner.retryBlocked(blocked, within, mayBlock, runner.discardingGuard(), null),
                unblocked -> {},
                new SubscriptionRegistry());
    }

    /**
     * Notes what an entry decides about earlier steps that had failed. Call this before those steps are applied.
     *
     * @throws IOException if the entry drops a step that the state already includes
     */
    public void readDecisions(LogEntry entry) throws IOException {
        if (LogEntryCodec.type(entry.payload()) != LogEntryCodec.COMMANDS) {
            return;
        }
        ApplyStepPolicies policies = executor.policies();
        EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
        for (int ordinal = 0; calls.next(); ordinal++) {
            FailedStepCommand decision = FailedStepCommand.decode(calls.command());
            if (decision == null || policies.of(decision.step()) == ApplyStepPolicies.Policy.DROP) {
                continue;
            }
            if (decision.dropsAt(new CommandPosition(entry.index(), ordinal))) {
                if (decision.step().index() <= state.index()) {
                    throw new IOException("the backup of entry " + state.index() + " includes a command that the"
                            + " members have dropped: move that file away, so that the backup before it is used");
                }
                policies.set(decision.step(), ApplyStepPolicies.Policy.DROP, entry.index());
            } else if (decision.kind() == FailedStepCommand.Kind.RUN) {
                policies.set(decision.step(), ApplyStepPolicies.Policy.RUN, entry.index());
            }
        }
    }

    /**
     * Applies the entry after the state's applied index.
     *
     * @throws IOException if this build can't apply the entry, or the state machine has failed
     */
    public void apply(LogEntry entry) throws IOException {
        if (entry.term() != state.term()) {
            state.blockedCommands().clear();
        }
        executor.policies().beginEntry(entry.index());
        long nanos = LogEntryCodec.stamp(entry.payload());
        switch (LogEntryCodec.type(entry.payload())) {
            case LogEntryCodec.NOOP -> {}
            case LogEntryCodec.CONFIGURATION -> configure(LogEntryCodec.configuration(entry.index(), entry.payload()));
            case LogEntryCodec.COMMANDS -> nanos = applyCommands(entry);
            default -> throw new IOException("entry " + entry.index() + " was written by a newer version of Huck");
        }
        state.applied(entry.index(), entry.term(), nanos);
        state.digest().applied(entry);
    }

    private void configure(Configuration configuration) throws IOException {
        if (configuration.machine() > state.machine().versions().newest()) {
            throw new IOException("entry " + configuration.index() + " needs a newer version of this program");
        }
        state.configured(configuration);
        if (!state.allSupportBlocking()) {
            state.blockedCommands().clear();
        }
    }

    private long applyCommands(LogEntry entry) throws IOException {
        EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
        context.version(state.configuration().machine());
        context.beginEntry(
                entry.index(),
                entry.term(),
                calls.count(),
                LogEntryCodec.stamp(entry.payload()),
                LogEntryCodec.seed(entry.payload()),
                state.readContext().appliedNanos());
        for (int ordinal = 0; calls.next(); ordinal++) {
            context.moveTo(ordinal);
            try {
                run(calls);
            } catch (StateMachineFault e) {
                throw new IOException(
                        "command " + entry.index() + ":" + ordinal + " fails with " + e.thrown()
                                + ": restore the data before it with --restore-before",
                        e);
            }
            state.commandApplied(entry.index(), context.nanos());
        }
        return context.nanos();
    }

    private void run(EntryCommandReader call) throws StateMachineFault {
        context.observer().begin(false);
        commands.run(call, context, null, commands.discardingGuard(), null);
        waker.processEffects(context);
        if (call.isEngineCommand()) {
            waker.afterInternalCommand(call.command(), context);
        }
    }
}
