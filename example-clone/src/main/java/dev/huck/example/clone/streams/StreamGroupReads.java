package dev.huck.example.clone.streams;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.streams.StreamGroup.Pending;
import dev.huck.example.clone.streams.StreamReads.Found;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * {@code XREADGROUP}: delivers each new entry to one consumer of a group. The entry stays pending until it is
 * acknowledged.
 */
public final class StreamGroupReads {
    private final Database database;
    private final Streams streams;
    private final StreamGroups groups;
    private final StreamWaiting waiting;

    public StreamGroupReads(Database database, Streams streams, StreamGroups groups, Queues queues) {
        this.database = database;
        this.streams = streams;
        this.groups = groups;
        waiting = new StreamWaiting(database, queues);
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.blocking("xreadgroup", atLeast(6), this::read, spec -> spec.keys(StreamReadOptions.GROUP_KEYS)
                .help(
                        "Returns a consumer's pending entries after an ID; with > as ID new ones, or waits for some.",
                        "GROUP group consumer",
                        "[COUNT count]",
                        "[BLOCK milliseconds]",
                        "[NOACK]",
                        "STREAMS key ...",
                        "id ...")
                .check(StreamReadOptions::new));
    }

    private void read(WriteContext context, Command command, Reply reply) {
        StreamReadOptions options = new StreamReadOptions(command);
        List<Found> found = context.hasWaited() ? findAgain(context, options) : find(context, options);
        if (!found.isEmpty() || !waiting.begins(context, options)) {
            StreamReads.write(reply, options, found);
        }
    }

    private List<Found> find(WriteContext context, StreamReadOptions options) {
        List<StreamValue> all = new ArrayList<>();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = streams.find(context, options.key(i));
            if (stream == null || stream.group(options.group()) == null) {
                throw StreamGroups.noKeyOrGroup(options.key(i), options.group(), " in XREADGROUP with GROUP option");
            }
            var unused = options.id(i); // All IDs are validated first, so that nothing is delivered if an ID is invalid.
            all.add(stream);
        }
        List<Found> found = new ArrayList<>();
        Room.Tally tally = database.room().tally();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = all.get(i);
            StreamGroup group = Objects.requireNonNull(stream.group(options.group())); // The group is reloaded because the command may name the same key twice.
            StreamId after = options.id(i);
            List<StreamEntry> entries = after == null
                    ? deliver(context, options, i, stream, group, tally)
                    : deliverAgain(context, options, i, stream, group, after, tally);
            if (after != null || !entries.isEmpty()) {
                found.add(new Found(i, entries));
            }
        }
        return found;
    }

    /** Delivers the entries that arrived while the command was blocked. */
    private List<Found> findAgain(WriteContext context, StreamReadOptions options) {
        for (int i : waiting.order(context, options)) {
            Value value = database.find(context, options.key(i));
            if (value == null || value.kind() != Value.Kind.STREAM) {
                throw new CommandException("UNBLOCKED the stream key no longer exists");
            }
            StreamValue stream = streams.of(value);
            StreamGroup group = stream.group(options.group());
            if (group == null) {
                throw new CommandException("NOGROUP the consumer group this client was blocked on no longer exists");
            }
            List<StreamEntry> entries =
                    deliver(context, options, i, stream, group, database.room().tally());
            if (!entries.isEmpty()) {
                return List.of(new Found(i, entries));
            }
        }
        return List.of();
    }

    /**
     * Delivers entries that no consumer of the group has received yet. Changes nothing if there are no such entries.
     */
    private List<StreamEntry> deliver(
            WriteContext context,
            StreamReadOptions options,
            int which,
            StreamValue stream,
            StreamGroup group,
            Room.Tally tally) {
        List<StreamEntry> entries = stream.after(group.lastDelivered(), options.most(context.hasWaited()), tally);
        if (entries.isEmpty()) {
            return entries;
        }
        byte[] consumer = options.consumer();
        groups.see(context, options.key(which), group, consumer);
        StreamProgress progress = new StreamProgress(stream);
        long read = group.read();
        for (StreamEntry entry : entries) {
            read = progress.after(read, entry.id());
            if (options.needsAck()) {
                group.putPending(new Pending(entry.id(), consumer, Deadlines.now(context), 1));
            }
        }
        group.moveTo(entries.get(entries.size() - 1).id(), read);
        return entries;
    }

    /** Delivers the consumer's own pending entries again. */
    private List<StreamEntry> deliverAgain(
            WriteContext context,
            StreamReadOptions options,
            int which,
            StreamValue stream,
            StreamGroup group,
            StreamId after,
            Room.Tally tally) {
        byte[] consumer = options.consumer();
        groups.see(context, options.key(which), group, consumer);
        List<StreamEntry> entries = new ArrayList<>();
        for (Pending pending : group.pending(consumer, after.next(), options.most(false))) {
            // At least one entry is returned, because an empty reply would mean that no entry is pending.
            if (!entries.isEmpty() && tally.isFull()) {
                break;
            }
            StreamEntry entry = stream.entry(pending.id());
            tally.count(entry == null ? 0 : entry.size());
            if (entry != null) {
                group.putPending(new Pending(pending.id(), consumer, Deadlines.now(context), pending.deliveries() + 1));
            }
            entries.add(entry == null ? StreamEntry.deleted(pending.id()) : entry);
        }
        return entries;
    }
}
