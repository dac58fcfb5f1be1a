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
 * Does what a committed command leads to, before the next one runs: lets commands that wait for it run again, and passes its
 * messages on. Machine stage only.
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

    /** A command has run, and has signalled something or published messages. */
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
     * Lets a command wait no longer, as another client has asked.
     *
     * @param withError whether it is answered with an error, not as if its patience had ended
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

    /** All commands of an entry have run. */
    void applied(long index) {
        subscriptions.applied(index);
    }

    /** Time has gone on: answers commands whose patience has ended. */
    void expire(CommandContext context) throws MachineFault {
        @Nullable WaitingCommand next = state.waiting().first();
        while (next != null && next.until() <= context.nanos()) {
            writes.answerAgain(next, context, false);
            follow(context);
            next = state.waiting().first();
        }
    }
}
