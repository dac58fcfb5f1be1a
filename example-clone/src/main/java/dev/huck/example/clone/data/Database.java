package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives commands access to the keys and values of the selected database, which is database 0 between commands. All
 * access goes through this class because it hides expired keys, which {@link #tick} removes only later.
 */
public final class Database {
    /** The number of databases, equal to the default of Redis. */
    public static final int COUNT = 16;
    /**
     * The maximum number of expired keys that one tick removes from a database. Client commands run between ticks, so
     * this limit bounds their delay.
     */
    public static final int TOGETHER = 500;

    private static final int RANDOM_TRIES = 10;

    /** The databases by number. An element is null if that database was never selected. */
    private final @Nullable Contents[] all = new Contents[COUNT];

    private final Changes changes = new Changes();
    private final Usage usage = new Usage();
    private final Notifications notifications = new Notifications(this);
    private final Room room = new Room(() -> settings().heapSize(), this::weight);
    private final Upgrade upgrade;
    /** Any thread may read the settings. */
    private volatile Settings settings = Settings.DEFAULT;

    private int selected;
    private Contents here = open(0);
    private long expired;

    public Database(Upgrade upgrade) {
        this.upgrade = upgrade;
    }

    /** Returns the number of the selected database, on which the other methods operate. */
    public int selected() {
        return selected;
    }

    /** Selects a database. The caller must select the previous database again when it is done. */
    public void select(int number) {
        selected = number;
        here = open(number);
    }

    /** Returns the contents of a database, or null if the database has never been used. */
    @Nullable
    public Contents contents(int number) {
        return all[number];
    }

    public Contents open(int number) {
        Contents contents = all[number];
        if (contents == null) {
            contents = new Contents(room);
            all[number] = contents;
        }
        return contents;
    }

    /**
     * Returns the string value of a key.
     *
     * @return the bytes of the string, which the caller must not modify; null if the key does not exist
     */
    public byte @Nullable [] string(ReadContext context, byte[] key) {
        Value value = find(context, key);
        return value == null ? null : value.content(Value.Kind.STRING);
    }

    /**
     * Returns the value of a key and records an access to the key.
     *
     * @return the value; null if the key does not exist
     */
    @Nullable
    public Value find(ReadContext context, byte[] key) {
        Value value = peek(context, key);
        if (value != null) {
            used(context, key);
        }
        return value;
    }

    /** Like {@link #find}, but does not record an access for LRU or LFU eviction. */
    @Nullable
    public Value peek(ReadContext context, byte[] key) {
        Value value = here.get(key);
        return value == null || Deadlines.isOver(context, value.deadline()) ? null : value;
    }

    private void used(ReadContext context, byte[] key) {
        if (settings.policy().isByUse) {
            usage.note(context, selected, here.uses, key);
        }
    }

    public boolean exists(ReadContext context, byte[] key) {
        byte[] stored = here.keys.get(key);
        return stored != null && !(here.keys.isMarked() && Deadlines.isOver(context, Value.deadline(stored)));
    }

    /** A callback that receives keys in ascending order. */
    @FunctionalInterface
    public interface Visitor {
        /** Receives one key, and returns whether the iteration should continue. */
        boolean key(byte[] key, Value.Kind kind);
    }

    /** Visits all unexpired keys in order, starting at {@code from}. The visitor must not modify the database. */
    public void visit(ReadContext context, byte[] from, Visitor visitor) {
        here.keys.visit(from, (key, marked, bytes, offset, length) -> {
            if (!marked) {
                return visitor.key(key, Value.Kind.STRING);
            }
            boolean isOver = Deadlines.isOver(context, Value.deadline(bytes, offset));
            return isOver || visitor.key(key, Value.kind(bytes[offset]));
        });
    }

    /** Returns a random key, or null if the database is empty. In a write command every node picks the same key. */
    public byte @Nullable [] randomKey(ReadContext context) {
        RandomGenerator random = random(context);
        for (int tries = 0; tries < RANDOM_TRIES && here.keys.size() > 0; tries++) {
            byte[] key = here.keys.nth(random.nextLong(here.keys.size()));
            if (exists(context, key)) {
                return key;
            }
        }
        List<byte[]> found = new ArrayList<>(); // Most keys seem to have expired, so return the first key that has not.
        visit(context, new byte[0], (key, kind) -> !found.add(key));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the random generator for a command. In a write command it yields the same numbers on every node. */
    public static RandomGenerator random(ReadContext context) {
        return context instanceof WriteContext write ? write.random() : ThreadLocalRandom.current();
    }

    /** Sets a key to a string without a TTL, replacing any previous value. */
    public void set(WriteContext context, byte[] key, byte[] string) {
        changed(context, key);
        ends(context, key);
        here.keys.put(key, string);
    }

    /**
     * Sets the value of a key, replacing any previous value. If the new value has already expired, the key is deleted.
     */
    public void set(WriteContext context, byte[] key, Value value) {
        changed(context, key);
        ends(context, key);
        if (Deadlines.isOver(context, value.deadline())) {
            here.discard(key);
            if (value.hasCollection()) {
                here.elements.collection(value.collection()).clear(); // The elements of the new value may not have belonged to the key yet.
            }
        } else {
            here.put(key, value);
        }
    }

    /**
     * Removes a key.
     *
     * @return false if the key did not exist
     */
    public boolean remove(WriteContext context, byte[] key) {
        if (!exists(context, key)) {
            return false;
        }
        changed(context, key);
        ends(context, key);
        here.discard(key);
        return true;
    }

    /** Evicts a key to free memory. */
    public void evict(WriteContext context, byte[] key) {
        if (!expire(context, key)) {
            noteChange(context, selected, key);
            ends(context, key);
            here.discard(key);
            notifications.send(context, 'e', "evicted", key);
        }
    }

    /** Moves a value to another key, replacing any value of that key. */
    public void move(WriteContext context, byte[] from, byte[] to, Value value) {
        changed(context, from);
        ends(context, from);
        here.detach(from, value);
        set(context, to, value);
    }

    /**
     * Copies a value, with its collection elements, into the selected database.
     *
     * @param from the number of the database that holds the value
     */
    public Value copy(int from, Value value) {
        return value.collection() == Value.NO_COLLECTION
                ? value
                : value.withCollection(open(from).elements.copy(value.collection(), here.elements));
    }

    /** Returns the store of collection elements of the selected database. */
    public Elements elements() {
        return here.elements;
    }

    /** Returns the fields of a key, which must hold the given type, or an empty map if the key does not exist. */
    public Fields fields(ReadContext context, byte[] key, Value.Kind kind) {
        return fields(find(context, key), kind);
    }

    /**
     * Returns the fields of a value, which must have the given type, or an empty map for null. After changing the map,
     * pass it to {@link #store}.
     */
    public Fields fields(@Nullable Value value, Value.Kind kind) {
        return value == null ? Fields.create(here.elements) : Fields.of(here.elements, value.content(kind));
    }

    /**
     * Stores a field map that a command has changed. If the map is empty, the key is deleted.
     *
     * @param old the value that {@link #find} returned; null if the key did not exist
     */
    public void store(WriteContext context, byte[] key, @Nullable Value old, Value.Kind kind, Fields fields) {
        if (fields.size() > 0) {
            store(context, key, old, kind, fields.content());
        } else if (old != null) {
            remove(context, key);
        }
    }

    /** Replaces any value of a key with a new field map. If the map is empty, the key is deleted. */
    public void replace(WriteContext context, byte[] key, Value.Kind kind, Fields fields) {
        if (fields.size() > 0) {
            set(context, key, new Value(kind, Deadlines.NONE, fields.content()));
        } else {
            remove(context, key);
        }
    }

    /**
     * Stores the content of a collection that a command has changed.
     *
     * @param old the value that {@link #find} returned; null if the key did not exist
     */
    public void store(WriteContext context, byte[] key, @Nullable Value old, Value.Kind kind, byte[] content) {
        if (old == null) {
            set(context, key, new Value(kind, Deadlines.NONE, content));
            return;
        }
        changed(context, key);
        here.update(key, old, content);
    }

    /**
     * Opens a stored value as a list.
     *
     * @return a list that is valid during this command; after a change, pass its {@link ListValue#content} to
     *     {@link #store}
     */
    public ListValue list(Value value) {
        return new ListValue(here.elements, ListHead.of(value.content(Value.Kind.LIST)));
    }

    public ListValue newList() {
        return ListValue.create(here.elements);
    }

    /** Returns the publisher of keyspace notifications. */
    public Notifications notifications() {
        return notifications;
    }

    private void changed(WriteContext context, byte[] key) {
        noteChange(context, selected, key);
        used(context, key);
        if (notifications.areOn()) {
            if (Deadlines.isOver(context, here.deadline(key))) {
                notifications.send(context, 'x', "expired", key); // The expired key is overwritten before a tick has removed it.
            }
            notifications.changes(context, key);
        }
    }

    /** Wakes the consumers that are blocked on a stream whose key is about to be deleted or overwritten. */
    private void ends(WriteContext context, byte[] key) {
        if (here.hasStream(key)) {
            Queues.signal(context, selected, Value.Kind.STREAM, key);
        }
    }

    private void noteChange(WriteContext context, int database, byte[] key) {
        if (upgrade.isComplete(context)) {
            changes.note(context, database, key);
        }
    }

    /** Whether a key has changed or expired after the given time. False positives are possible. */
    public boolean isChangedAfter(long nanos, ReadContext context, int database, byte[] key) {
        long deadline = open(database).deadline(key);
        boolean isOver = Deadlines.isOver(context, deadline);
        return changes.isAfter(nanos, database, key) || (isOver && Deadlines.end(deadline) > nanos);
    }

    /** Returns the time of the most recent change of any key. Thread-safe. */
    public long lastChange() {
        return changes.newest();
    }

    /** Returns the number of key changes since this node started or restored a snapshot. */
    public long countChanges() {
        return changes.count();
    }

    /** Returns the number of expired keys that were removed since this node started or restored a snapshot. */
    public long countExpired() {
        return expired;
    }

    /** Removes all keys of a database. */
    public void clear(WriteContext context, int database) {
        Contents contents = all[database];
        if (contents != null) {
            noteAll(context, contents, database);
            contents.clear();
        }
        Queues.replaced(context, database);
    }

    /** Exchanges the contents of two databases. */
    public void swap(WriteContext context, int first, int second) {
        Contents one = open(first);
        Contents other = open(second);
        for (int database : new int[] {first, second}) {
            noteAll(context, one, database);
            noteAll(context, other, database);
        }
        all[first] = other;
        all[second] = one;
        select(selected);
    }

    /** Records a change, for {@code WATCH}, of all keys that enter or leave a database in a flush or swap. */
    private void noteAll(WriteContext context, Contents contents, int database) {
        if (contents.keys.size() > Changes.PLACES && upgrade.isComplete(context)) {
            changes.noteAll(context);
            return;
        }
        contents.keys.visit(new byte[0], (key, marked, bytes, offset, length) -> {
            long deadline = marked ? Value.deadline(bytes, offset) : Deadlines.NONE;
            if (Deadlines.isOver(context, deadline)) {
                changes.noteEarlier(Deadlines.end(deadline), database, key);
            } else {
                noteChange(context, database, key);
            }
            return true;
        });
    }

    /** Removes a batch of expired keys from each database. */
    public void tick(WriteContext context) {
        for (int number = 0; number < COUNT; number++) {
            if (all[number] != null) {
                select(number);
                here.keys.settle();
                here.deadlines.due(context, TOGETHER).forEach(key -> expire(context, key));
            }
        }
        select(0);
    }

    /** Removes a key if it has expired, and returns whether the key was removed. */
    private boolean expire(WriteContext context, byte[] key) {
        long deadline = here.deadline(key);
        if (!Deadlines.isOver(context, deadline)) {
            return false;
        }
        changes.noteEarlier(Deadlines.end(deadline), selected, key);
        ends(context, key);
        here.discard(key);
        notifications.send(context, 'x', "expired", key);
        expired++;
        return true;
    }

    /**
     * Returns the time, in nanoseconds, at which the next key expires and {@link #tick} has work. The result is the
     * same on every node.
     */
    public long nextTick() {
        long next = Long.MAX_VALUE;
        for (Contents contents : all) {
            // Checking the size first avoids flushing the buffered writes of a database that has no keys with a TTL.
            if (contents != null && contents.deadlines.size() > 0 && contents.expiring() > 0) {
                next = Math.min(next, contents.deadlines.next());
            }
        }
        return next;
    }

    /** Returns the number of keys, including expired keys that have not been removed yet. */
    public long size() {
        return here.keys.size();
    }

    /** Estimates the memory usage of all databases in bytes. The result is the same on every node. */
    public long weight() {
        long sum = 0;
        for (Contents contents : all) {
            sum += contents == null ? 0 : contents.weight();
        }
        return sum;
    }

    /** Estimates the memory usage, in bytes, of one value of the selected database. */
    public long weight(Value value) {
        long[] bytes = {(long) KeyTree.ENTRY + value.content().length};
        if (value.hasCollection()) {
            here.elements.collection(value.collection()).visit(new byte[0], (place, marked, all, from, length) -> {
                bytes[0] += (long) KeyTree.ENTRY + place.length + length;
                return true;
            });
        }
        return bytes[0];
    }

    public Room room() {
        return room;
    }

    /** Returns the replicated settings. Thread-safe. */
    public Settings settings() {
        return settings;
    }

    public void configure(WriteContext context, Settings next) {
        if (next.policy().isByUse != settings.policy().isByUse) {
            usage.since(Deadlines.now(context));
            Arrays.stream(all).filter(Objects::nonNull).forEach(contents -> contents.uses.clear());
        }
        settings = next;
    }

    public Usage usage() {
        return usage;
    }

    /**
     * Returns the last access time and access frequency of an existing key, or null unless the eviction policy is LRU
     * or LFU.
     */
    public Uses.@Nullable Use use(byte[] key) {
        return settings.policy().isByUse ? usage.of(here.uses, key) : null;
    }

    /**
     * A point-in-time view of all databases. The caller must release the view.
     *
     * @param databases database 0 and all other non-empty databases, by number
     * @param usedSince the time at which access tracking started; see {@link Usage#since}
     */
    public record Image(
            SortedMap<Integer, Contents.Image> databases, long[] changes, Settings settings, long usedSince) {
        public void release() {
            databases.values().forEach(Contents.Image::release);
        }
    }

    /** Captures the data in constant time. */
    public Image capture() {
        SortedMap<Integer, Contents.Image> databases = new TreeMap<>();
        for (int number = 0; number < COUNT; number++) {
            Contents contents = all[number];
            if (contents != null && (number == 0 || contents.keys.size() > 0)) {
                databases.put(number, contents.capture());
            }
        }
        return new Image(databases, changes.capture(), settings, usage.since());
    }

    /** Restores the state that a snapshot contains in addition to the keys. */
    void restore(long[] captured, Settings restored, long usedSince) {
        changes.restore(captured);
        settings = restored;
        usage.since(usedSince);
    }
}
