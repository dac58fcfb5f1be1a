package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.btree.BTreePrefixView;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.ReplicatedSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is opened for one command. The key stores the stream's length and IDs, so after a change of entries or
 * IDs the caller must store {@link #content} again. The entries, {@linkplain StreamTrimBlocks blocks} and
 * {@linkplain ConsumerGroup groups} are parts of a collection in the {@link CollectionElementStore}.
 */
public final class StreamValue {
    private static final int ENTRIES = 0;
    private static final int BLOCKS = 1;
    private static final int GROUPS = 2;
    /** The collection part that holds the consumers and pending entries of each group, prefixed with the group name. */
    private static final int GROUP_DATA = 3;

    private static final int CONTENT_BYTES = 3 * Long.BYTES + 2 * StreamId.BYTES;
    private static final byte[] FIRST = {};

    private final CollectionElementStore elements;
    private final long collection;
    private final BTreePrefixView entries;
    private long length;
    private long added;
    private StreamId lastId = StreamId.MIN;
    private StreamId lastDeleted = StreamId.MIN;

    private StreamValue(CollectionElementStore elements, long collection) {
        this.elements = elements;
        this.collection = collection;
        entries = elements.region(collection, ENTRIES);
    }

    public static StreamValue create(CollectionElementStore elements) {
        return new StreamValue(elements, elements.create());
    }

    /** Opens a stream from the content that is stored at its key. */
    public static StreamValue of(CollectionElementStore elements, byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        StreamValue stream = new StreamValue(elements, in.getLong());
        stream.length = in.getLong();
        stream.added = in.getLong();
        stream.lastId = StreamId.read(in);
        stream.lastDeleted = StreamId.read(in);
        return stream;
    }

    /** Returns the content to store at the key of the stream. */
    public byte[] content() {
        return ByteBuffer.allocate(CONTENT_BYTES)
                .putLong(collection)
                .putLong(length)
                .putLong(added)
                .put(lastId.encode())
                .put(lastDeleted.encode())
                .array();
    }

    /** Returns the number of entries of a stream, given the content stored at its key. */
    public static long length(byte[] content) {
        return ByteBuffer.wrap(content).getLong(Long.BYTES);
    }

    long length() {
        return length;
    }

    /** Returns the number of entries ever added to the stream. */
    public long added() {
        return added;
    }

    /** Returns the last generated ID, which every new entry must exceed even if that entry has been deleted. */
    public StreamId lastId() {
        return lastId;
    }

    /** Returns the greatest ID that {@link #delete} has removed, or {@link StreamId#MIN} if no entry was deleted. */
    public StreamId lastDeleted() {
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
    public void setHistory(StreamId last, long everAdded, StreamId deleted) {
        lastId = last;
        added = everAdded;
        lastDeleted = deleted;
    }

    /** Adds an entry, whose ID must be greater than {@link #lastId}. */
    public void append(StreamEntry entry) {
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
        return new StreamTrimBlocks(elements.region(collection, BLOCKS), entries);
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

    /** Returns a limited number of entries between two inclusive IDs, oldest first. */
    public List<StreamEntry> range(StreamId from, StreamId to, long limit) {
        return range(from, to, limit, elements.newCounter(), false);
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
        return elements.newCounter();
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
        byte[] position = elements.region(collection, GROUPS).get(name);
        return position == null ? null : newGroup(name).at(ByteBuffer.wrap(position));
    }

    /** Returns all consumer groups, ordered by name. */
    public List<ConsumerGroup> groups() {
        List<ConsumerGroup> found = new ArrayList<>();
        elements.region(collection, GROUPS)
                .visit(
                        FIRST,
                        (name, marked, bytes, offset, size) ->
                                found.add(newGroup(name).at(ByteBuffer.wrap(bytes, offset, size))));
        return found;
    }

    /** Adds a group, which must not exist. The arguments are those of {@link ConsumerGroup#moveTo}. */
    public ConsumerGroup createGroup(byte[] name, StreamId lastDelivered, long read) {
        ConsumerGroup group = newGroup(name);
        group.moveTo(lastDelivered, read);
        return group;
    }

    private ConsumerGroup newGroup(byte[] name) {
        return new ConsumerGroup(name, elements.region(collection, GROUPS), elements.region(collection, GROUP_DATA));
    }
}
