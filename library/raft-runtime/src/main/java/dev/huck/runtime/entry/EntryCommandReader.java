package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the commands of a log entry one by one. */
public final class EntryCommandReader {
    /** Kind byte of a command for the state machine. */
    static final byte PLAIN = 0;
    /** Kind byte of a state machine command that belongs to a client session. */
    static final byte TAGGED = 1;
    /** Kind byte of a command that the engine handles itself. */
    static final byte ENGINE = 2;
    /** Marks that the rest of the entry is {@link EntryCompression compressed}. */
    static final byte COMPRESSED = 3;
    /** Marks that an {@link CommandOrigin} follows, before the command's kind byte. */
    static final byte FORWARDED = 4;

    /** Like {@link #TAGGED}, for a tag that names a user. */
    static final byte TAGGED_WITH_USER = 5;

    private ByteBuffer in;
    private final int count;
    /** Where the first command begins. */
    private int start;

    private int remaining;
    private byte kind;
    private @Nullable CommandOrigin origin;
    private @Nullable SessionTag tag;
    private @Nullable Command command;

    EntryCommandReader(ByteBuffer in) {
        this.in = in;
        this.count = in.getInt();
        this.start = in.position();
        this.remaining = count;
    }

    /**
     * Moves to the next command.
     *
     * @return whether there was another command
     * @throws IllegalArgumentException when this is not an entry of commands, or one of a newer version
     */
    public boolean next() {
        if (remaining <= 0) {
            return false;
        }
        remaining--;
        try {
            kind = in.get();
            if (kind == COMPRESSED) {
                in = EntryCompression.decompress(in);
                start = 0;
                kind = in.get();
            }
            origin = kind == FORWARDED ? CommandOrigin.decode(in) : null;
            if (origin != null) {
                kind = in.get();
            }
            boolean hasUser = kind == TAGGED_WITH_USER;
            if (!hasUser && (kind < PLAIN || kind > ENGINE)) {
                throw new IllegalArgumentException("a command has flags " + kind + " of a newer version");
            }
            tag = hasUser || kind == TAGGED ? SessionTag.decode(in, hasUser) : null;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("an entry is cut off", e);
        }
        command = Command.decode(in);
        return true;
    }

    /** Skips the remaining commands, and returns the entry's part tags by the ordinals of their commands. */
    public SortedMap<Integer, PartTag> readPartTags() {
        while (remaining > 0) {
            next();
        }
        SortedMap<Integer, PartTag> tags = new TreeMap<>();
        while (in.remaining() >= Integer.BYTES + PartTag.BYTES) {
            tags.put(in.getInt(), PartTag.decode(in));
        }
        return tags;
    }

    /** @return the bytes of the commands up to the current one, not compressed */
    ByteBuffer bytesRead() {
        return in.slice(start, in.position() - start);
    }

    /** @return the number of commands */
    public int count() {
        return count;
    }

    /**
     * @return the current command, without its session tag
     */
    public Command command() {
        Command present = command;
        if (present == null) {
            throw new IllegalStateException("before the first command");
        }
        return present;
    }

    /** @return the node that has forwarded the current command; null if that is not known */
    public @Nullable CommandOrigin origin() {
        return origin;
    }

    /** @return the tag of the current command; null outside client sessions */
    public @Nullable SessionTag tag() {
        return tag;
    }

    /**
     * @return whether the current command is for the engine rather than the state machine
     */
    public boolean isEngineCommand() {
        return kind == ENGINE;
    }
}
