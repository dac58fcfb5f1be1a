package dev.huck.raft.core.entry;

import dev.huck.raft.api.Command;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the commands of a log entry one by one. */
public final class CommandReader {
    /** Kind byte of a command for the state machine. */
    static final byte PLAIN = 0;
    /** Kind byte of a state machine command that belongs to a client session. */
    static final byte TAGGED = 1;
    /** Kind byte of a command that the engine handles itself. */
    static final byte ENGINE = 2;
    /** Marks that the rest of the entry is {@link Compression compressed}. */
    static final byte COMPRESSED = 3;
    /** Marks that an {@link Origin} follows, before the command's kind byte. */
    static final byte FORWARDED = 4;

    private ByteBuffer in;
    private final int count;
    /** Where the first command begins. */
    private int start;

    private int left;
    private byte meaning;
    private @Nullable Origin origin;
    private @Nullable SessionTag tag;
    private @Nullable Command command;

    CommandReader(ByteBuffer in) {
        this.in = in;
        this.count = in.getInt();
        this.start = in.position();
        this.left = count;
    }

    /**
     * Moves to the next command.
     *
     * @return whether there was another command
     * @throws IllegalArgumentException when this is not an entry of commands, or one of a newer version
     */
    public boolean next() {
        if (left <= 0) {
            return false;
        }
        left--;
        try {
            meaning = in.get();
            if (meaning == COMPRESSED) {
                in = Compression.expand(in);
                start = 0;
                meaning = in.get();
            }
            origin = meaning == FORWARDED ? Origin.decode(in) : null;
            if (origin != null) {
                meaning = in.get();
            }
            if (meaning < PLAIN || meaning > ENGINE) {
                throw new IllegalArgumentException("a command has flags " + meaning + " of a newer version");
            }
            tag = meaning == TAGGED ? SessionTag.decode(in) : null;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("an entry is cut off", e);
        }
        command = Command.decode(in);
        return true;
    }

    /** @return the bytes of the commands up to the current one, not compressed */
    ByteBuffer passed() {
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
    public @Nullable Origin origin() {
        return origin;
    }

    /** @return the tag of the current command; null outside client sessions */
    public @Nullable SessionTag tag() {
        return tag;
    }

    /**
     * @return whether the current command is for the engine rather than the state machine
     */
    public boolean isEngines() {
        return meaning == ENGINE;
    }
}
