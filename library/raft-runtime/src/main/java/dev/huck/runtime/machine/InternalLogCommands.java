package dev.huck.runtime.machine;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.SchemaAnnouncement;
import dev.huck.runtime.entry.SessionId;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.entry.SyncedEntries;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.pubsub.state.MessageSource;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.session.SessionTable;
import dev.huck.runtime.session.SessionTable.ExecuteCommand;
import dev.huck.runtime.session.SessionTable.RejectCommand;
import dev.huck.runtime.session.SessionTable.RepeatReply;
import dev.huck.runtime.session.SessionTable.SessionVerdict;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclUserTable;
import dev.huck.runtime.user.Latin1Strings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Builds and executes the log commands that Huck handles itself: client sessions, ticks, pub/sub messages and
 * subscriber counts, changes of ACL users, of groups and of the feed, and the cancellation of blocked commands. A duplicate session command is detected
 * here, at apply time, because the node that proposed the retry may not know about the original. State machine thread
 * only.
 */
public final class InternalLogCommands {
    /** The name of the state machine's write command that carries a {@code CONFIG SET} of one of its settings. */
    public static final String CONFIG_SET = "config-set";

    /**
     * The command that advances replicated time, so that the state machine runs its due timers and blocked commands
     * time out.
     */
    public static final Command TICK = Command.of(SessionTag.ENGINE, "tick");

    /** The command at which every replica computes the checksum of its state. It replies with its entry's index. */
    public static final Command COMPARE = Command.of(SessionTag.ENGINE, "compare", "now");

    /** Like {@link #COMPARE}, but a replica that is catching up may ignore this command. */
    public static final Command COMPARE_REGULARLY = Command.of(SessionTag.ENGINE, "compare", "regularly");

    /** The channel under which a gap is in the log. */
    private static final byte[] GAP_CHANNEL = "__huck__:gap".getBytes(StandardCharsets.US_ASCII);

    private final WriteExecutor executor;
    private final ReplyCodec recorded = new ReplyCodec();
    private final ExactlyOneReplyGuard recording = new ExactlyOneReplyGuard(this::recordInternalError);

    /**
     * Creates the commands of one replica.
     *
     * @param executor runs the state machine's commands that are wrapped in a session
     * @param replyBudget limits the replies to those commands
     */
    public InternalLogCommands(WriteExecutor executor, SharedBudget replyBudget) {
        this.executor = executor;
        recorded.limit(replyBudget);
    }

    /** Returns the internal command that cancels a blocked command whose client has disconnected. */
    public static Command cancel(CommandPosition blocked) {
        return Command.of(SessionTag.ENGINE, "cancel", blocked.index(), blocked.ordinal());
    }

    /**
     * Returns the internal command for {@code CLIENT UNBLOCK}, which ends a blocked command and answers its client.
     *
     * @param withError true to answer with an error; false to answer as if the command had timed out
     */
    public static Command unblock(CommandPosition blocked, boolean withError) {
        return Command.of(
                SessionTag.ENGINE, "unblock", blocked.index(), blocked.ordinal(), withError ? "error" : "timeout");
    }

    /** Whether an internal command was built by {@link #unblock}, on any node. */
    public static boolean isUnblock(Command command) {
        return command.count() == 4 && command.is(0, "unblock");
    }

    /** Returns the id of the blocked command that a cancel or unblock command refers to. */
    public static CommandPosition targetOf(Command command) {
        return new CommandPosition(command.integer(1), (int) command.integer(2));
    }

    /**
     * Returns the internal command that publishes a message to a channel's subscribers on all nodes.
     *
     * @param sharded whether the channel is a Redis Cluster shard channel
     */
    public static Command publish(byte[] channel, byte[] message, boolean sharded) {
        return Command.of(SessionTag.ENGINE, sharded ? "spublish" : "publish", channel, message);
    }

    /**
     * Like {@link #publish(byte[], byte[], boolean)}, for a shard's message, which has a source and may be sent twice. Needs
     * protocol 5. A gap has a negative term, so earlier releases take it for a duplicate, and have the same result.
     */
    public static Command publish(PublishedMessage message) {
        MessageSource source = Objects.requireNonNull(message.source());
        return Command.of(
                SessionTag.ENGINE,
                message.isSharded() ? "spublish" : "publish",
                message.isGap() ? GAP_CHANNEL : message.channel(),
                message.isGap() ? message.channel() : message.content(),
                source.group(),
                message.isGap() ? -source.term() : source.term(),
                source.index(),
                source.ordinal());
    }

    private static PublishedMessage messageOf(Command publish) {
        PublishedMessage message = new PublishedMessage(publish.bytes(1), publish.bytes(2), publish.is(0, "spublish"));
        if (publish.count() == 3) {
            return message;
        }
        long term = publish.integer(4);
        MessageSource source =
                new MessageSource(publish.integer(3), Math.abs(term), publish.integer(5), publish.integer(6));
        return term < 0
                ? new PublishedMessage(message.content(), new byte[0], false, source, true)
                : message.withSource(source);
    }

    /** Whether a command was built by {@link #publish}, on any node. */
    public static boolean isPublish(Command command) {
        return (command.count() == 3 || command.count() == 7)
                && command.name().equals(SessionTag.ENGINE)
                && (command.is(0, "publish") || command.is(0, "spublish"));
    }

    /**
     * Returns the internal command that creates or changes an ACL user.
     *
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
    public static Command loadUsers(AclUserTable table) {
        return users("load", Stream.of(table.lines()));
    }

    private static Command users(String what, Stream<List<String>> words) {
        return Command.of(
                SessionTag.ENGINE,
                Stream.concat(
                                Stream.of(SyncedEntries.USERS, what),
                                words.flatMap(List::stream).map(Latin1Strings::bytes))
                        .toArray());
    }

    /** Whether a command is an internal command that changes ACL users. */
    public static boolean isUserChange(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() > 1 && command.is(0, SyncedEntries.USERS);
    }

    /** Whether an internal command is {@link #COMPARE} or {@link #COMPARE_REGULARLY}. */
    public static boolean isCompare(Command command) {
        return command.count() == 2 && command.is(0, "compare");
    }

    /** Whether a command for which {@link #isCompare} holds is {@link #COMPARE_REGULARLY}. */
    public static boolean isRegular(Command compare) {
        return compare.is(1, "regularly");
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
     * @throws StateMachineFault if the state machine has failed and its state can't be trusted
     */
    public void run(
            EntryCommandReader call, ReplicatedState state, AppliedWriteContext context, ExactlyOneReplyGuard reply)
            throws StateMachineFault {
        SessionTag tag = call.tag();
        SessionLimits bounds = state.configuration().settings().sessions();
        if (tag != null && state.isSharded()) {
            reply.refuse(ReplicatedState.SHARDED_ERROR);
            return;
        }
        if (tag != null) {
            runInSession(tag, call.command(), state, bounds, context, reply);
            return;
        }
        reply.hashAlikeInBothStyles();
        Command command = call.command();
        try {
            if (isTick(command)) {
                reply.integer(executor.tick(state.machine(), context) ? 1 : 0);
            } else if (command.count() == 3 && command.is(0, "cancel")) {
                reply.integer(state.blockedCommands().remove(targetOf(command)) ? 1 : 0);
            } else if (isUnblock(command)) {
                // The blocked client is answered right after this command.
                reply.integer(state.blockedCommands().contains(targetOf(command)) ? 1 : 0);
            } else if (isPublish(command)) {
                PublishedMessage message = messageOf(command);
                context.publish(message);
                reply.nodeLocalInteger(context.receivers(message));
            } else if (SubscriberCountTable.isChange(command)) {
                reply.integer(state.subscriberCounts().apply(command) ? 1 : 0);
            } else if (isUserChange(command)) {
                users(command, state, reply);
            } else if (DirectoryCommands.includes(command)) {
                reply.integer(state.clients().groups().apply(command, state.machine(), context.nanos()));
            } else if (SchemaAnnouncement.isAnnouncement(command)) {
                state.announced(SchemaAnnouncement.decode(command));
                reply.ok();
            } else if (ReplicatedFeed.isChange(command)
                    && state.configuration().protocol() >= ReplicatedFeed.MIN_PROTOCOL) {
                state.clients().feed().apply(command, reply);
            } else if (RestoreHold.isRelease(command)) {
                state.clients().restoreHold().release(context.index());
                reply.ok();
            } else if (StateChoice.isChoice(command) && state.canChoose()) {
                reply.integer(state.choose(command, context.index()) ? 1 : 0);
            } else if (isCompare(command)) {
                reply.integer(context.index());
            } else if (FailedStepCommand.decode(command) != null) {
                reply.ok(); // The command changes no state; the applier passes it on.
            } else {
                changeSession(command, state, context.nanos(), reply);
            }
        } catch (CommandException e) {
            reply.error(ApplicationErrors.message(e));
        }
    }

    /** Returns the users after a command for which {@link #isUserChange} holds. */
    public static AclUserTable changeUsers(AclUserTable before, Command command) throws AclRuleException {
        List<String> words = new ArrayList<>();
        for (int i = 2; i < command.count(); i++) {
            words.add(Latin1Strings.of(command.bytes(i)));
        }
        if (command.is(1, "set") && words.size() > 1) {
            return before.set(words.get(0), List.of(words.get(1).split(" ")), words.subList(2, words.size()));
        } else if (command.is(1, "delete")) {
            return before.delete(words);
        } else if (command.is(1, "load")) {
            return AclUserTable.of(words);
        }
        throw unknown();
    }

    private static void users(Command command, ReplicatedState state, Reply reply) {
        AclUserTable before = state.users();
        try {
            state.users(changeUsers(before, command));
            if (command.is(1, "delete")) {
                reply.integer(before.users().size() - state.users().users().size());
            } else {
                reply.ok();
            }
        } catch (AclRuleException e) {
            reply.error("ERR " + e.getMessage());
        }
    }

    private void runInSession(
            SessionTag tag,
            Command command,
            ReplicatedState state,
            SessionLimits bounds,
            AppliedWriteContext context,
            ExactlyOneReplyGuard reply)
            throws StateMachineFault {
        SessionVerdict verdict = state.sessions().admit(tag, context.nanos(), bounds);
        if (verdict instanceof ExecuteCommand) {
            // A reply longer than replyBytes is not stored in the session, so only the client's node needs it in full.
            recorded.limit(reply.hasReceiver() ? Long.MAX_VALUE : 0, bounds.replyBytes());
            byte[] bytes = record(command, state, context);
            if (!ReservedErrors.MIGRATING.equals(recording.lastError())) {
                state.sessions().storeReply(tag, recorded.isLastReplaced() ? null : bytes, bounds);
            }
            reply.setResult(recording);
            if (recorded.isLastReplaced()) {
                reply.writtenBy(null);
            }
            ReplyCodec.replay(bytes, reply);
        } else if (verdict instanceof RepeatReply repeat) {
            reply.hashAlikeInBothStyles();
            ReplyCodec.replay(repeat.reply(), reply);
        } else if (verdict instanceof RejectCommand refuse) {
            reply.refuse(refuse.error());
        } else {
            throw new AssertionError(verdict);
        }
    }

    /**
     * Runs a session command and returns its encoded reply. Every node builds the reply, without using the routing
     * pass, because a retry may reach any node.
     */
    private byte[] record(Command command, ReplicatedState state, AppliedWriteContext context)
            throws StateMachineFault {
        recorded.rewind(0);
        recording.begin(recorded);
        try {
            executor.run(state.machine(), command, context, null, recording);
        } catch (StateMachineFault e) {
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
    private void recordInternalError() {
        recorded.rewind(0);
        recorded.error("ERR internal error in the reply (see the log of the node)");
    }

    private static void changeSession(Command command, ReplicatedState state, long now, Reply reply) {
        SessionTable sessions = state.sessions();
        SessionLimits bounds = state.configuration().settings().sessions();
        boolean hasOwners = state.configuration().protocol() >= SessionId.OWNER_PROTOCOL;
        if (isSessionCommand(command, "open", 2)) {
            reply.integer(sessions.open(now, bounds));
        } else if (hasOwners && isSessionCommand(command, "open", 3)) {
            reply.integer(sessions.open(new SessionId(now, SessionId.of(command).user()), now, bounds));
        } else if (isSessionCommand(command, "share", 3)) {
            reply.integer(sessions.open(idOf(command, hasOwners), now, bounds));
        } else if (isSessionCommand(command, "skip", 6)) {
            requireOwner(sessions, idOf(command, hasOwners));
            sessions.skip(SessionTag.parse(command), command.integer(5), bounds);
            reply.ok();
        } else if (isSessionCommand(command, "close", 3)) {
            SessionId id = idOf(command, hasOwners);
            requireOwner(sessions, id);
            reply.integer(sessions.close(id.number(), now, bounds) ? 1 : 0);
        } else {
            throw unknown();
        }
    }

    private static boolean isSessionCommand(Command command, String name, int arguments) {
        return command.count() == arguments && command.is(0, "session") && command.is(1, name);
    }

    private static SessionId idOf(Command command, boolean hasOwners) {
        return hasOwners ? SessionId.of(command) : new SessionId(command.integer(2), SessionId.NO_USER);
    }

    private static void requireOwner(SessionTable sessions, SessionId id) {
        String refusal = sessions.refusal(id);
        if (refusal != null) {
            throw new CommandException(refusal);
        }
    }

    /** A client's mistake can't cause this error, because commands are validated before they are proposed. */
    private static CommandException unknown() {
        return new CommandException("ERR the log has an engine command unknown to this version of Huck");
    }
}
