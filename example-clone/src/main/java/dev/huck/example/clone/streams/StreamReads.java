package dev.huck.example.clone.streams;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.data.Value;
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

/**
 * {@code XREAD}, which is a read. Only commands in the log can block, so with {@code BLOCK} it is replaced by an
 * internal write command.
 */
public final class StreamReads {
    private static final String WAITING = "xread-block";

    private final Database database;
    private final Streams streams;
    private final StreamWaiting waiting;

    /** The entries to return from one of the streams that a command names. */
    record Found(int stream, List<StreamEntry> entries) {}

    public StreamReads(Database database, Streams streams, Queues queues) {
        this.database = database;
        this.streams = streams;
        waiting = new StreamWaiting(database, queues);
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.read("xread", atLeast(3), this::read, spec -> spec.keys(StreamReadOptions.KEYS)
                .flags("blocking")
                .help(
                        "Returns the entries of streams after an ID for each, or waits for some; $ is the last ID.",
                        "[COUNT count]",
                        "[BLOCK milliseconds]",
                        "STREAMS key ...",
                        "id ..."));
        table.blocking(WAITING, atLeast(3), this::readOrWait, spec -> spec.flags("internal")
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
                || new StreamReadOptions(command).patience() == null) {
            return false;
        }
        applier.replace(Command.of(
                WAITING,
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
            StreamId id = options.id(i);
            positions.add(id != null ? id : stream == null ? StreamId.MIN : stream.lastId());
        }
        return positions;
    }

    private List<Found> find(ReadContext context, StreamReadOptions options, List<StreamId> positions) {
        List<Found> found = new ArrayList<>();
        Room.Tally tally = database.room().tally();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = streams.find(context, options.key(i));
            List<StreamEntry> entries =
                    stream == null ? List.of() : stream.after(positions.get(i), options.most(false), tally);
            if (!entries.isEmpty()) {
                found.add(new Found(i, entries));
            }
        }
        return found;
    }

    private void readOrWait(WriteContext context, Command command, Reply reply) {
        StreamReadOptions options = new StreamReadOptions(command);
        List<Found> found;
        if (context.hasWaited()) {
            found = findAgain(context, options);
        } else {
            List<StreamId> positions = positions(context, options);
            found = find(context, options, positions);
            if (IntStream.range(0, options.size()).anyMatch(i -> options.id(i) == null)) {
                // Save the resolved IDs, because after a wakeup $ must still mean the last ID at the time of blocking.
                ByteBuffer note = ByteBuffer.allocate(positions.size() * StreamId.BYTES);
                positions.forEach(id -> note.put(id.encode()));
                context.keep(note.array());
            }
        }
        if (!found.isEmpty() || !waiting.begins(context, options)) {
            write(reply, options, found);
        }
    }

    /** Finds the entries that arrived while the command was blocked. A key that holds another type is ignored. */
    private List<Found> findAgain(WriteContext context, StreamReadOptions options) {
        ByteBuffer positions = ByteBuffer.wrap(context.kept());
        for (int i : waiting.order(context, options)) {
            Value value = database.find(context, options.key(i));
            if (value != null && value.kind() == Value.Kind.STREAM) {
                StreamId given = options.id(i);
                StreamId position = given != null ? given : StreamId.read(positions.position(i * StreamId.BYTES));
                List<StreamEntry> entries = streams.of(value)
                        .after(position, options.most(true), database.room().tally());
                if (!entries.isEmpty()) {
                    return List.of(new Found(i, entries));
                }
            }
        }
        return List.of();
    }

    static void write(Reply reply, StreamReadOptions options, List<Found> found) {
        if (found.isEmpty()) {
            reply.nilArray();
            return;
        }
        reply.entries(found.size());
        for (Found each : found) {
            reply.entry();
            reply.bulk(options.key(each.stream));
            StreamEntry.write(reply, each.entries);
        }
    }
}
