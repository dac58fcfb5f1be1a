package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;

/**
 * Ties together the parts of a write that was split among shards, so that a restore can keep all of them or none. Until a part
 * reaches the log, it is wrapped as {@code RAFT PART tag CMD …}. A log entry has the plain command, and the tag after its last
 * command, where no replica reads it.
 *
 * @param command a random id of the client's command
 * @param parts how many shards were sent a part
 */
public record PartTag(long command, int parts) {

    static final int BYTES = 12;

    /** Index of the argument that is the name of the wrapped command. */
    private static final int CARRIED_NAME_INDEX = 2;

    /** Whether a command was built by {@link #wrap}. */
    public static boolean isTagged(Command command) {
        return command.name().equals(SessionTag.ENGINE)
                && command.count() > CARRIED_NAME_INDEX
                && command.is(0, "part")
                && command.bytes(1).length == BYTES;
    }

    /** Returns the tag of a command that {@linkplain #isTagged has one}. */
    public static PartTag of(Command tagged) {
        return decode(ByteBuffer.wrap(tagged.bytes(1)));
    }

    /** Returns the wrapped command; the command itself if it has no tag. */
    public static Command unwrap(Command command) {
        return isTagged(command) ? command.carried(CARRIED_NAME_INDEX) : command;
    }

    public Command wrap(Command part) {
        ByteBuffer tag = ByteBuffer.allocate(BYTES);
        encode(tag);
        Object[] words = new Object[CARRIED_NAME_INDEX + 1 + part.count()];
        words[0] = "part";
        words[1] = tag.array();
        words[CARRIED_NAME_INDEX] = part.typedName();
        for (int i = 0; i < part.count(); i++) {
            words[CARRIED_NAME_INDEX + 1 + i] = part.bytes(i);
        }
        return Command.of(SessionTag.ENGINE, words);
    }

    void encode(ByteBuffer out) {
        out.putLong(command).putInt(parts);
    }

    static PartTag decode(ByteBuffer in) {
        return new PartTag(in.getLong(), in.getInt());
    }
}
