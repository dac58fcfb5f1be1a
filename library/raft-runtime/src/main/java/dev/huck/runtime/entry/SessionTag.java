package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The session id and sequence number that make retries of a command recognizable (dissertation §6.3). Until the command
 * reaches the log, the tag precedes it as ordinary arguments,
 * {@code RAFT SESSION DO session sequence firstUnanswered CMD …}, so that a node that forwards the command forwards the
 * tag with it. In a log entry the tag takes 24 bytes, or 32 with a user.
 *
 * @param sequence the command's number in its session, from 1 without gaps
 * @param firstUnanswered the lowest number that the client has no answer to yet: replies before it can be forgotten
 * @param user see {@link SessionId#user}
 */
public record SessionTag(long session, long sequence, long firstUnanswered, long user) {
    /** The command name under which the engine's own subcommands are found. */
    public static final String ENGINE = "raft";

    private static final int BYTES = 24;
    /** Index of the argument that is the name of the wrapped command. */
    private static final int CARRIED_NAME_INDEX = 5;

    /** Creates a tag that names no user. */
    public SessionTag(long session, long sequence, long firstUnanswered) {
        this(session, sequence, firstUnanswered, SessionId.NO_USER);
    }

    public SessionId id() {
        return new SessionId(session, user);
    }

    /**
     * Whether a command wraps another command that belongs to a client session.
     *
     * @param command as the client sent it
     * @return whether it has a tag, even an invalid one
     */
    public static boolean isTagged(Command command) {
        return command.name().equals(ENGINE)
                && command.count() > CARRIED_NAME_INDEX
                && command.is(0, "session")
                && command.is(1, "do");
    }

    /**
     * Parses the session tag of a command.
     *
     * @param command one that has a tag
     * @throws CommandException when it is invalid
     */
    public static SessionTag parse(Command command) {
        SessionId id = SessionId.of(command);
        SessionTag tag = new SessionTag(id.number(), command.integer(3), command.integer(4), id.user());
        if (tag.firstUnanswered < 1 || tag.firstUnanswered > tag.sequence || tag.sequence == Long.MAX_VALUE) {
            throw new CommandException(
                    "ERR a session's commands are numbered from 1, and the first unanswered one can't come"
                            + " after this one");
        }
        return tag;
    }

    /** Returns the session tag of a command; null if the command has no valid tag. */
    static @Nullable SessionTag of(Command command) {
        if (!isTagged(command)) {
            return null;
        }
        try {
            return parse(command);
        } catch (CommandException e) {
            // The client's node refuses a command with an invalid tag. If one gets here nevertheless, it is refused
            // when it is applied.
            return null;
        }
    }

    /**
     * Returns the wrapped command, without the session tag.
     *
     * @param command one that has a tag
     * @return the carried command, which shares the given one's bytes
     */
    public static Command carried(Command command) {
        return command.carried(CARRIED_NAME_INDEX);
    }

    /** Returns a command with the tag of {@code command}, which wraps another command. */
    public static Command withCarried(Command command, Command carried) {
        Object[] words = new Object[CARRIED_NAME_INDEX + 1 + carried.count()];
        Arrays.setAll(
                words,
                i -> i < CARRIED_NAME_INDEX
                        ? command.bytes(i)
                        : i == CARRIED_NAME_INDEX ? carried.name() : carried.bytes(i - CARRIED_NAME_INDEX - 1));
        return Command.of(ENGINE, words);
    }

    /** Returns the length of the tag in a log entry, without the kind byte. */
    int encodedLength() {
        return user == SessionId.NO_USER ? BYTES : BYTES + Long.BYTES;
    }

    /** Writes the kind byte and the tag. */
    void encode(ByteBuffer out) {
        boolean hasUser = user != SessionId.NO_USER;
        out.put(hasUser ? EntryCommandReader.TAGGED_WITH_USER : EntryCommandReader.TAGGED);
        out.putLong(session).putLong(sequence).putLong(firstUnanswered);
        if (hasUser) {
            out.putLong(user);
        }
    }

    static SessionTag decode(ByteBuffer in, boolean hasUser) {
        return new SessionTag(in.getLong(), in.getLong(), in.getLong(), hasUser ? in.getLong() : SessionId.NO_USER);
    }
}
