package dev.huck.runtime.machine;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.blocking.state.BlockedCommandTable;
import dev.huck.runtime.blocking.state.PendingSignals;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.pubsub.state.PendingMessages;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a committed command on the state machine or as an internal command, and writes the command's reply. State
 * machine thread only.
 */
public final class CommittedCommandRunner {
    private final ReplicatedState state;
    private final WriteExecutor executor;
    private final InternalLogCommands engineCommands;
    private final ToIntFunction<PublishedMessage> subscribers;
    private final ApplyTimeAclChecker permissions;
    private final ExactlyOneReplyGuard discardingGuard = new ExactlyOneReplyGuard(() -> {});

    /** @param replyBudget limits the replies that are recorded for a client session */
    public CommittedCommandRunner(
            ReplicatedState state,
            WriteExecutor executor,
            ToIntFunction<PublishedMessage> subscribers,
            ApplyTimeAclChecker permissions,
            SharedBudget replyBudget) {
        this.permissions = permissions;
        this.state = state;
        this.executor = executor;
        this.engineCommands = new InternalLogCommands(executor, replyBudget);
        this.subscribers = subscribers;
    }

    /** Creates the context for the commands that this runner executes. */
    public AppliedWriteContext newContext(PendingMessages messages) {
        PendingSignals signals =
                new PendingSignals(topic -> state.blockedCommands().isAwaited(topic));
        return new AppliedWriteContext(
                subscribers,
                state::subscriberCounts,
                permissions,
                signals,
                messages,
                () -> state.clients().feed());
    }

    /** Returns the reply writer for commands whose client is not connected to this node. */
    public ExactlyOneReplyGuard discardingGuard() {
        return discardingGuard;
    }

    /**
     * Runs the command at the reader's current position.
     *
     * @param context the context, positioned at this command
     * @param routed the responder that the state machine chose when it routed the command; null if another node routed
     *     the command
     * @param guard the reply writer of the client's connection
     * @param sink receives the reply; null if no client on this node waits for the reply
     * @return false if the command has blocked and was not answered
     * @throws StateMachineFault if the state machine has failed and its state can't be trusted
     */
    public boolean run(
            EntryCommandReader call,
            AppliedWriteContext context,
            @Nullable Responder<Object> routed,
            ExactlyOneReplyGuard guard,
            @Nullable ReplySink sink)
            throws StateMachineFault {
        guard.begin(sink);
        guard.writtenBy(call.tag() == null && call.isEngineCommand() ? null : state.machine());
        try {
            if (call.tag() == null && !call.isEngineCommand()) {
                context.allowBlocking(state.allowsBlocking());
                if (state.isSharded()) {
                    runShared(call.command(), context, routed, guard);
                } else {
                    executor.run(state.machine(), call.command(), context, routed, guard);
                }
            } else {
                context.allowBlocking(false);
                engineCommands.run(call, state, context, guard);
            }
        } catch (StateMachineFault e) {
            guard.discard();
            guard.abandon();
            throw e;
        }
        if (context.isBlocked() && !state.blockedCommands().add(context.toBlockedCommand(call.command()))) {
            context.allowBlocking(false);
            guard.discard();
            guard.refuse("BUSY too many commands wait for others; nothing was done, try again");
        }
        return end(call.command(), context, guard);
    }

    /** Runs a write in the default group of a cluster with shards. */
    private void runShared(
            Command command,
            AppliedWriteContext context,
            @Nullable Responder<Object> routed,
            ExactlyOneReplyGuard guard)
            throws StateMachineFault {
        Sharding sharding = state.machine().sharding();
        if (sharding == null || !sharding.isShared(command)) {
            guard.refuse(ReplicatedState.SHARDED_ERROR);
            return;
        }
        boolean changes = sharding.changesSharedState(command);
        executor.run(state.machine(), command, context, routed, guard);
        if (changes) {
            state.clients().groups().sharedStateChanged();
        }
    }

    /**
     * Retries a blocked command.
     *
     * @param blocked the blocked command, which is removed from the table if it completes
     * @param context the context of the command that has woken the blocked command
     * @param mayBlock false if the blocked command has timed out
     * @param guard the reply writer of the client's connection
     * @param sink receives the reply; null if no client on this node waits for the reply
     * @return false if the command stays blocked
     * @throws StateMachineFault if the state machine has failed and its state can't be trusted
     */
    public boolean retryBlocked(
            BlockedCommand blocked,
            AppliedWriteContext context,
            boolean mayBlock,
            ExactlyOneReplyGuard guard,
            @Nullable ReplySink sink)
            throws StateMachineFault {
        guard.begin(sink);
        guard.writtenBy(state.machine());
        context.moveToRetry(blocked);
        context.allowBlocking(mayBlock);
        try {
            executor.run(state.machine(), blocked.command(), context, null, guard);
        } catch (StateMachineFault e) {
            guard.discard();
            guard.abandon();
            throw e;
        }
        if (!context.isBlocked()) {
            state.blockedCommands().remove(blocked.id());
        } else if (state.configuration().protocol() >= BlockedCommandTable.ADDED_TOPICS_PROTOCOL) {
            state.blockedCommands().addTopics(blocked.id(), context.topics());
        }
        return end(blocked.command(), context, guard);
    }

    private boolean end(Command command, AppliedWriteContext context, ExactlyOneReplyGuard guard) {
        if (context.isBlocked()) {
            guard.discard();
            guard.abandon();
            return false;
        }
        state.digest().result(context.withEvents(guard.resultHash()), context.withEvents(guard.alternateHash()));
        guard.end(command);
        return true;
    }
}
