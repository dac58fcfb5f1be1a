package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.example.clone.version.Redis74Syntax;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.command.KeySpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code XREAD} and {@code XREADGROUP}. */
public final class StreamReadOptions {
    static final KeySpec KEYS = KeySpec.after("STREAMS", 1, -1, 2).access("RO", "access");
    static final KeySpec GROUP_KEYS = KeySpec.after("STREAMS", 4, -1, 2).access("RO", "access");

    /** As in Redis 7.0, a command without {@code COUNT} gets at most this many entries after it has blocked. */
    private static final long DEFAULT_COUNT_AFTER_BLOCKING = 1000;

    static final long NO_CLAIM = -1;

    private final Command command;
    private final boolean forGroup;
    private int group = -1;
    private int firstKey = -1;
    private long count;
    private long minIdle = NO_CLAIM;
    private boolean needsAck = true;
    private @Nullable Duration timeout;
    private int timeoutArgument;

    public StreamReadOptions(Command command) {
        this(command, false);
    }

    private StreamReadOptions(Command command, boolean inScript) {
        this.command = command;
        forGroup = command.name().equals("xreadgroup");
        int at = 0;
        while (firstKey < 0) {
            at = read(at, inScript);
        }
        if ((command.count() - firstKey) % 2 != 0) {
            throw new CommandException("ERR Unbalanced '" + (forGroup ? "xreadgroup" : "xread")
                    + "' list of streams: for each stream key an " + (forGroup ? "ID or '>'" : "ID, '+', or '$'")
                    + " must be specified.");
        }
        if (forGroup && group < 0) {
            throw new CommandException("ERR Missing GROUP option for XREADGROUP");
        }
        int[] checked = command.keyPlaces(forGroup ? GROUP_KEYS : KEYS);
        // The ACL check covered only the keys after the first STREAMS keyword, so other keys are refused.
        if (checked.length == 0 || checked[0] != firstKey) {
            throw new CommandException("ERR put GROUP first if a group or a consumer is called STREAMS");
        }
    }

    /** Refuses {@code XREAD} or {@code XREADGROUP} with the {@code BLOCK} option inside a script, as Redis 7.0 does. */
    public static void checkInScript(Command command) {
        if (command.name().equals("xread") || command.name().equals("xreadgroup")) {
            try {
                var unused = new StreamReadOptions(command, true);
            } catch (CommandException e) {
                throw Redis74Syntax.withEarlierMessage(e);
            }
        }
    }

    /** Parses one option, and returns the index of the next argument. */
    private int read(int at, boolean inScript) {
        int left = command.count() - at - 1;
        if (left >= 0 && command.is(at, "noack")) {
            needGroup("NOACK");
            needsAck = false;
            return at + 1;
        } else if (left >= 2 && command.is(at, "group")) {
            needGroup("GROUP");
            group = at + 1;
            return at + 3;
        } else if (left >= 1 && command.is(at, "count")) {
            count = command.integer(at + 1);
        } else if (left >= 1 && command.is(at, "claim")) {
            needGroup("CLAIM");
            minIdle = StreamCommands.integer(command, at + 1, "min-idle-time is not an integer or out of range");
            if (minIdle < 0) {
                throw new CommandException("ERR min-idle-time must be a positive integer");
            }
        } else if (left >= 1 && command.is(at, "block")) {
            if (inScript) {
                throw new CommandException(
                        "ERR " + command.typedName() + " command is not allowed with BLOCK option from scripts");
            }
            timeoutArgument = at + 1;
            timeout = timeout(timeoutArgument);
        } else if (left >= 1 && command.is(at, "streams")) {
            firstKey = at + 1;
        } else {
            throw CommandException.syntax();
        }
        return at + 2;
    }

    private void needGroup(String option) {
        if (!forGroup) {
            throw new CommandException(
                    "ERR The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
    }

    private Duration timeout(int at) {
        long millis = StreamCommands.integer(command, at, "timeout is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return Duration.ofMillis(millis);
    }

    Command command() {
        return command;
    }

    /** Returns the {@code BLOCK} timeout: zero to block forever, or null if the command does not block. */
    public @Nullable Duration timeout() {
        return timeout;
    }

    /** Returns the index of the {@code BLOCK} timeout. */
    public int timeoutArgument() {
        return timeoutArgument;
    }

    /** Returns the index of a stream's ID. */
    int idArgument(int stream) {
        return firstKey + size() + stream;
    }

    /** Returns the maximum number of entries to read from each stream. */
    long maxEntries(boolean isWakeupOfRedis70) {
        return count > 0 ? count : isWakeupOfRedis70 ? DEFAULT_COUNT_AFTER_BLOCKING : Long.MAX_VALUE;
    }

    /** Returns the milliseconds after which {@code CLAIM} takes a pending entry, or {@link #NO_CLAIM}. */
    long minIdle() {
        return minIdle;
    }

    boolean needsAck() {
        return needsAck;
    }

    byte[] group() {
        return command.bytes(group);
    }

    byte[] consumer() {
        return command.bytes(group + 1);
    }

    /** Returns the number of streams that the command names. */
    int size() {
        return (command.count() - firstKey) / 2;
    }

    /** Returns the index of the first key argument. */
    int firstKey() {
        return firstKey;
    }

    byte[] key(int stream) {
        return command.bytes(firstKey + stream);
    }

    /** Whether the client asks for the last entry of the given stream, with {@code +}. */
    boolean asksForLastEntry(ReadContext context, int stream) {
        return command.is(idArgument(stream), "+") && !CommandVersionGate.isBeforeRedis74(context);
    }

    /** Returns the error for a special ID that only {@code XREAD} accepts. */
    static CommandException meaninglessForGroup(String id) {
        return new CommandException("ERR The " + id + " ID is meaningless in the context of XREADGROUP: you want to"
                + " read the history of this consumer by specifying a proper ID, or use the > ID to get new messages."
                + " The " + id + " ID would just return an empty result set.");
    }

    /**
     * Returns the ID after which the given stream is read.
     *
     * @return null if the client asks for new entries only, with {@code $}, or with {@code >} for a group
     */
    @Nullable
    StreamId id(int stream) {
        int at = idArgument(stream);
        if (command.is(at, forGroup ? ">" : "$")) {
            return null;
        }
        if (command.is(at, "$")) {
            throw meaninglessForGroup("$");
        }
        if (command.is(at, ">")) {
            throw new CommandException("ERR The > ID can be specified only when calling XREADGROUP using the GROUP"
                    + " <group> <consumer> option.");
        }
        StreamId id = StreamId.parse(command.bytes(at));
        return forGroup && id.equals(StreamId.MAX) ? null : id;
    }
}
