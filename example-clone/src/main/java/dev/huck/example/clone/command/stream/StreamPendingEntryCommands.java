package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code XPENDING} and {@code XACK}, which list and acknowledge the pending entries of a consumer group. */
public final class StreamPendingEntryCommands {
    private final StreamCommands streams;

    public StreamPendingEntryCommands(StreamCommands streams) {
        this.streams = streams;
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                "xack",
                atLeast(3),
                this::xack,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .help("Acknowledges entries and returns how many were pending.", "key", "group", "id ..."));
        table.read(
                "xpending",
                atLeast(2),
                this::xpending,
                spec -> spec.keys(1, 1, 1)
                        .help(
                                "Returns how many entries are pending in a group, or those from one ID to another.",
                                "key",
                                "group",
                                "[[IDLE min-idle-time] start end count [consumer]]"));
    }

    private void xack(WriteContext context, Command command, Reply reply) {
        StreamValue stream = streams.find(context, command.bytes(0));
        ConsumerGroup group = stream == null ? null : stream.group(command.bytes(1));
        long acknowledged = 0;
        if (group != null) {
            try (StreamEffects effects = StreamEffects.sinceRedis8(context, streams.effects(), command.bytes(0))) {
                group.describeChanges(effects);
                for (StreamId id : StreamCommands.ids(command, 2)) {
                    acknowledged += group.acknowledge(id) ? 1 : 0;
                }
            }
        }
        reply.integer(acknowledged);
    }

    /** The arguments that select which entries {@code XPENDING} lists. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record XpendingFilter(long idle, StreamId from, StreamId to, long limit, byte @Nullable [] consumer) {
        static XpendingFilter of(Command xpending) {
            if (xpending.count() < 5 || xpending.count() > 8) {
                throw CommandException.syntax();
            }
            int at = xpending.is(2, "idle") ? 4 : 2;
            long idle = at == 2 ? 0 : xpending.integer(3);
            if (xpending.count() < at + 3) {
                throw CommandException.syntax();
            }
            long limit = xpending.integer(at + 2);
            return new XpendingFilter(
                    idle,
                    StreamId.parseStart(xpending.bytes(at)),
                    StreamId.parseEnd(xpending.bytes(at + 1)),
                    limit,
                    xpending.count() > at + 3 ? xpending.bytes(at + 3) : null);
        }
    }

    private void xpending(ReadContext context, Command command, Reply reply) {
        XpendingFilter filter = command.count() == 2 ? null : XpendingFilter.of(command);
        StreamValue stream = streams.find(context, command.bytes(0));
        ConsumerGroup group = stream == null ? null : stream.group(command.bytes(1));
        if (group == null) {
            throw XgroupCommands.noKeyOrGroup(command.bytes(0), command.bytes(1), "");
        }
        if (filter == null) {
            writeSummary(reply, group);
        } else {
            writeList(reply, group, filter, ExpiryIndex.now(context), streams.newPendingCounter(context));
        }
    }

    private static void writeSummary(Reply reply, ConsumerGroup group) {
        long count = group.countPending();
        reply.array(4);
        reply.integer(count);
        if (count == 0) {
            reply.nil();
            reply.nil();
            reply.nilArray();
            return;
        }
        reply.text(group.pendingId(0).toString());
        reply.text(group.pendingId(count - 1).toString());
        List<ConsumerGroup.GroupConsumer> busy = group.consumers().stream()
                .filter(consumer -> group.countPending(consumer.name()) > 0)
                .toList();
        reply.array(busy.size());
        for (ConsumerGroup.GroupConsumer consumer : busy) {
            reply.array(2);
            reply.bulk(consumer.name());
            reply.text(Long.toString(group.countPending(consumer.name())));
        }
    }

    private static void writeList(
            Reply reply,
            ConsumerGroup group,
            XpendingFilter filter,
            long now,
            CommandHeapGuard.AllocationCounter allocations) {
        List<PendingEntry> found = new ArrayList<>();
        group.visitPending(filter.consumer, filter.from, pending -> {
            boolean continues = found.size() < filter.limit && !pending.id().isAfter(filter.to);
            if (continues && pending.isIdleFor(filter.idle, now)) {
                allocations.add(pending.size());
                found.add(pending);
            }
            return continues;
        });
        reply.array(found.size());
        for (PendingEntry pending : found) {
            reply.array(4);
            reply.text(pending.id().toString());
            reply.bulk(pending.consumer());
            reply.integer(pending.isReleased() ? -1 : pending.idle(now));
            reply.integer(pending.deliveries());
        }
    }
}
