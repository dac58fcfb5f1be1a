package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * {@code XREAD}, which is a read. Only commands in the log can block, so with {@code BLOCK} it is replaced by an
 * internal write command.
 */
public final class XreadCommand {
    public static final String BLOCKING_COMMAND = "xread-block";

    private final Database database;
    private final StreamCommands streams;
    private final BlockingStreamReads blocking;

    /**
     * The entries to return from one of the streams that a command names.
     *
     * @param claimed describes the first entries, which {@code CLAIM} has taken; null without that option
     */
    record StreamReadResult(
            int stream, List<StreamEntry> entries, @Nullable List<Claimed> claimed) {
        StreamReadResult(int stream, List<StreamEntry> entries) {
            this(stream, entries, null);
        }

        private void write(Reply reply) {
            if (claimed == null) {
                StreamEntry.write(reply, entries);
                return;
            }
            reply.array(entries.size());
            for (int i = 0; i < entries.size(); i++) {
                reply.array(4);
                entries.get(i).writeParts(reply);
                reply.integer(i < claimed.size() ? claimed.get(i).idle : 0);
                reply.integer(i < claimed.size() ? claimed.get(i).deliveries : 0);
            }
        }
    }

    /** The idle time and the delivery count that a pending entry had when it was claimed. */
    record Claimed(long idle, long deliveries) {}

    public XreadCommand(Database database, StreamCommands streams, ReadyKeys readyKeys) {
        this.database = database;
        this.streams = streams;
        blocking = new BlockingStreamReads(database, readyKeys);
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.read(
                "xread",
                atLeast(3),
                this::read,
                spec -> spec.keys(StreamReadOptions.KEYS)
                        .flags("blocking")
                        .help(
                                "Returns the entries of streams after an ID for each, or waits for some; $ is the last ID,"
                                        + " and + returns the last entry.",
                                "[COUNT count]",
                                "[BLOCK milliseconds]",
                                "STREAMS key ...",
                                "id ..."));
        table.blocking(
                BLOCKING_COMMAND,
                atLeast(3),
                this::readOrBlock,
                spec -> spec.flags("internal")
                        .check(StreamReadOptions::new)
                        .help("What XREAD with BLOCK becomes in the log; not for clients.", "word ..."));
    }

    /**
     * Replaces an {@code XREAD} with {@code BLOCK} by the internal blocking command during routing. Returns false for
     * any other command.
     */
    public static boolean route(Applier applier, Command command) {
        if (!command.name().equals("xread")
                || command.count() < 3
                || new StreamReadOptions(command).timeout() == null) {
            return false;
        }
        applier.replace(Command.of(
                BLOCKING_COMMAND,
                IntStream.range(0, command.count()).mapToObj(command::bytes).toArray()));
        return true;
    }

    private void read(ReadContext context, Command command, Reply reply) {
        StreamReadOptions options = new StreamReadOptions(command);
        write(reply, options, find(context, options, positions(context, options)));
    }

    /** Returns, for each stream, the ID after which the stream is read. */
    private List<StreamId> positions(ReadContext context, StreamReadOptions options) {
        List<StreamId> positions = new ArrayList<>();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = streams.find(context, options.key(i));
            if (options.asksForLastEntry(context, i)) {
                positions.add(beforeLastEntry(stream));
            } else {
                StreamId id = options.id(i);
                positions.add(id != null ? id : stream == null ? StreamId.MIN : stream.lastId());
            }
        }
        return positions;
    }

    private static StreamId beforeLastEntry(@Nullable StreamValue stream) {
        return stream == null || stream.length() == 0
                ? StreamId.MIN
                : stream.topId().previous();
    }

    private List<StreamReadResult> find(ReadContext context, StreamReadOptions options, List<StreamId> positions) {
        List<StreamReadResult> found = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = streams.find(context, options.key(i));
            List<StreamEntry> entries =
                    stream == null ? List.of() : stream.after(positions.get(i), options.maxEntries(false), allocations);
            if (!entries.isEmpty()) {
                found.add(new StreamReadResult(i, entries));
            }
        }
        return found;
    }

    private void readOrBlock(WriteContext context, Command command, Reply reply) {
        StreamReadOptions options = new StreamReadOptions(command);
        List<StreamReadResult> found;
        if (context.hasWaited()) {
            found = CommandVersionGate.isBeforeRedis74(context)
                    ? findFirstReady(context, options)
                    : findAfterWakeup(context, options);
        } else {
            List<StreamId> positions = positions(context, options);
            found = find(context, options, positions);
            if (IntStream.range(0, options.size())
                    .anyMatch(i -> !options.asksForLastEntry(context, i) && options.id(i) == null)) {
                // Save the resolved IDs, because after a wakeup $ must still mean the last ID at the time of blocking.
                ByteBuffer note = ByteBuffer.allocate(positions.size() * StreamId.BYTES);
                positions.forEach(id -> note.put(id.encode()));
                context.keep(note.array());
            }
        }
        if (!found.isEmpty() || !blocking.tryBlock(context, options)) {
            write(reply, options, found);
        }
    }

    /** Finds the entries that arrived while the command was blocked. A key that holds another type is ignored. */
    private List<StreamReadResult> findAfterWakeup(WriteContext context, StreamReadOptions options) {
        ByteBuffer positions = ByteBuffer.wrap(context.kept());
        List<StreamReadResult> found = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (int i = 0; i < options.size(); i++) {
            StoredValue value = database.find(context, options.key(i));
            if (value != null && value.kind() == StoredValue.DataType.STREAM) {
                StreamValue stream = streams.of(value);
                StreamId given = options.asksForLastEntry(context, i) ? beforeLastEntry(stream) : options.id(i);
                StreamId position = given != null ? given : StreamId.read(positions.position(i * StreamId.BYTES));
                List<StreamEntry> entries = stream.after(position, options.maxEntries(false), allocations);
                if (!entries.isEmpty()) {
                    found.add(new StreamReadResult(i, entries));
                }
            }
        }
        return found;
    }

    /** Serves a woken command as Redis 7.0 does: from the first stream that got an entry. */
    private List<StreamReadResult> findFirstReady(WriteContext context, StreamReadOptions options) {
        ByteBuffer positions = ByteBuffer.wrap(context.kept());
        for (int i : blocking.streamsInReadyOrder(context, options)) {
            StoredValue value = database.find(context, options.key(i));
            if (value != null && value.kind() == StoredValue.DataType.STREAM) {
                StreamId given = options.id(i);
                StreamId position = given != null ? given : StreamId.read(positions.position(i * StreamId.BYTES));
                List<StreamEntry> entries = streams.of(value)
                        .after(
                                position,
                                options.maxEntries(true),
                                database.memoryGuard().newCounter());
                if (!entries.isEmpty()) {
                    return List.of(new StreamReadResult(i, entries));
                }
            }
        }
        return List.of();
    }

    static void write(Reply reply, StreamReadOptions options, List<StreamReadResult> found) {
        if (found.isEmpty()) {
            reply.nilArray();
            return;
        }
        reply.entries(found.size());
        for (StreamReadResult each : found) {
            reply.entry();
            reply.bulk(options.key(each.stream));
            each.write(reply);
        }
    }
}
