package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.ConsumerGroup.GroupConsumer;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code XINFO} subcommands, which describe a stream, its consumer groups and their consumers. */
public final class XinfoCommands {
    /** The default number of entries in each list of {@code XINFO STREAM FULL}. */
    private static final long DEFAULT_FULL_COUNT = 10;

    private final StreamCommands streams;

    public XinfoCommands(StreamCommands streams) {
        this.streams = streams;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream").container("xinfo", "Describes a stream and its consumer groups.");
        table.read(
                "xinfo|stream",
                atLeast(2),
                this::stream,
                spec -> spec.keys(2, 2, 1)
                        .help(
                                "Describes a stream; with FULL its entries and groups too.",
                                "key",
                                "[FULL [COUNT count]]"));
        table.read(
                "xinfo|groups",
                arity(2),
                this::groups,
                spec -> spec.keys(2, 2, 1).help("Describes the groups of a stream.", "key"));
        table.read(
                "xinfo|consumers",
                arity(3),
                this::consumers,
                spec -> spec.keys(2, 2, 1).help("Describes the consumers of a group.", "key", "group"));
    }

    private StreamValue find(ReadContext context, Command xinfo) {
        StreamValue stream = streams.find(context, xinfo.bytes(1));
        if (stream == null) {
            throw StreamCommands.noSuchKey();
        }
        return stream;
    }

    private void stream(ReadContext context, Command command, Reply reply) {
        StreamValue stream = find(context, command);
        if (command.count() == 2) {
            writeNumbers(context, reply, stream, 3);
            field(reply, "groups", stream.countGroups());
            writeEnd(reply, "first-entry", stream.entry(stream.firstId()));
            writeEnd(reply, "last-entry", stream.entry(stream.topId()));
            return;
        }
        long limit = parseFullCount(command);
        List<StreamEntry> entries = stream.range(StreamId.MIN, StreamId.MAX, limit);
        writeNumbers(context, reply, stream, 2);
        reply.text("entries");
        StreamEntry.write(reply, entries);
        List<ConsumerGroup> groups = stream.groups();
        reply.text("groups");
        reply.array(groups.size());
        groups.forEach(group -> writeInFull(context, reply, stream, group, limit));
    }

    private static long parseFullCount(Command xinfo) {
        boolean hasCount = xinfo.count() == 5 && xinfo.is(3, "count");
        if (!xinfo.is(2, "full") || !(hasCount || xinfo.count() == 3)) {
            throw XgroupCommands.wrongSubcommand(xinfo);
        }
        long count = hasCount ? xinfo.integer(4) : DEFAULT_FULL_COUNT;
        return count < 0 ? DEFAULT_FULL_COUNT : count == 0 ? Long.MAX_VALUE : count;
    }

    /** Begins the map of {@code XINFO STREAM}, to which the caller adds the given number of fields. */
    private static void writeNumbers(ReadContext context, Reply reply, StreamValue stream, int moreFields) {
        boolean hasIdmp = !CommandVersionGate.isBeforeRedis8(context);
        reply.map((hasIdmp ? 13 : 7) + moreFields);
        long blocks = stream.blocks().count();
        field(reply, "length", stream.length());
        // The clone has no radix tree, but clients expect these fields.
        field(reply, "radix-tree-keys", blocks);
        field(reply, "radix-tree-nodes", blocks + 1);
        field(reply, "last-generated-id", stream.lastId().toString());
        field(reply, "max-deleted-entry-id", stream.lastDeleted().toString());
        field(reply, "entries-added", stream.added());
        field(reply, "recorded-first-entry-id", stream.firstId().toString());
        if (hasIdmp) {
            IdempotentIds ids = stream.idempotentIds();
            field(reply, "idmp-duration", ids.seconds());
            field(reply, "idmp-maxsize", ids.maxSize());
            field(reply, "pids-tracked", ids.countProducers());
            field(reply, "iids-tracked", ids.size());
            field(reply, "iids-added", ids.added());
            field(reply, "iids-duplicates", ids.duplicates());
        }
    }

    private static void writeEnd(Reply reply, String name, @Nullable StreamEntry entry) {
        reply.text(name);
        if (entry == null) {
            reply.nil();
        } else {
            entry.write(reply);
        }
    }

    private static void writeInFull(
            ReadContext context, Reply reply, StreamValue stream, ConsumerGroup group, long limit) {
        boolean hasActiveTime = !CommandVersionGate.isBeforeRedis74(context);
        boolean hasReleased = !CommandVersionGate.isBeforeRedis8(context);
        reply.map(hasReleased ? 8 : 7);
        field(reply, "name", group.name());
        writePosition(context, reply, stream, group);
        field(reply, "pel-count", group.countPending());
        if (hasReleased) {
            field(reply, "nacked-count", group.queue().countReleased());
        }
        writePending(reply, group, null, limit);
        List<GroupConsumer> consumers = group.consumers();
        reply.text("consumers");
        reply.array(consumers.size());
        for (GroupConsumer consumer : consumers) {
            reply.map(hasActiveTime ? 5 : 4);
            field(reply, "name", consumer.name());
            field(reply, "seen-time", consumer.seen());
            if (hasActiveTime) {
                field(reply, "active-time", consumer.active());
            }
            field(reply, "pel-count", group.countPending(consumer.name()));
            writePending(reply, group, consumer.name(), limit);
        }
    }

    /** Writes the pending entries of a consumer, or of the group for null, without collecting them. */
    private static void writePending(Reply reply, ConsumerGroup group, byte @Nullable [] consumer, long limit) {
        long[] left = {Math.min(limit, consumer == null ? group.countPending() : group.countPending(consumer))};
        reply.text("pending");
        reply.array((int) left[0]);
        group.visitPending(consumer, StreamId.MIN, pending -> {
            reply.array(consumer == null ? 4 : 3);
            reply.text(pending.id().toString());
            if (consumer == null) {
                reply.bulk(pending.consumer());
            }
            reply.integer(pending.delivered());
            reply.integer(pending.deliveries());
            return --left[0] > 0;
        });
    }

    private static void writePosition(ReadContext context, Reply reply, StreamValue stream, ConsumerGroup group) {
        field(reply, "last-delivered-id", group.lastDelivered().toString());
        field(reply, "entries-read", group.entriesRead() == ConsumerGroup.UNKNOWN ? null : (Long) group.entriesRead());
        field(reply, "lag", new ConsumerGroupLag(context, stream).lag(group));
    }

    private void groups(ReadContext context, Command command, Reply reply) {
        StreamValue stream = find(context, command);
        List<ConsumerGroup> groups = stream.groups();
        reply.array(groups.size());
        for (ConsumerGroup group : groups) {
            reply.map(6);
            field(reply, "name", group.name());
            field(reply, "consumers", group.countConsumers());
            field(reply, "pending", group.countPending());
            writePosition(context, reply, stream, group);
        }
    }

    private void consumers(ReadContext context, Command command, Reply reply) {
        ConsumerGroup group = XgroupCommands.group(find(context, command), command);
        List<GroupConsumer> consumers = group.consumers();
        boolean hasActiveTime = !CommandVersionGate.isBeforeRedis74(context);
        long now = ExpiryIndex.now(context);
        reply.array(consumers.size());
        for (GroupConsumer consumer : consumers) {
            reply.map(hasActiveTime ? 4 : 3);
            field(reply, "name", consumer.name());
            field(reply, "pending", group.countPending(consumer.name()));
            field(reply, "idle", Math.max(0, now - consumer.seen()));
            if (hasActiveTime) {
                long active = consumer.active();
                field(reply, "inactive", active == ConsumerGroup.NEVER ? active : Math.max(0, now - active));
            }
        }
    }

    private static void field(Reply reply, String name, @Nullable Object value) {
        reply.text(name);
        reply.value(value);
    }
}
