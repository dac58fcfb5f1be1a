package dev.huck.raft.core.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.cluster.SessionBounds;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.entry.SessionTag;
import dev.huck.raft.core.machine.CommandContext.Message;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.session.SessionTable;
import dev.huck.raft.core.session.SessionTable.Refuse;
import dev.huck.raft.core.session.SessionTable.Repeat;
import dev.huck.raft.core.session.SessionTable.Run;
import dev.huck.raft.core.session.SessionTable.Verdict;
import dev.huck.raft.core.users.RuleException;
import dev.huck.raft.core.users.UserTable;
import dev.huck.raft.core.users.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Committed commands that the engine handles itself, or together with the machine: those of client sessions, and its own for
 * time, for users and for commands that wait. Duplicates are detected here, where commands are applied, as the node that
 * proposed one may not know of the other. Machine stage only.
 */
public final class EngineCommands {
    /** The name of the state machine's write command that carries a {@code CONFIG SET} of one of its settings. */
    public static final String CONFIG_SET = "config-set";

    /** Lets time go on: the machine does what is due, and the patience of commands that wait may end. */
    public static final Command TICK = Command.of(SessionTag.ENGINE, "tick");

    private final ReplicatedPass pass;
    private final ToIntFunction<Message> subscribers;
    private final ReplyBytes recorded = new ReplyBytes();
    private final ReplyGuard recording = new ReplyGuard(this::unrecordable);

    /**
     * Creates the commands.
     *
     * @param pass runs the machine's
     * @param subscribers counts those on this node that will get a message
     */
    public EngineCommands(ReplicatedPass pass, ToIntFunction<Message> subscribers) {
        this.pass = pass;
        this.subscribers = subscribers;
    }

    /**
     * Drops a command that waits, as its client is gone.
     *
     * @param waiting the command
     * @return the engine's command
     */
    public static Command cancel(CommandId waiting) {
        return Command.of(SessionTag.ENGINE, "cancel", waiting.index(), waiting.ordinal());
    }

    /**
     * Lets a command wait no longer, whose client gets an answer.
     *
     * @param waiting the command
     * @param withError whether that is an error, and not the same as at the end of its patience
     * @return the engine's command
     */
    public static Command unblock(CommandId waiting, boolean withError) {
        return Command.of(
                SessionTag.ENGINE, "unblock", waiting.index(), waiting.ordinal(), withError ? "error" : "timeout");
    }

    /** Whether a command of the engine was made by {@link #unblock}, here or on another node. */
    public static boolean isUnblock(Command command) {
        return command.count() == 4 && command.is(0, "unblock");
    }

    /** Returns the command that one of the engine's names, which is about a command that waits. */
    public static CommandId subject(Command command) {
        return new CommandId(command.integer(1), (int) command.integer(2));
    }

    /**
     * Sends a message to the subscribers of a channel, on all nodes.
     *
     * @param channel the channel
     * @param message the message
     * @param sharded whether it is a shard channel
     * @return the engine's command
     */
    public static Command publish(byte[] channel, byte[] message, boolean sharded) {
        return Command.of(SessionTag.ENGINE, sharded ? "spublish" : "publish", channel, message);
    }

    /** Whether a command sends a message; made by {@link #publish}, here or on another node. */
    public static boolean isPublish(Command command) {
        return command.count() == 3
                && command.name().equals(SessionTag.ENGINE)
                && (command.is(0, "publish") || command.is(0, "spublish"));
    }

    /**
     * Creates or changes a user.
     *
     * @param name the user
     * @param base rules for a user that does not exist yet
     * @param rules the change, without passwords in clear
     * @return the engine's command
     */
    public static Command setUser(String name, List<String> base, List<String> rules) {
        return users("set", Stream.of(List.of(name, String.join(" ", base)), rules));
    }

    /** Removes users. */
    public static Command deleteUsers(List<String> names) {
        return users("delete", Stream.of(names));
    }

    /** Replaces all users by those of {@link UserTable#lines}. */
    public static Command loadUsers(UserTable table) {
        return users("load", Stream.of(table.lines()));
    }

    private static Command users(String what, Stream<List<String>> words) {
        return Command.of(
                SessionTag.ENGINE,
                Stream.concat(
                                Stream.of("users", what),
                                words.flatMap(List::stream).map(Words::bytes))
                        .toArray());
    }

    /** Whether a command changes the users; made by one of the methods above, here or on another node. */
    public static boolean isUsers(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() > 1 && command.is(0, "users");
    }

    /** Whether a command of the engine is {@link #TICK}. */
    public static boolean isTick(Command command) {
        return command.count() == 1 && command.is(0, "tick");
    }

    /**
     * Runs one command and writes its reply.
     *
     * @param call the command
     * @param state the machine and the sessions
     * @param context the command's position
     * @param reply begun; may have no receiver
     * @throws MachineFault if the state is suspect
     */
    public void run(CommandReader call, MachineState state, CommandContext context, ReplyGuard reply)
            throws MachineFault {
        SessionTag tag = call.tag();
        SessionBounds bounds = state.configuration().settings().sessions();
        if (tag != null) {
            inSession(tag, call.command(), state, bounds, context, reply);
            return;
        }
        reply.countAlike();
        Command command = call.command();
        try {
            if (isTick(command)) {
                reply.integer(pass.tick(state.machine(), context) ? 1 : 0);
            } else if (command.count() == 3 && command.is(0, "cancel")) {
                reply.integer(state.waiting().remove(subject(command)) ? 1 : 0);
            } else if (isUnblock(command)) {
                reply.integer(state.waiting().contains(subject(command)) ? 1 : 0); // Its client is answered next.
            } else if (isPublish(command)) {
                Message message = new Message(command.bytes(1), command.bytes(2), command.is(0, "spublish"));
                context.publish(message);
                reply.ofThisNode(subscribers.applyAsInt(message));
            } else if (isUsers(command)) {
                users(command, state, reply);
            } else {
                session(command, state.sessions(), bounds, context.nanos(), reply);
            }
        } catch (CommandException e) {
            reply.error(Faults.message(e));
        }
    }

    private static void users(Command command, MachineState state, Reply reply) {
        List<String> words = new ArrayList<>();
        for (int i = 2; i < command.count(); i++) {
            words.add(Words.of(command.bytes(i)));
        }
        UserTable before = state.users();
        try {
            if (command.is(1, "set") && words.size() > 1) {
                List<String> base = List.of(words.get(1).split(" "));
                state.users(before.set(words.get(0), base, words.subList(2, words.size())));
                reply.ok();
            } else if (command.is(1, "delete")) {
                state.users(before.delete(words));
                reply.integer(before.users().size() - state.users().users().size());
            } else if (command.is(1, "load")) {
                state.users(UserTable.of(words));
                reply.ok();
            } else {
                throw unknown();
            }
        } catch (RuleException e) {
            reply.error("ERR " + e.getMessage());
        }
    }

    private void inSession(
            SessionTag tag,
            Command command,
            MachineState state,
            SessionBounds bounds,
            CommandContext context,
            ReplyGuard reply)
            throws MachineFault {
        Verdict verdict = state.sessions().admit(tag, context.nanos(), bounds);
        if (verdict instanceof Run) {
            // A reply beyond replyBytes is not kept, so only the node that has the client needs it.
            recorded.limit(reply.isHeard() ? Long.MAX_VALUE : 0, bounds.replyBytes());
            byte[] bytes = record(command, state, context);
            state.sessions().ran(tag, recorded.isLastReplaced() ? null : bytes, bounds);
            reply.settle(recording);
            ReplyBytes.replay(bytes, reply);
        } else if (verdict instanceof Repeat repeat) {
            reply.countAlike();
            ReplyBytes.replay(repeat.reply(), reply);
        } else if (verdict instanceof Refuse refuse) {
            reply.refuse(refuse.error());
        } else {
            throw new AssertionError(verdict);
        }
    }

    /** Every node creates the reply, from the replicated pass alone, as any of them may be asked for it later. */
    private byte[] record(Command command, MachineState state, CommandContext context) throws MachineFault {
        recorded.rewind(0);
        recording.begin(recorded);
        try {
            pass.run(state.machine(), command, context, null, recording);
        } catch (MachineFault e) {
            recording.abandon();
            throw e;
        }
        recording.end(command);
        return recorded.take().get(0);
    }

    /**
     * Invalid calls by the machine, which are the same on every node. There must be a reply, and the same one for every
     * retry.
     */
    private void unrecordable() {
        recorded.rewind(0);
        recorded.error("ERR internal error in the reply (see the log of the node)");
    }

    private static void session(Command command, SessionTable sessions, SessionBounds bounds, long now, Reply reply) {
        if (isOpen(command)) {
            reply.integer(sessions.open(now, bounds));
        } else if (isClose(command)) {
            reply.integer(sessions.close(command.integer(2), now, bounds) ? 1 : 0);
        } else {
            throw unknown();
        }
    }

    private static boolean isOpen(Command command) {
        return command.count() == 2 && command.is(0, "session") && command.is(1, "open");
    }

    private static boolean isClose(Command command) {
        return command.count() == 3 && command.is(0, "session") && command.is(1, "close");
    }

    /** Clients' mistakes never get here: a command is checked before it is proposed. */
    private static CommandException unknown() {
        return new CommandException("ERR the log has an engine command unknown to this version of Huck");
    }
}
