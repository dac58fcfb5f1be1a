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
 * Builds and executes the log commands that Huck handles itself: client sessions, ticks, pub/sub messages, ACL changes,
 * and the cancellation of blocked commands. A duplicate session command is detected here, at apply time, because the
 * node that proposed the retry may not know about the original. State machine thread only.
 */
public final class EngineCommands {
    /** The name of the state machine's write command that carries a {@code CONFIG SET} of one of its settings. */
    public static final String CONFIG_SET = "config-set";

    /**
     * The command that advances replicated time, so that the state machine runs its due timers and blocked commands
     * time out.
     */
    public static final Command TICK = Command.of(SessionTag.ENGINE, "tick");

    private final ReplicatedPass pass;
    private final ToIntFunction<Message> subscribers;
    private final ReplyBytes recorded = new ReplyBytes();
    private final ReplyGuard recording = new ReplyGuard(this::unrecordable);

    /**
     * Creates the executor of internal commands.
     *
     * @param pass runs the state machine's commands that are wrapped in a session
     * @param subscribers counts this node's subscribers that will receive a message
     */
    public EngineCommands(ReplicatedPass pass, ToIntFunction<Message> subscribers) {
        this.pass = pass;
        this.subscribers = subscribers;
    }

    /** Returns the internal command that cancels a blocked command whose client has disconnected. */
    public static Command cancel(CommandId waiting) {
        return Command.of(SessionTag.ENGINE, "cancel", waiting.index(), waiting.ordinal());
    }

    /**
     * Returns the internal command for {@code CLIENT UNBLOCK}, which ends a blocked command and answers its client.
     *
     * @param waiting the blocked command
     * @param withError true to answer with an error; false to answer as if the command had timed out
     */
    public static Command unblock(CommandId waiting, boolean withError) {
        return Command.of(
                SessionTag.ENGINE, "unblock", waiting.index(), waiting.ordinal(), withError ? "error" : "timeout");
    }

    /** Whether an internal command was built by {@link #unblock}, on any node. */
    public static boolean isUnblock(Command command) {
        return command.count() == 4 && command.is(0, "unblock");
    }

    /** Returns the id of the blocked command that a cancel or unblock command refers to. */
    public static CommandId subject(Command command) {
        return new CommandId(command.integer(1), (int) command.integer(2));
    }

    /**
     * Returns the internal command that publishes a message to a channel's subscribers on all nodes.
     *
     * @param sharded whether the channel is a Redis Cluster shard channel
     */
    public static Command publish(byte[] channel, byte[] message, boolean sharded) {
        return Command.of(SessionTag.ENGINE, sharded ? "spublish" : "publish", channel, message);
    }

    /** Whether a command was built by {@link #publish}, on any node. */
    public static boolean isPublish(Command command) {
        return command.count() == 3
                && command.name().equals(SessionTag.ENGINE)
                && (command.is(0, "publish") || command.is(0, "spublish"));
    }

    /**
     * Returns the internal command that creates or changes an ACL user.
     *
     * @param name the user's name
     * @param base the initial rules, used if the user does not exist yet
     * @param rules the rules to apply, which contain no clear-text passwords
     */
    public static Command setUser(String name, List<String> base, List<String> rules) {
        return users("set", Stream.of(List.of(name, String.join(" ", base)), rules));
    }

    /** Returns the internal command that deletes ACL users. */
    public static Command deleteUsers(List<String> names) {
        return users("delete", Stream.of(names));
    }

    /** Returns the internal command that replaces all ACL users with the users in the given table. */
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

    /** Whether a command is an internal command that changes ACL users. */
    public static boolean isUsers(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() > 1 && command.is(0, "users");
    }

    /** Whether an internal command is {@link #TICK}. */
    public static boolean isTick(Command command) {
        return command.count() == 1 && command.is(0, "tick");
    }

    /**
     * Runs an internal command or a session command, and writes its reply.
     *
     * @param call the reader, positioned at the command
     * @param state the state machine and the session table
     * @param context the context, positioned at the command
     * @param reply the reply writer, already begun; it may have no client
     * @throws MachineFault if the state machine has failed and its state can't be trusted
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
                reply.integer(state.waiting().contains(subject(command)) ? 1 : 0); // The blocked client is answered right after this command.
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
            // A reply longer than replyBytes is not stored in the session, so only the client's node needs it in full.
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

    /**
     * Runs a session command and returns its encoded reply. Every node builds the reply, without using the routing
     * pass, because a retry may reach any node.
     */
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
     * Stores an error reply when the state machine has written an invalid reply, which happens on every node alike.
     * Every retry must get a reply, and the same reply.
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

    /** A client's mistake can't cause this error, because commands are validated before they are proposed. */
    private static CommandException unknown() {
        return new CommandException("ERR the log has an engine command unknown to this version of Huck");
    }
}
