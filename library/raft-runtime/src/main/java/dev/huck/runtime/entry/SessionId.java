package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A session's id, and the user who presents it. The client's node adds the user to the id of a session command, as in
 * {@code 4711/815}, so that every replica can tell whether the session is that user's. A client can send only the plain number.
 *
 * @param user the {@link #hashOf hash} of the user's name; {@link #NO_USER} if the command names none
 */
public record SessionId(long number, long user) {
    /** The first version of the protocol in which a session has an owner. */
    public static final int OWNER_PROTOCOL = 7;

    /** The owner of a session from before {@link #OWNER_PROTOCOL}, which every user may use. */
    public static final long NO_USER = 0;

    /** The user {@code default}, whom a write in a session need not name, so that the usual write is not copied for that. */
    public static final long DEFAULT_USER = hashOf("default");

    /** The position of the id among the arguments of {@code RAFT}. */
    private static final int ARGUMENT = 2;

    /** Returns the number that stands for a user. Only administrators choose names, so nobody can aim at a collision. */
    public static long hashOf(String user) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(user.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong() | 1;
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }

    /**
     * Parses the id of a session command.
     *
     * @throws CommandException if the id is invalid
     */
    public static SessionId of(Command command) {
        String text = command.string(ARGUMENT);
        int separator = text.indexOf('/');
        if (separator < 0) {
            return new SessionId(command.integer(ARGUMENT), NO_USER);
        }
        Command parts = Command.of("id", text.substring(0, separator), text.substring(separator + 1));
        return new SessionId(parts.integer(0), parts.integer(1));
    }

    /** Returns a client's session command with the client's user. {@code OPEN} gets the number 0, because it has no id yet. */
    public static Command addUser(Command command, long user) {
        Object[] words = new Object[Math.max(command.count(), ARGUMENT + 1)];
        for (int i = 0; i < command.count(); i++) {
            words[i] = command.bytes(i);
        }
        words[ARGUMENT] = (command.count() > ARGUMENT ? command.integer(ARGUMENT) : 0) + "/" + user;
        return Command.of(SessionTag.ENGINE, words);
    }

    /** Whether the user who presents this id may use a session with the given owner. */
    public boolean isUserOf(long owner) {
        return owner == NO_USER || owner == (user == NO_USER ? DEFAULT_USER : user);
    }
}
