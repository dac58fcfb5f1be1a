package dev.huck.raft.core.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.machine.CommandContext.Message;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.session.WaitingCommand;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a committed command on the state machine or as an internal command, and writes the command's reply. State
 * machine thread only.
 */
public final class CommandRunner {
    private final MachineState state;
    private final ReplicatedPass pass;
    private final EngineCommands engineCommands;
    private final ToIntFunction<Message> subscribers;
    private final Permissions permissions;
    private final ReplyGuard nowhere = new ReplyGuard(() -> {});

    public CommandRunner(
            MachineState state, ReplicatedPass pass, ToIntFunction<Message> subscribers, Permissions permissions) {
        this.permissions = permissions;
        this.state = state;
        this.pass = pass;
        this.engineCommands = new EngineCommands(pass, subscribers);
        this.subscribers = subscribers;
    }

    /** Creates the context for the commands that this runner executes. */
    public CommandContext newContext() {
        return new CommandContext(subscribers, permissions);
    }

    /** Returns the reply writer for commands whose client is not connected to this node. */
    public ReplyGuard nowhere() {
        return nowhere;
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
     * @throws MachineFault if the state machine has failed and its state can't be trusted
     */
    public boolean run(
            CommandReader call,
            CommandContext context,
            @Nullable Responder<Object> routed,
            ReplyGuard guard,
            @Nullable ReplySink sink)
            throws MachineFault {
        guard.begin(sink);
        try {
            if (call.tag() == null && !call.isEngines()) {
                context.allowWaiting(state.allWait());
                pass.run(state.machine(), call.command(), context, routed, guard);
            } else {
                context.allowWaiting(false);
                engineCommands.run(call, state, context, guard);
            }
        } catch (MachineFault e) {
            guard.takeBack();
            guard.abandon();
            throw e;
        }
        if (context.isWaiting() && !state.waiting().add(context.waiting(call.command()))) {
            context.allowWaiting(false);
            guard.replace("BUSY too many commands wait for others; nothing was done, try again");
        }
        return end(call.command(), context, guard);
    }

    /**
     * Retries a blocked command.
     *
     * @param waiting the blocked command, which is removed from the table if it completes
     * @param context the context of the command that has woken the blocked command
     * @param mayWait false if the blocked command has timed out
     * @param guard the reply writer of the client's connection
     * @param sink receives the reply; null if no client on this node waits for the reply
     * @return false if the command stays blocked
     * @throws MachineFault if the state machine has failed and its state can't be trusted
     */
    public boolean runAgain(
            WaitingCommand waiting, CommandContext context, boolean mayWait, ReplyGuard guard, @Nullable ReplySink sink)
            throws MachineFault {
        guard.begin(sink);
        context.moveToNext(waiting);
        context.allowWaiting(mayWait);
        try {
            pass.run(state.machine(), waiting.command(), context, null, guard);
        } catch (MachineFault e) {
            guard.takeBack();
            guard.abandon();
            throw e;
        }
        if (!context.isWaiting()) {
            state.waiting().remove(waiting.id());
        }
        return end(waiting.command(), context, guard);
    }

    private boolean end(Command command, CommandContext context, ReplyGuard guard) {
        if (context.isWaiting()) {
            guard.takeBack();
            guard.abandon();
            return false;
        }
        state.digest().result(guard.resultHash(), guard.otherHash());
        guard.end(command);
        return true;
    }
}
