package dev.huck.example.clone.command.stream;

import dev.huck.btree.BTreePrefixView;
import dev.huck.btree.ReadableBTree;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.StoredValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is opened for one command. The key stores the stream's length and IDs, so after a change of entries or
 * IDs the caller must store {@link #content} again. The entries, {@linkplain StreamTrimBlocks blocks},
 * {@linkplain ConsumerGroup groups} and {@link IdempotentIds} are parts of a collection in the {@link CollectionElementStore}.
 */
public final class StreamValue {
    private static final int ENTRIES = 0;
    private static final int BLOCKS = 1;
    private static final int GROUPS = 2;
    /** The collection part that holds the consumers and pending entries of each group, prefixed with the group name. */
    private static final int GROUP_DATA = 3;

    private static final int IDEMPOTENT_IDS = 4;

    private static final byte[] FIRST = {};

    private final BTreePrefixView parts;
    private final Supplier<CommandHeapGuard.AllocationCounter> counters;
    private final long collection;
    private final BTreePrefixView entries;
    private long length;
    private long added;
    private StreamId lastId = StreamId.MIN;
    private StreamId lastDeleted = StreamId.MIN;

    /** See {@link StoredValue#streamDeadline}. */
    private long deadline = ExpiryIndex.NONE;

    private StreamValue(
            ReadableBTree elements, long collection, Supplier<CommandHeapGuard.AllocationCounter> counters) {
        parts = CollectionElementStore.collection(elements, collection);
        this.counters = counters;
        this.collection = collection;
        entries = part(ENTRIES);
    }

    private BTreePrefixView part(int number) {
        return parts.within(new byte[] {(byte) number});
    }

    public static StreamValue create(CollectionElementStore elements) {
        return new StreamValue(elements.entries(), elements.create(), elements::newCounter);
    }

    /** Opens a stream from the content that is stored at its key. */
    static StreamValue of(CollectionElementStore elements, byte[] content) {
        return of(elements.entries(), content, elements::newCounter);
    }

    /** Opens a stream whose elements may be a captured view. Only the methods that count or visit them work. */
    static StreamValue readOnly(ReadableBTree elements, byte[] content) {
        return of(elements, content, CommandHeapGuard.UNLIMITED::newCounter);
    }

    private static StreamValue of(
            ReadableBTree elements, byte[] content, Supplier<CommandHeapGuard.AllocationCounter> counters) {
        ByteBuffer in = ByteBuffer.wrap(content);
        StreamValue stream = new StreamValue(elements, in.getLong(), counters);
        stream.length = in.getLong();
        stream.added = in.getLong();
        stream.lastId = StreamId.read(in);
        stream.lastDeleted = StreamId.read(in);
        stream.deadline = in.hasRemaining() ? in.getLong() : ExpiryIndex.NONE;
        return stream;
    }

    /** Returns the content to store at the key of the stream. */
    public byte[] content() {
        boolean hasDeadline = deadline != ExpiryIndex.NONE;
        ByteBuffer out = ByteBuffer.allocate(StoredValue.STREAM_HEADER_BYTES + (hasDeadline ? Long.BYTES : 0))
                .putLong(collection)
                .putLong(length)
                .putLong(added)
                .put(lastId.encode())
                .put(lastDeleted.encode());
        return (hasDeadline ? out.putLong(deadline) : out).array();
    }

    /**
     * Has {@link StreamTimers} visit this stream no later than at a time, once the caller has stored the content.
     *
     * @param millis a Unix time; {@code Long.MAX_VALUE} for never
     */
    void scheduleAt(long millis) {
        long before = Math.max(1, millis) - 1;
        if (millis != Long.MAX_VALUE && (deadline == ExpiryIndex.NONE || before < deadline)) {
            deadline = before;
        }
    }

    void unschedule() {
        deadline = ExpiryIndex.NONE;
    }

    /** Remembers an idempotent ID, and schedules its expiry. */
    void putIdempotentId(byte[] producer, byte[] name, StreamId entry) {
        IdempotentIds ids = idempotentIds();
        ids.put(producer, name, entry);
        scheduleAt(ids.nextExpiry());
    }

    IdempotentIds idempotentIds() {
        return new IdempotentIds(part(IDEMPOTENT_IDS));
    }

    /** Returns the number of entries of a stream, given the content stored at its key. */
    public static long length(byte[] content) {
        return ByteBuffer.wrap(content).getLong(Long.BYTES);
    }

    long length() {
        return length;
    }

    /** Returns the number of entries ever added to the stream. */
    long added() {
        return added;
    }

    /** Returns the last generated ID, which every new entry must exceed even if that entry has been deleted. */
    StreamId lastId() {
        return lastId;
    }

    /** Returns the greatest ID that {@link #delete} has removed, or {@link StreamId#MIN} if no entry was deleted. */
    StreamId lastDeleted() {
        return lastDeleted;
    }

    /** Returns the ID of the first entry, or {@link StreamId#MIN} if the stream is empty. */
    StreamId firstId() {
        return length == 0 ? StreamId.MIN : StreamId.decode(entries.nth(0));
    }

    /** Returns the ID of the last entry, or {@link StreamId#MIN} if the stream is empty. */
    StreamId topId() {
        return length == 0 ? StreamId.MIN : StreamId.decode(entries.nth(length - 1));
    }

    /**
     * Sets the last ID, the count of added entries and the greatest deleted ID. When building a stream, call this
     * method after the last {@link #append}.
     */
    void setHistory(StreamId last, long everAdded, StreamId deleted) {
        lastId = last;
        added = everAdded;
        lastDeleted = deleted;
    }

    /** Adds an entry, whose ID must be greater than {@link #lastId}. */
    void append(StreamEntry entry) {
        append(entry, ReplicatedSettings.DEFAULT.streamBlock());
    }

    /**
     * Adds an entry, using the given block size for approximate trimming.
     *
     * @param perBlock the maximum number of entries in a block; 0 for no limit
     */
    void append(StreamEntry entry, long perBlock) {
        byte[] words = entry.encode();
        entries.put(entry.id().encode(), words);
        blocks().add(entry.id(), words.length, perBlock);
        length++;
        added++;
        lastId = entry.id();
    }

    /** Removes an entry, and returns whether the entry existed. */
    boolean delete(StreamId id) {
        boolean existed = trim(id);
        lastDeleted = existed && id.isAfter(lastDeleted) ? id : lastDeleted;
        return existed;
    }

    /** Like {@link #delete}, but leaves {@link #lastDeleted} unchanged, as all trimming does. */
    boolean trim(StreamId id) {
        if (entries.remove(id.encode()) == null) {
            return false;
        }
        length--;
        blocks().onEntryRemoved(id);
        return true;
    }

    /** Removes the given number of oldest entries. */
    void trim(long count) {
        if (count > 0) {
            byte[] last = entries.nth(count - 1);
            entries.removeThrough(last);
            length -= count;
            blocks().onTrimmed(StreamId.decode(last));
        }
    }

    StreamTrimBlocks blocks() {
        return new StreamTrimBlocks(part(BLOCKS), entries);
    }

    /** Returns the ID of the entry at a zero-based position. */
    StreamId idAt(long rank) {
        return StreamId.decode(entries.nth(rank));
    }

    /** Returns the number of entries whose ID is less than the given ID. */
    long rank(StreamId id) {
        return entries.rank(id.encode());
    }

    @Nullable
    StreamEntry entry(StreamId id) {
        byte[] words = entries.get(id.encode());
        return words == null ? null : StreamEntry.decode(id, ByteBuffer.wrap(words));
    }

    void forEachEntry(Consumer<StreamEntry> action) {
        entries.visit(FIRST, (id, marked, bytes, offset, size) -> {
            action.accept(StreamEntry.decode(StreamId.decode(id), ByteBuffer.wrap(bytes, offset, size)));
            return true;
        });
    }

    boolean contains(StreamId id) {
        return entries.get(id.encode()) != null;
    }

    /** Returns a limited number of entries between two inclusive IDs, oldest first. */
    List<StreamEntry> range(StreamId from, StreamId to, long limit) {
        return range(from, to, limit, newCounter(), false);
    }

    private List<StreamEntry> range(
            StreamId from, StreamId to, long limit, CommandHeapGuard.AllocationCounter tally, boolean mayEndEarly) {
        List<StreamEntry> found = new ArrayList<>();
        entries.visit(from.encode(), (key, marked, bytes, offset, size) -> {
            StreamId id = StreamId.decode(key);
            if (found.size() >= limit || id.isAfter(to) || (mayEndEarly && tally.isFull())) {
                return false;
            }
            StreamEntry entry = StreamEntry.decode(id, ByteBuffer.wrap(bytes, offset, size));
            tally.add(entry.size());
            return found.add(entry);
        });
        return found;
    }

    /** Returns a counter that limits the memory of the entries that a command collects. */
    CommandHeapGuard.AllocationCounter newCounter() {
        return counters.get();
    }

    /** Returns a limited number of entries between two inclusive IDs, newest first. */
    List<StreamEntry> reverseRange(StreamId from, StreamId to, long limit) {
        long end = to.equals(StreamId.MAX) ? length : rank(to.next());
        long start = Math.max(rank(from), end - limit);
        List<StreamEntry> found =
                start < end ? range(StreamId.decode(entries.nth(start)), to, limit) : new ArrayList<>();
        Collections.reverse(found);
        return found;
    }

    /**
     * Returns a limited number of entries after an ID. Fewer are returned if memory is short, because the reader
     * continues from the last entry that it received.
     */
    List<StreamEntry> after(StreamId id, long limit, CommandHeapGuard.AllocationCounter tally) {
        return id.equals(StreamId.MAX) ? List.of() : range(id.next(), StreamId.MAX, limit, tally, true);
    }

    @Nullable
    ConsumerGroup group(byte[] name) {
        byte[] position = part(GROUPS).get(name);
        return position == null ? null : newGroup(name).at(ByteBuffer.wrap(position));
    }

    /** Returns all consumer groups, ordered by name. */
    List<ConsumerGroup> groups() {
        List<ConsumerGroup> found = new ArrayList<>();
        forEachGroup(found::add);
        return found;
    }

    void forEachGroup(Consumer<ConsumerGroup> action) {
        part(GROUPS).visit(FIRST, (name, marked, bytes, offset, size) -> {
            action.accept(newGroup(name).at(ByteBuffer.wrap(bytes, offset, size)));
            return true;
        });
    }

    long countGroups() {
        return part(GROUPS).size();
    }

    /** Adds a group, which must not exist. The arguments are those of {@link ConsumerGroup#moveTo}. */
    ConsumerGroup createGroup(byte[] name, StreamId lastDelivered, long read) {
        ConsumerGroup group = newGroup(name);
        group.moveTo(lastDelivered, read);
        return group;
    }

    private ConsumerGroup newGroup(byte[] name) {
        return new ConsumerGroup(name, part(GROUPS), part(GROUP_DATA));
    }
}
