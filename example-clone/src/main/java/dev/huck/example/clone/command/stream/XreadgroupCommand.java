package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.command.stream.XreadCommand.Claimed;
import dev.huck.example.clone.command.stream.XreadCommand.StreamReadResult;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * {@code XREADGROUP}: delivers each new entry to one consumer of a group. The entry stays pending until it is
 * acknowledged.
 */
public final class XreadgroupCommand {
    private final Database database;
    private final StreamCommands streams;
    private final XgroupCommands groups;
    private final BlockingStreamReads blocking;

    public XreadgroupCommand(Database database, StreamCommands streams, XgroupCommands groups, ReadyKeys readyKeys) {
        this.database = database;
        this.streams = streams;
        this.groups = groups;
        blocking = new BlockingStreamReads(database, readyKeys);
    }

    public void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.blocking(
                "xreadgroup",
                atLeast(6),
                this::read,
                spec -> spec.keys(StreamReadOptions.GROUP_KEYS)
                        .help(
                                "Returns a consumer's pending entries after an ID; with > as ID new ones, or waits for some.",
                                "GROUP group consumer",
                                "[COUNT count]",
                                "[BLOCK milliseconds]",
                                "[CLAIM min-idle-time]",
                                "[NOACK]",
                                "STREAMS key ...",
                                "id ...")
                        .check(StreamReadOptions::new));
    }

    private void read(WriteContext context, Command command, Reply reply) {
        StreamReadOptions options = new StreamReadOptions(command);
        List<StreamReadResult> found =
                isWakeupOfRedis70(context) ? findFirstReady(context, options) : find(context, options);
        if (!found.isEmpty() || !blocking.tryBlock(context, options)) {
            XreadCommand.write(reply, options, found);
        } else if (options.minIdle() != StreamReadOptions.NO_CLAIM) {
            for (int i = 0; i < options.size(); i++) {
                scheduleClaim(context, options, options.key(i));
            }
        }
    }

    /**
     * Lets a tick wake the blocked command when it can claim its first entry. All nodes make this change, and a needless wakeup is harmless.
     */
    private void scheduleClaim(WriteContext context, StreamReadOptions options, byte[] key) {
        StoredValue old = Objects.requireNonNull(database.peek(context, key));
        StreamValue stream = streams.of(old);
        ConsumerGroup group = Objects.requireNonNull(stream.group(options.group()));
        group.queue().visit(id -> {
            if (!stream.contains(id)) {
                return true;
            }
            long delivered =
                    Math.max(0, Objects.requireNonNull(group.pending(id)).delivered());
            stream.scheduleAt(delivered + Math.min(options.minIdle(), Long.MAX_VALUE - delivered));
            return false;
        });
        streams.storeSchedule(key, old, stream);
    }

    /** Since Redis 7.2, a woken command runs like a new one. */
    private static boolean isWakeupOfRedis70(WriteContext context) {
        return context.hasWaited() && CommandVersionGate.isBeforeRedis74(context);
    }

    private List<StreamReadResult> find(WriteContext context, StreamReadOptions options) {
        List<StreamValue> all = new ArrayList<>();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = streams.find(context, options.key(i));
            if (stream == null || stream.group(options.group()) == null) {
                throw XgroupCommands.noKeyOrGroup(options.key(i), options.group(), " in XREADGROUP with GROUP option");
            }
            if (options.asksForLastEntry(context, i)) {
                throw StreamReadOptions.meaninglessForGroup("+");
            }
            // All IDs are validated first, so that nothing is delivered if an ID is invalid.
            var unused = options.id(i);
            all.add(stream);
        }
        // As in Redis, a stream whose history is read turns CLAIM off for itself and the following streams.
        int claiming = 0;
        while (options.minIdle() != StreamReadOptions.NO_CLAIM
                && claiming < all.size()
                && options.id(claiming) == null) {
            Objects.requireNonNull(all.get(claiming++).group(options.group())).completeQueue(database.memoryGuard());
        }
        List<StreamReadResult> found = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (int i = 0; i < options.size(); i++) {
            StreamValue stream = all.get(i);
            // The group is reloaded because the command may name the same key twice.
            ConsumerGroup group = Objects.requireNonNull(stream.group(options.group()));
            try (StreamEffects effects = StreamEffects.of(context, database.effects(), options.key(i))) {
                group.describeChanges(effects);
                StreamId after = options.id(i);
                List<Claimed> claimed = i < claiming ? new ArrayList<>() : null;
                List<StreamEntry> entries = new ArrayList<>();
                if (claimed != null) {
                    claim(context, options, i, stream, group, allocations, (entry, before) -> {
                        entries.add(entry);
                        claimed.add(before);
                    });
                }
                entries.addAll(
                        after == null
                                ? deliverNew(context, options, i, stream, group, allocations, entries.size())
                                : deliverPending(context, options, i, stream, group, after, allocations));
                if (after != null || !entries.isEmpty()) {
                    found.add(new StreamReadResult(i, entries, claimed));
                }
            }
        }
        return found;
    }

    /** Serves a woken command as Redis 7.0 does: from the first stream that got an entry. */
    private List<StreamReadResult> findFirstReady(WriteContext context, StreamReadOptions options) {
        for (int i : blocking.streamsInReadyOrder(context, options)) {
            StoredValue value = database.find(context, options.key(i));
            if (value == null || value.kind() != StoredValue.DataType.STREAM) {
                throw new CommandException("UNBLOCKED the stream key no longer exists");
            }
            StreamValue stream = streams.of(value);
            ConsumerGroup group = stream.group(options.group());
            if (group == null) {
                throw new CommandException("NOGROUP the consumer group this client was blocked on no longer exists");
            }
            List<StreamEntry> entries = deliverNew(
                    context, options, i, stream, group, database.memoryGuard().newCounter(), 0);
            if (!entries.isEmpty()) {
                return List.of(new StreamReadResult(i, entries));
            }
        }
        return List.of();
    }

    /** Delivers the pending entries that have been idle long enough. Those that were deleted from the stream stay as they are. */
    private void claim(
            WriteContext context,
            StreamReadOptions options,
            int which,
            StreamValue stream,
            ConsumerGroup group,
            CommandHeapGuard.AllocationCounter allocations,
            BiConsumer<StreamEntry, Claimed> receiver) {
        long now = ExpiryIndex.now(context);
        List<PendingEntry> taken = new ArrayList<>();
        group.queue().visit(id -> {
            PendingEntry pending = Objects.requireNonNull(group.pending(id));
            if (pending.idle(now) < options.minIdle() || allocations.isFull()) {
                return false;
            }
            StreamEntry entry = stream.entry(id);
            if (entry != null) {
                allocations.count(entry.size() + pending.size());
                receiver.accept(entry, new Claimed(pending.idle(now), pending.deliveries()));
                taken.add(pending);
            }
            return taken.size() < options.maxEntries(false);
        });
        byte[] consumer = options.consumer();
        group.checkRoomForNames(context, database.memoryGuard(), consumer.length, taken.size());
        if (!taken.isEmpty()) {
            groups.touchConsumer(context, options.key(which), group, consumer, true);
        }
        for (PendingEntry pending : taken) {
            group.putPending(
                    context,
                    new PendingEntry(
                            pending.id(), consumer, now, PendingEntry.incremented(context, pending.deliveries())));
        }
    }

    /**
     * Delivers entries that no consumer of the group has received yet.
     *
     * @param claimed the number of entries that count towards {@code COUNT} already
     */
    private List<StreamEntry> deliverNew(
            WriteContext context,
            StreamReadOptions options,
            int which,
            StreamValue stream,
            ConsumerGroup group,
            CommandHeapGuard.AllocationCounter allocations,
            int claimed) {
        List<StreamEntry> entries = stream.after(
                group.lastDelivered(), options.maxEntries(isWakeupOfRedis70(context)) - claimed, allocations);
        byte[] consumer = options.consumer();
        if (entries.isEmpty()) {
            if (!context.hasWaited() && !CommandVersionGate.isBeforeRedis74(context)) {
                // The command may block after this change. That is safe, because all nodes apply the first attempt,
                // and repeating the change is harmless.
                groups.touchConsumer(context, options.key(which), group, consumer, false);
            }
            return entries;
        }
        group.checkRoomForNames(
                context, database.memoryGuard(), consumer.length, options.needsAck() ? entries.size() : 0);
        groups.touchConsumer(context, options.key(which), group, consumer, options.needsAck());
        ConsumerGroupLag progress = new ConsumerGroupLag(context, stream);
        long read = group.entriesRead();
        StreamId previous = group.lastDelivered();
        for (StreamEntry entry : entries) {
            read = progress.entriesReadAfter(read, previous, entry.id());
            previous = entry.id();
            if (options.needsAck()) {
                group.putPending(context, new PendingEntry(entry.id(), consumer, ExpiryIndex.now(context), 1));
            }
        }
        group.moveTo(entries.get(entries.size() - 1).id(), read);
        return entries;
    }

    /** Delivers the consumer's own pending entries again. */
    private List<StreamEntry> deliverPending(
            WriteContext context,
            StreamReadOptions options,
            int which,
            StreamValue stream,
            ConsumerGroup group,
            StreamId after,
            CommandHeapGuard.AllocationCounter allocations) {
        byte[] consumer = options.consumer();
        groups.touchConsumer(context, options.key(which), group, consumer, false);
        List<StreamEntry> entries = new ArrayList<>();
        List<PendingEntry> next = group.pending(consumer, after.next(), 1);
        // At least one entry is returned, because an empty reply would mean that no entry is pending.
        while (!next.isEmpty()
                && entries.size() < options.maxEntries(false)
                && (entries.isEmpty() || !allocations.isFull())) {
            PendingEntry pending = next.get(0);
            next = pending.id().equals(StreamId.MAX)
                    ? List.of()
                    : group.pending(consumer, pending.id().next(), 1);
            StreamEntry entry = stream.entry(pending.id());
            allocations.count(entry == null ? 0 : entry.size());
            if (entry != null) {
                group.putPending(
                        context,
                        new PendingEntry(
                                pending.id(),
                                consumer,
                                ExpiryIndex.now(context),
                                PendingEntry.incremented(context, pending.deliveries())));
            }
            entries.add(entry == null ? StreamEntry.deleted(pending.id()) : entry);
        }
        return entries;
    }
}
