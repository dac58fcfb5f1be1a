package dev.huck.example.clone.command.blocking;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds a key from which a blocking command can pop, or blocks the command until such a key exists. */
public final class BlockingPops {
    private final Database database;
    private final ReadyKeys readyKeys;

    public BlockingPops(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    /**
     * Parses the timeout of a blocking command. Zero means that the command blocks forever.
     *
     * @param at the index of the timeout argument
     */
    public static Duration timeout(Command command, int at) {
        long millis;
        try {
            millis = LongDouble.parse(command.bytes(at)).secondsToMillis();
        } catch (CommandException e) {
            throw new CommandException("ERR timeout is not a float or out of range");
        }
        if (millis < 0 && command.bytes(at)[0] != '-') {
            throw new CommandException("ERR timeout is out of range");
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
    public byte @Nullable [] findReadyKey(
            WriteContext context, Command command, int from, int to, StoredValue.DataType kind) {
        if (context.hasWaited() && !CommandVersionGate.isBeforeRedis74(context)) {
            // A woken command runs like a new one, but only if one of its keys has the right type.
            boolean isReady = IntStream.range(from, to)
                    .mapToObj(i -> database.peek(context, command.bytes(i)))
                    .anyMatch(value -> value != null && value.kind() == kind);
            return isReady ? findKey(context, command, from, to, kind, false) : null;
        }
        return findKey(context, command, from, to, kind, context.hasWaited());
    }

    /** Finds the first key that has elements, or, as Redis 7.0 does after a wakeup, the key that became ready first. */
    private byte @Nullable [] findKey(
            WriteContext context, Command command, int from, int to, StoredValue.DataType kind, boolean inReadyOrder) {
        byte[] found = null;
        for (int i = from; i < to; i++) {
            byte[] key = command.bytes(i);
            StoredValue value = database.find(context, key);
            if (value == null) {
                continue;
            }
            if (value.kind() == kind) {
                if (!inReadyOrder) {
                    return key;
                }
                found = found == null || readyKeys.readyOrder(context, key) < readyKeys.readyOrder(context, found)
                        ? key
                        : found;
            } else if (!inReadyOrder) {
                throw StoredValue.wrongType();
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
    public boolean tryBlock(
            WriteContext context, Command command, int from, int to, StoredValue.DataType kind, Duration timeout) {
        if (readyKeys.inTransaction()) {
            return false;
        }
        byte[][] topics = new byte[to - from][];
        for (int i = from; i < to; i++) {
            topics[i - from] = readyKeys.topic(kind, command.bytes(i));
        }
        return readyKeys.await(context, timeout, topics);
    }
}
