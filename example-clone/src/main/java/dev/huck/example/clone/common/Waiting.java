package dev.huck.example.clone.common;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Finds a key from which a blocking command can pop, or blocks the command until such a key exists. */
public final class Waiting {
    private final Database database;
    private final Queues queues;

    public Waiting(Database database, Queues queues) {
        this.database = database;
        this.queues = queues;
    }

    /**
     * Parses the timeout of a blocking command. Zero means that the command blocks forever.
     *
     * @param at the index of the timeout argument
     */
    public static Duration patience(Command command, int at) {
        long millis;
        try {
            millis = LongDouble.parse(command.bytes(at)).thousandfold();
        } catch (CommandException e) {
            throw new CommandException("ERR timeout is not a float or out of range");
        }
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return Duration.ofMillis(millis);
    }

    /**
     * Returns the key from which a blocking command can pop immediately.
     *
     * @param from the index of the first key argument
     * @param to the index after the last key argument
     * @return null if none of the keys holds a collection of this type
     */
    public byte @Nullable [] available(WriteContext context, Command command, int from, int to, Value.Kind kind) {
        byte[] found = null;
        for (int i = from; i < to; i++) {
            byte[] key = command.bytes(i);
            Value value = database.find(context, key);
            if (value == null) {
                continue;
            }
            if (value.kind() == kind) {
                if (!context.hasWaited()) {
                    return key;
                }
                found = found == null || queues.before(context, key) < queues.before(context, found) ? key : found;
            } else if (!context.hasWaited()) {
                throw Value.wrongType();
            }
            // Otherwise a value of another type appeared while the command was blocked, and the command ignores that
            // key.
        }
        return found;
    }

    /**
     * Blocks a command until one of its keys is ready. Returns false if the command may not block and has to reply
     * immediately.
     */
    public boolean begins(WriteContext context, Command command, int from, int to, Value.Kind kind, Duration patience) {
        if (queues.inTransaction()) {
            return false;
        }
        byte[][] topics = new byte[to - from][];
        for (int i = from; i < to; i++) {
            topics[i - from] = queues.topic(kind, command.bytes(i));
        }
        return queues.await(context, patience, topics);
    }
}
