package dev.huck.example.clone.command.stream;

import dev.huck.btree.BTreePrefixView;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group that is opened for one command: its read position, its consumers and their unacknowledged entries.
 * All of this state is in the {@code CollectionElementStore}, so a change does not touch the stream's key. Times are Unix
 * times in milliseconds.
 */
final class ConsumerGroup {
    /** The value of a group's count of read entries if that count is unknown. */
    static final long UNKNOWN = -1;

    private static final byte[] NOTHING = {};
    private static final int QUEUED_AT_ONCE = 100;
    private static final int UNCHECKED_NAME_BYTES = 512;

    /** The active time of a consumer that has never received an entry. */
    static final long NEVER = -1;

    /** A consumer, with the times at which it last tried to read or claim entries, and last received entries. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record GroupConsumer(byte[] name, long seen, long active) {
        /** The active time is stored only if it differs, so the data of earlier command versions keeps its form. */
        private byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(seen == active ? Long.BYTES : 2 * Long.BYTES);
            out.putLong(seen);
            return (out.hasRemaining() ? out.putLong(active) : out).array();
        }

        private static GroupConsumer decode(byte[] name, ByteBuffer in) {
            long seen = in.getLong();
            return new GroupConsumer(name, seen, in.hasRemaining() ? in.getLong() : seen);
        }
    }

    /**
     * A delivered but unacknowledged entry, with its consumer, last delivery time and delivery count.
     *
     * @param isReleased whether {@code XNACK} has taken the entry from its consumer. The name is then empty, and the time is 0
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record PendingEntry(StreamId id, byte[] consumer, long delivered, long deliveries, boolean isReleased) {
        PendingEntry(StreamId id, byte[] consumer, long delivered, long deliveries) {
            this(id, consumer, delivered, deliveries, false);
        }

        /** Estimates the heap memory of this decoded entry, in bytes. */
        long size() {
            return 4L * Long.BYTES + consumer.length;
        }

        /** Returns the milliseconds since the entry was last delivered. */
        long idle(long now) {
            return Math.max(0, now - delivered);
        }

        /** Whether the minimum idle time of {@code XPENDING}, {@code XCLAIM} or {@code XAUTOCLAIM} selects the entry. */
        boolean isIdleFor(long millis, long now) {
            return isReleased || idle(now) >= millis;
        }

        /** Returns a delivery count after one more delivery. Under earlier command versions it overflows. */
        static long incremented(WriteContext context, long deliveries) {
            return deliveries == Long.MAX_VALUE && !CommandVersionGate.isBeforeRedis8(context)
                    ? deliveries
                    : deliveries + 1;
        }

        /** A released entry stores only its count. */
        private byte[] encode() {
            return isReleased
                    ? ByteBuffer.allocate(Long.BYTES).putLong(deliveries).array()
                    : ByteBuffer.allocate(2 * Long.BYTES + consumer.length)
                            .putLong(delivered)
                            .putLong(deliveries)
                            .put(consumer)
                            .array();
        }

        private static PendingEntry decode(StreamId id, ByteBuffer in) {
            if (in.remaining() == Long.BYTES) {
                return new PendingEntry(id, NOTHING, 0, in.getLong(), true);
            }
            long delivered = in.getLong();
            long deliveries = in.getLong();
            byte[] consumer = new byte[in.remaining()];
            in.get(consumer);
            return new PendingEntry(id, consumer, delivered, deliveries);
        }
    }

    private final byte[] name;
    /** The read positions of all groups of the stream, by group name. */
    private final BTreePrefixView positions;
    /** The range of this group, which contains the consumers, the pending entries and the index by consumer. */
    private final BTreePrefixView groupRegion;

    private final BTreePrefixView consumers;
    private final BTreePrefixView pending;
    /** An index of the IDs in {@link #pending}, each prefixed with the name of its consumer. The values are their {@link PendingEntryQueue} ordinals. */
    private final BTreePrefixView byConsumer;

    /** The same index for the released entries. */
    private final BTreePrefixView released;

    private final PendingEntryQueue queue;

    private StreamId lastDelivered = StreamId.MIN;
    private long entriesRead;

    private StreamEffects effects = StreamEffects.NONE;

    ConsumerGroup(byte[] name, BTreePrefixView positions, BTreePrefixView ofGroups) {
        this.name = name;
        this.positions = positions;
        groupRegion = named(ofGroups, name);
        consumers = groupRegion.within(new byte[] {0});
        pending = groupRegion.within(new byte[] {1});
        byConsumer = groupRegion.within(new byte[] {2});
        released = groupRegion.within(new byte[] {3});
        queue = new PendingEntryQueue(groupRegion.within(new byte[] {4}));
    }

    /** Returns the sub-range for a name. The name's length comes first, because one name may be a prefix of another. */
    static BTreePrefixView named(BTreePrefixView region, byte[] name) {
        return region.within(ByteBuffer.allocate(Integer.BYTES + name.length)
                .putInt(name.length)
                .put(name)
                .array());
    }

    /** Loads the read position that {@link #moveTo} has stored. */
    ConsumerGroup at(ByteBuffer position) {
        lastDelivered = StreamId.read(position);
        entriesRead = position.getLong();
        return this;
    }

    /** Describes the following changes to followers. */
    void describeChanges(StreamEffects description) {
        effects = description;
    }

    byte[] name() {
        return name;
    }

    StreamId lastDelivered() {
        return lastDelivered;
    }

    /** Returns the number of entries ever added to the stream up to {@link #lastDelivered}, or {@link #UNKNOWN}. */
    long entriesRead() {
        return entriesRead;
    }

    /** Stores the group's read position: {@link #lastDelivered} and {@link #entriesRead}. */
    void moveTo(StreamId id, long entries) {
        lastDelivered = id;
        entriesRead = entries;
        effects.describeXgroup("SETID", name, id.toString(), "ENTRIESREAD", entries);
        positions.put(
                name,
                ByteBuffer.allocate(StreamId.BYTES + Long.BYTES)
                        .put(id.encode())
                        .putLong(entries)
                        .array());
    }

    void destroy() {
        positions.remove(name);
        groupRegion.clear();
        effects.describeXgroup("DESTROY", name);
    }

    boolean hasConsumer(byte[] consumer) {
        return consumers.get(consumer) != null;
    }

    @Nullable
    GroupConsumer consumer(byte[] consumer) {
        byte[] stored = consumers.get(consumer);
        return stored == null ? null : GroupConsumer.decode(consumer, ByteBuffer.wrap(stored));
    }

    /** Adds a consumer, or updates its times. */
    void putConsumer(GroupConsumer consumer) {
        if (effects.isRecording() && !hasConsumer(consumer.name)) {
            effects.describeXgroup("CREATECONSUMER", name, (Object) consumer.name);
        }
        consumers.put(consumer.name, consumer.encode());
    }

    /** Removes a consumer with its pending entries. */
    void removeConsumer(byte[] consumer) {
        BTreePrefixView ids = named(byConsumer, consumer);
        while (ids.size() > 0) {
            removePending(StreamId.decode(ids.nth(0)));
        }
        consumers.remove(consumer);
        effects.describeXgroup("DELCONSUMER", name, (Object) consumer);
    }

    long countConsumers() {
        return consumers.size();
    }

    /** Returns the consumers, ordered by name. */
    List<GroupConsumer> consumers() {
        List<GroupConsumer> found = new ArrayList<>();
        forEachConsumer(found::add);
        return found;
    }

    void forEachConsumer(Consumer<GroupConsumer> action) {
        consumers.visit(NOTHING, (consumer, marked, bytes, offset, length) -> {
            action.accept(GroupConsumer.decode(consumer, ByteBuffer.wrap(bytes, offset, length)));
            return true;
        });
    }

    void forEachPendingId(byte[] consumer, Consumer<StreamId> action) {
        named(byConsumer, consumer).visit(NOTHING, (id, marked, bytes, offset, length) -> {
            action.accept(StreamId.decode(id));
            return true;
        });
    }

    long countPending() {
        return pending.size();
    }

    long countPending(byte[] consumer) {
        return named(byConsumer, consumer).size();
    }

    /** Returns the ID of the pending entry at a zero-based position. */
    StreamId pendingId(long rank) {
        return StreamId.decode(pending.nth(rank));
    }

    @Nullable
    PendingEntry pending(StreamId id) {
        byte[] stored = pending.get(id.encode());
        return stored == null ? null : PendingEntry.decode(id, ByteBuffer.wrap(stored));
    }

    /**
     * Returns a limited number of pending entries, starting at an ID.
     *
     * @param consumer the consumer whose entries are returned; null for all consumers
     */
    List<PendingEntry> pending(byte @Nullable [] consumer, StreamId from, long limit) {
        List<PendingEntry> found = new ArrayList<>();
        visitPending(consumer, from, entry -> found.size() < limit && found.add(entry));
        return found;
    }

    /**
     * Visits pending entries, starting at an ID, until the visitor returns false. The visitor must not modify the
     * group.
     */
    void visitPending(byte @Nullable [] consumer, StreamId from, Predicate<PendingEntry> visitor) {
        if (consumer == null) {
            pending.visit(
                    from.encode(),
                    (id, marked, bytes, offset, length) -> visitor.test(
                            PendingEntry.decode(StreamId.decode(id), ByteBuffer.wrap(bytes, offset, length))));
        } else {
            named(byConsumer, consumer)
                    .visit(
                            from.encode(),
                            (id, marked, bytes, offset, length) ->
                                    visitor.test(Objects.requireNonNull(pending(StreamId.decode(id)))));
        }
    }

    /** Adds a pending entry, or replaces the pending entry with the same ID. The entry's consumer must exist. */
    void putPending(WriteContext context, PendingEntry entry) {
        effects.onDelivered(name, entry);
        put(entry, CommandVersionGate.isBeforeRedis8(context) ? NOTHING : queue.nextOrdinal());
    }

    /** Like {@link #putPending}, for an entry of a dump, which does not say in what order the entries were delivered. */
    void restorePending(PendingEntry entry) {
        effects.onDelivered(name, entry);
        put(entry, NOTHING);
    }

    /** Makes an entry pending without a consumer, behind the other released entries. The caller describes this change. */
    void release(StreamId id, long deliveries) {
        put(new PendingEntry(id, NOTHING, 0, deliveries, true), queue.nextOrdinal());
    }

    private void put(PendingEntry entry, byte[] ordinal) {
        removePending(entry.id());
        byte[] id = entry.id().encode();
        pending.put(id, entry.encode());
        indexOf(entry).put(id, ordinal);
        queue.add(entry, ordinal);
    }

    private BTreePrefixView indexOf(PendingEntry entry) {
        return entry.isReleased ? released : named(byConsumer, entry.consumer);
    }

    /**
     * Checks that there is memory for the copies of long names that pending entries store. Usual names need no check, so that
     * consumers can go on emptying a stream when memory is full.
     *
     * @throws dev.huck.raft.api.CommandException if there is not enough memory
     */
    void checkRoomForNames(WriteContext context, CommandHeapGuard guard, int consumerBytes, long entries) {
        long bytes = 2L * consumerBytes + 3L * name.length;
        if (bytes > UNCHECKED_NAME_BYTES && !CommandVersionGate.isBeforeRedis8(context)) {
            guard.checkGrowth(bytes * entries);
        }
    }

    PendingEntryQueue queue() {
        return queue;
    }

    /**
     * Lets the {@link #queue} hold all pending entries from now on.
     *
     * @throws dev.huck.raft.api.CommandException if there is not enough memory
     */
    void completeQueue(CommandHeapGuard guard) {
        if (queue.isComplete()) {
            return;
        }
        long count = countPending();
        guard.checkGrowth(count * (PendingEntryQueue.BYTES_PER_ENTRY + name.length));
        queue.markComplete();
        for (long rank = 0; rank < count; rank += QUEUED_AT_ONCE) {
            for (PendingEntry entry : pending(null, pendingId(rank), QUEUED_AT_ONCE)) {
                queue.add(entry, Objects.requireNonNull(indexOf(entry).get(entry.id.encode())));
            }
        }
    }

    /** Removes a pending entry, and returns whether the entry was pending. */
    boolean acknowledge(StreamId id) {
        boolean wasPending = removePending(id);
        if (wasPending) {
            effects.onAcknowledged(name, id);
        }
        return wasPending;
    }

    private boolean removePending(StreamId id) {
        byte[] key = id.encode();
        byte[] old = pending.remove(key);
        if (old != null) {
            PendingEntry entry = PendingEntry.decode(id, ByteBuffer.wrap(old));
            queue.remove(entry, Objects.requireNonNull(indexOf(entry).remove(key)));
        }
        return old != null;
    }
}
