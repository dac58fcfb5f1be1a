package dev.huck.raft.core.service;

import dev.huck.raft.core.machine.CommandContext;
import dev.huck.raft.core.machine.CommandContext.Message;
import dev.huck.raft.core.machine.CommandContext.Signal;
import dev.huck.raft.core.machine.MachineFault;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Subscriptions;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.session.WaitingCommand;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Processes the effects of a committed command before the next command runs: retries the blocked commands that it has
 * signalled, and delivers the messages that it has published. State machine thread only.
 */
final class Wakeups {
    private final MachineState state;
    private final Retrier writes;
    private final WaitingWrites waiting;
    private final Subscriptions subscriptions;

    /** Runs blocked commands again. */
    interface Retrier {
        /**
         * Runs a blocked command again, and sends the reply if the command's client is connected to this node.
         *
         * @param context the context of the command that has woken the blocked command
         * @param mayWait false if the blocked command has timed out
         * @return false if the command stays blocked
         */
        boolean answerAgain(WaitingCommand command, CommandContext context, boolean mayWait) throws MachineFault;
    }

    Wakeups(MachineState state, Retrier writes, WaitingWrites waiting, Subscriptions subscriptions) {
        this.state = state;
        this.writes = writes;
        this.waiting = waiting;
        this.subscriptions = subscriptions;
    }

    /** Processes the pending signals and messages of the last command, and those of the commands that it wakes. */
    void follow(CommandContext context) throws MachineFault {
        while (context.hasConsequences()) {
            for (Message message = context.nextMessage(); message != null; message = context.nextMessage()) {
                subscriptions.publish(context.index(), message);
            }
            Signal signal = context.nextSignal();
            if (signal != null) {
                wake(signal.topic(), signal.all(), context);
            }
        }
    }

    private void wake(ByteBuffer topic, boolean all, CommandContext context) throws MachineFault {
        WaitingCommand next = state.waiting().next(topic, null);
        while (next != null) {
            boolean answered = writes.answerAgain(next, context, true);
            if (!answered && !all) {
                return;
            }
            next = state.waiting().next(topic, next.id());
        }
    }

    /**
     * Ends a blocked command for {@code CLIENT UNBLOCK}.
     *
     * @param withError true to answer with an error; false to answer as if the command had timed out
     */
    void unblock(CommandId id, boolean withError, CommandContext context) throws MachineFault {
        WaitingCommand command = state.waiting().get(id);
        if (command != null && withError) {
            state.waiting().remove(id);
            waiting.unblock(id);
        } else if (command != null) {
            writes.answerAgain(command, context, false);
            follow(context);
        }
    }

    /** Records that all commands of an entry have run. */
    void applied(long index) {
        subscriptions.applied(index);
    }

    /** Answers the blocked commands that have timed out, after replicated time has advanced. */
    void expire(CommandContext context) throws MachineFault {
        @Nullable WaitingCommand next = state.waiting().first();
        while (next != null && next.until() <= context.nanos()) {
            writes.answerAgain(next, context, false);
            follow(context);
            next = state.waiting().first();
        }
    }
}
