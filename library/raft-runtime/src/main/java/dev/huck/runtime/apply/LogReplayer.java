package dev.huck.runtime.apply;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.blocking.BlockedCommandWaker;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.RecordedOutcomes;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.ApplyStepPolicies;
import dev.huck.runtime.machine.ApplyTimeAclChecker;
import dev.huck.runtime.machine.CommittedCommandRunner;
import dev.huck.runtime.machine.FailedStepCommand;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.pubsub.SubscriptionRegistry;
import dev.huck.runtime.pubsub.state.PendingMessages;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.ReplyResultCollector;
import dev.huck.runtime.user.Authenticator;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes archived entries to an {@link EntryExecutor} on the calling thread, without clients, peers or a log. */
public final class LogReplayer {
    private final ReplicatedState state;
    private final AppliedWriteContext reused;
    private final WriteExecutor writes;
    private final EntryExecutor executor;
    /** The position within its entry of the command that ran last. */
    private int ordinal;

    private @Nullable ResultListener listener;
    /** Null unless there is a listener. */
    private @Nullable ReplyResultCollector replies;

    /** Gets the result of each write, and of each call of a timer. */
    @FunctionalInterface
    public interface ResultListener {
        /** The hashes are those of {@link ExactlyOneReplyGuard}. A timer's call has no reply but OK or its error. */
        void onResult(Command command, int ordinal, Result reply, long hash, long alternateHash);
    }

    /**
     * Creates a replayer that continues after the state's applied index.
     *
     * @param nodeCommands returns the description of a command of the node or its transport; null for any other command
     */
    public LogReplayer(ReplicatedState state, Function<Command, @Nullable CommandSpec> nodeCommands) {
        this.state = state;
        this.writes = new WriteExecutor(() -> state.clients().schemas().recorded());
        Authenticator authenticator = new Authenticator(Optional.empty(), state::users, () -> 0, () -> 0);
        SharedBudget none = new SharedBudget(0); // Nothing receives replies or messages.
        CommittedCommandRunner runner = new CommittedCommandRunner(
                state, writes, message -> 0, new ApplyTimeAclChecker(state, nodeCommands, authenticator), none);
        BlockedCommandWaker waker = new BlockedCommandWaker(
                state,
                (blocked, within, mayBlock) -> {
                    boolean isAnswered =
                            runner.retryBlocked(blocked, within, mayBlock, runner.discardingGuard(), replies);
                    report(blocked.command(), runner.discardingGuard());
                    return isAnswered;
                },
                unblocked -> {},
                new SubscriptionRegistry());
        this.reused = runner.newContext(new PendingMessages(message -> false, none));
        this.executor = new EntryExecutor(state, writes, reused, waker, (call, context) -> {
            ordinal = context.ordinal();
            context.observer().begin(false);
            // The outcomes of a service's timers say more than that of its tick.
            boolean isReported = listener != null
                    && (call.tag() != null
                            || !call.isEngineCommand()
                            || (InternalLogCommands.isTick(call.command()) && !SchemaTable.hasSchema(state.machine())));
            runner.run(call, context, null, runner.discardingGuard(), isReported ? replies : null);
            report(call.command(), runner.discardingGuard());
        });
    }

    /** Makes the replay build the replies, and pass them to a listener. */
    public void reportResultsTo(ResultListener results) {
        listener = results;
        replies = new ReplyResultCollector();
        writes.onTimer(timer -> {
            String error = timer.error();
            Result reply = error == null ? new Result.Simple("OK") : new Result.Error(error);
            long hash = reused.withEvents(error == null ? timer.resultHash() : 0);
            results.onResult(timer.command(), ordinal, reply, hash, hash);
        });
    }

    private void report(Command command, ExactlyOneReplyGuard guard) {
        if (listener != null && replies != null) {
            for (Answer answer : replies.take()) {
                listener.onResult(
                        command,
                        ordinal,
                        answer.result(),
                        reused.withEvents(guard.resultHash()),
                        reused.withEvents(guard.alternateHash()));
            }
        }
    }

    /** Sets the outcomes that the nodes have recorded, which the replay must repeat. */
    public void expect(List<RecordedOutcomes> byNode) {
        writes.outcomes().expect(byNode, "the files *.outcomes in the backup folder");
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
        ApplyStepPolicies policies = writes.policies();
        EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
        for (int position = 0; calls.next(); position++) {
            FailedStepCommand decision = FailedStepCommand.decode(calls.command());
            if (decision == null || policies.of(decision.step()) == ApplyStepPolicies.Policy.DROP) {
                continue;
            }
            if (decision.dropsAt(new CommandPosition(entry.index(), position))) {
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
        String schema = state.clients().schemas().recorded();
        try {
            executor.execute(entry);
            if (!schema.equals(state.clients().schemas().recorded())) {
                SchemaTable.check(state.machine(), state.clients().schemas().recorded(), false);
            }
        } catch (IncompatibleProgramException e) {
            throw new IOException(e.getMessage(), e);
        } catch (StateMachineFault e) {
            throw new IOException(
                    e.thrown() instanceof IncompatibleProgramException incompatible
                            ? incompatible.getMessage()
                            : "command " + entry.index() + ":" + ordinal + " fails with " + e.thrown()
                                    + (e.thrown() instanceof OutOfMemoryError
                                            ? ": restore with a larger heap (-Xmx), or put tables on disk (--table-store)."
                                                    + " Only if that command fails in every heap, restore the data before it with --restore-before"
                                            : ": restore the data before it with --restore-before"),
                    e);
        }
    }
}
