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
 * The keys and values of the database that is selected, which is 0 between two commands. Commands reach them only through this class,
 * because it knows what time it is: a key whose time is over does not exist for them, although it is removed later, by {@link #tick}.
 */
public final class Database {
    /** How many there are, as in Redis by default. */
    public static final int COUNT = 16;
    /**
     * How many keys are removed together when their time is over. Clients' commands run in between, so this bounds how long
     * they wait.
     */
    public static final int TOGETHER = 500;

    private static final int RANDOM_TRIES = 10;

    /** Null for those that were never selected. */
    private final @Nullable Contents[] all = new Contents[COUNT];

    private final Changes changes = new Changes();
    private final Usage usage = new Usage();
    private final Notifications notifications = new Notifications(this);
    private final Room room = new Room(() -> settings().heapSize(), this::weight);
    private final Upgrade upgrade;
    /** Read by any thread. */
    private volatile Settings settings = Settings.DEFAULT;

    private int selected;
    private Contents here = open(0);
    private long expired;

    public Database(Upgrade upgrade) {
        this.upgrade = upgrade;
    }

    /** The number of the database that the other methods mean. */
    public int selected() {
        return selected;
    }

    /** Selects a database. The caller selects the earlier one again when it is done. */
    public void select(int number) {
        selected = number;
        here = open(number);
    }

    /** What a database holds; null if it never held anything. */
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
     * The string at a key.
     *
     * @return the bytes, which must not be changed; null if the key does not exist
     */
    public byte @Nullable [] string(ReadContext context, byte[] key) {
        Value value = find(context, key);
        return value == null ? null : value.content(Value.Kind.STRING);
    }

    /**
     * What is at a key.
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

    /** The same, but it does not count as a use of the key. */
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

    /** Takes keys in order. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean key(byte[] key, Value.Kind kind);
    }

    /** Visits the keys that exist, from this one on. The visitor must not change anything. */
    public void visit(ReadContext context, byte[] from, Visitor visitor) {
        here.keys.visit(from, (key, marked, bytes, offset, length) -> {
            if (!marked) {
                return visitor.key(key, Value.Kind.STRING);
            }
            boolean isOver = Deadlines.isOver(context, Value.deadline(bytes, offset));
            return isOver || visitor.key(key, Value.kind(bytes[offset]));
        });
    }

    /** A random key; null if there is none. In a write it is the same on every node. */
    public byte @Nullable [] randomKey(ReadContext context) {
        RandomGenerator random = random(context);
        for (int tries = 0; tries < RANDOM_TRIES && here.keys.size() > 0; tries++) {
            byte[] key = here.keys.nth(random.nextLong(here.keys.size()));
            if (exists(context, key)) {
                return key;
            }
        }
        List<byte[]> found = new ArrayList<>(); // Most must be about to be removed, so take the first that is not.
        visit(context, new byte[0], (key, kind) -> !found.add(key));
        return found.isEmpty() ? null : found.get(0);
    }

    /** For what is picked at random: in a write every node has to pick the same. */
    public static RandomGenerator random(ReadContext context) {
        return context instanceof WriteContext write ? write.random() : ThreadLocalRandom.current();
    }

    /** Sets a string without a deadline, whatever was there. */
    public void set(WriteContext context, byte[] key, byte[] string) {
        changed(context, key);
        ends(context, key);
        here.keys.put(key, string);
    }

    /** Sets a value, whatever was there. If its time is over already, the key is gone. */
    public void set(WriteContext context, byte[] key, Value value) {
        changed(context, key);
        ends(context, key);
        if (Deadlines.isOver(context, value.deadline())) {
            here.discard(key);
            if (value.hasCollection()) {
                here.elements.collection(value.collection()).clear(); // They may not have been the key's yet.
            }
        } else {
            here.put(key, value);
        }
    }

    /**
     * Removes a key.
     *
     * @return false if it did not exist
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

    /** Removes a key to make room. */
    public void evict(WriteContext context, byte[] key) {
        if (!expire(context, key)) {
            noteChange(context, selected, key);
            ends(context, key);
            here.discard(key);
            notifications.send(context, 'e', "evicted", key);
        }
    }

    /** Moves a value to another key, whatever is there. */
    public void move(WriteContext context, byte[] from, byte[] to, Value value) {
        changed(context, from);
        ends(context, from);
        here.detach(from, value);
        set(context, to, value);
    }

    /**
     * The same value with elements of its own, in the selected database.
     *
     * @param from the database that has the value
     */
    public Value copy(int from, Value value) {
        return value.collection() == Value.NO_COLLECTION
                ? value
                : value.withCollection(open(from).elements.copy(value.collection(), here.elements));
    }

    /** Where the elements of collections are. */
    public Elements elements() {
        return here.elements;
    }

    /** The fields at a key, if it is of this kind; none if the key does not exist. */
    public Fields fields(ReadContext context, byte[] key, Value.Kind kind) {
        return fields(find(context, key), kind);
    }

    /** The fields of a value, if it is of this kind; an empty map for null. {@link #store} takes it after a change. */
    public Fields fields(@Nullable Value value, Value.Kind kind) {
        return value == null ? Fields.create(here.elements) : Fields.of(here.elements, value.content(kind));
    }

    /**
     * Stores what a command has changed. Without a field, the key is gone.
     *
     * @param old what {@link #find} has returned; null if there was nothing
     */
    public void store(WriteContext context, byte[] key, @Nullable Value old, Value.Kind kind, Fields fields) {
        if (fields.size() > 0) {
            store(context, key, old, kind, fields.content());
        } else if (old != null) {
            remove(context, key);
        }
    }

    /** Stores new fields, whatever was at the key. Without a field, it is gone. */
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
     * @param old what {@link #find} has returned; null if there was nothing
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
     * The list that a value is.
     *
     * @return an object for this command; {@link #store} takes its {@link ListValue#content}
     */
    public ListValue list(Value value) {
        return new ListValue(here.elements, ListHead.of(value.content(Value.Kind.LIST)));
    }

    public ListValue newList() {
        return ListValue.create(here.elements);
    }

    /** Messages about changes of keys. */
    public Notifications notifications() {
        return notifications;
    }

    private void changed(WriteContext context, byte[] key) {
        noteChange(context, selected, key);
        used(context, key);
        if (notifications.areOn()) {
            if (Deadlines.isOver(context, here.deadline(key))) {
                notifications.send(context, 'x', "expired", key); // It is replaced before tick removes it.
            }
            notifications.changes(context, key);
        }
    }

    /** What is at a key is about to go. Consumers that wait for a stream there have to hear of it. */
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

    /** Whether a key of a database was changed after a time, or has expired since; if in doubt, yes. */
    public boolean isChangedAfter(long nanos, ReadContext context, int database, byte[] key) {
        long deadline = open(database).deadline(key);
        boolean isOver = Deadlines.isOver(context, deadline);
        return changes.isAfter(nanos, database, key) || (isOver && Deadlines.end(deadline) > nanos);
    }

    /** The time of the last change. Thread-safe. */
    public long lastChange() {
        return changes.newest();
    }

    /** How many changes there were since this node has its data. */
    public long countChanges() {
        return changes.count();
    }

    /** How many keys have expired since then. */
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

    /** All these keys come to a database, or leave it. */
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

    /** Removes some of the keys whose time is over. */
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

    /** Removes a key if its time is over, and returns whether it was. */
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

    /** When {@link #tick} has something to do, in nanoseconds; the same on every node. */
    public long nextTick() {
        long next = Long.MAX_VALUE;
        for (Contents contents : all) {
            // The first test keeps the writes of a database without deadlines waiting for each other.
            if (contents != null && contents.deadlines.size() > 0 && contents.expiring() > 0) {
                next = Math.min(next, contents.deadlines.next());
            }
        }
        return next;
    }

    /** The number of keys, with those whose time is over and that are not removed yet. */
    public long size() {
        return here.keys.size();
    }

    /** Roughly the memory that all databases take, in bytes; the same on every node. */
    public long weight() {
        long sum = 0;
        for (Contents contents : all) {
            sum += contents == null ? 0 : contents.weight();
        }
        return sum;
    }

    /** What a value of the selected database adds to that. */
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

    /** Thread-safe. */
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

    /** When a key that exists was last used, and how often; null unless the policy asks for that. */
    public Uses.@Nullable Use use(byte[] key) {
        return settings.policy().isByUse ? usage.of(here.uses, key) : null;
    }

    /**
     * All databases at one moment. Must be released.
     *
     * @param databases 0, and the others that have keys, by number
     * @param usedSince see {@link Usage#since}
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

    /** Sets what a snapshot has besides the keys. */
    void restore(long[] captured, Settings restored, long usedSince) {
        changes.restore(captured);
        settings = restored;
        usage.since(usedSince);
    }
}
