package dev.huck.runtime.blocking;

import dev.huck.raft.api.Command;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.blocking.state.PendingSignals.WakeSignal;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.pubsub.SubscriptionRegistry;
import dev.huck.runtime.pubsub.state.PendingMessages.Numbered;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Processes the effects of a committed command before the next command runs: retries the blocked commands that it has
 * signalled, and delivers the messages that it has published. State machine thread only.
 */
public final class BlockedCommandWaker {
    private final ReplicatedState state;
    private final BlockedCommandRetrier retrier;
    private final Consumer<CommandPosition> onUnblocked;
    private final SubscriptionRegistry subscriptions;

    /** Runs blocked commands again. */
    public interface BlockedCommandRetrier {
        /**
         * Runs a blocked command again, and sends the reply if the command's client is connected to this node.
         *
         * @param context the context of the command that has woken the blocked command
         * @param mayBlock false if the blocked command has timed out
         * @return false if the command stays blocked
         */
        boolean retry(BlockedCommand command, AppliedWriteContext context, boolean mayBlock) throws StateMachineFault;
    }

    public BlockedCommandWaker(
            ReplicatedState state,
            BlockedCommandRetrier retrier,
            Consumer<CommandPosition> onUnblocked,
            SubscriptionRegistry subscriptions) {
        this.state = state;
        this.retrier = retrier;
        this.onUnblocked = onUnblocked;
        this.subscriptions = subscriptions;
    }

    /** Processes the pending signals and messages of the last command, and those of the commands that it wakes. */
    public void processEffects(AppliedWriteContext context) throws StateMachineFault {
        while (context.hasPendingEffects()) {
            for (Numbered next = context.nextMessage(); next != null; next = context.nextMessage()) {
                subscriptions.publish(next.message(), context.index(), next.ordinal());
            }
            WakeSignal signal = context.nextSignal();
            if (signal != null) {
                wake(signal.topic(), signal.all(), context);
            }
        }
    }

    private void wake(ByteBuffer topic, boolean all, AppliedWriteContext context) throws StateMachineFault {
        BlockedCommand next = state.blockedCommands().next(topic, null);
        while (next != null) {
            boolean answered = retrier.retry(next, context, true);
            if (!answered && !all) {
                return;
            }
            next = state.blockedCommands().next(topic, next.id());
        }
    }

    /**
     * Ends a blocked command for {@code CLIENT UNBLOCK}.
     *
     * @param withError true to answer with an error; false to answer as if the command had timed out
     */
    public void unblock(CommandPosition id, boolean withError, AppliedWriteContext context) throws StateMachineFault {
        BlockedCommand command = state.blockedCommands().get(id);
        if (command != null && withError) {
            state.blockedCommands().remove(id);
            onUnblocked.accept(id);
        } else if (command != null) {
            retrier.retry(command, context, false);
            processEffects(context);
        }
    }

    /** Records that all commands of an entry have run. */
    public void applied(long index) {
        subscriptions.applied(index);
    }

    /** Answers the blocked commands that have timed out, after replicated time has advanced. */
    public void expire(AppliedWriteContext context) throws StateMachineFault {
        @Nullable BlockedCommand next = state.blockedCommands().firstToExpire();
        while (next != null && next.deadline() <= context.nanos()) {
            retrier.retry(next, context, false);
            processEffects(context);
            next = state.blockedCommands().firstToExpire();
        }
    }

    /** Ends the blocked commands that an internal command, which has just run, times out or unblocks. */
    public void afterInternalCommand(Command command, AppliedWriteContext context) throws StateMachineFault {
        if (InternalLogCommands.isTick(command)) {
            expire(context);
        } else if (InternalLogCommands.isUnblock(command)) {
            unblock(InternalLogCommands.targetOf(command), command.is(3, "error"), context);
        }
    }
}
