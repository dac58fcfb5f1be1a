package dev.huck.example.clone.command.stream;

import dev.huck.btree.BTreePrefixView;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent IDs that {@code XADD IDMP} remembers for one stream, opened for one command. Each producer has a queue of a limited
 * length. As in Redis, only the first ID of a queue can expire, by the time in the ID of its entry.
 */
final class IdempotentIds {
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final byte[] NOTHING = {};
    private static final byte[] NUMBERS = {0};

    private final BTreePrefixView region;

    /** Maps a producer and an idempotent ID to the place in the producer's queue. */
    private final BTreePrefixView places;

    /** Maps a producer and a place to the ID of the entry, followed by the idempotent ID. */
    private final BTreePrefixView queues;

    /** Has a key for each producer: the time of its first ID, followed by its name. */
    private final BTreePrefixView producers;

    private long seconds = RdbIdmp.DEFAULT_SECONDS;
    private long maxSize = RdbIdmp.DEFAULT_MAX_SIZE;
    private long added;
    private long duplicates;
    private long lastPlace;

    IdempotentIds(BTreePrefixView region) {
        this.region = region;
        places = region.within(new byte[] {1});
        queues = region.within(new byte[] {2});
        producers = region.within(new byte[] {3});
        byte[] stored = region.get(NUMBERS);
        if (stored != null) {
            ByteBuffer in = ByteBuffer.wrap(stored);
            seconds = in.getLong();
            maxSize = in.getLong();
            added = in.getLong();
            duplicates = in.getLong();
            lastPlace = in.getLong();
        }
    }

    /** Returns how long an ID is kept. */
    long seconds() {
        return seconds;
    }

    /** Returns how many IDs are kept for each producer. */
    long maxSize() {
        return maxSize;
    }

    /** Returns the number of IDs ever added. */
    long added() {
        return added;
    }

    /** Returns the number of entries that were dropped as duplicates. */
    long duplicates() {
        return duplicates;
    }

    long size() {
        return places.size();
    }

    long size(byte[] producer) {
        return ConsumerGroup.named(queues, producer).size();
    }

    long countProducers() {
        return producers.size();
    }

    void countDuplicate() {
        setCounts(added, duplicates + 1);
    }

    void setCounts(long everAdded, long everDropped) {
        added = everAdded;
        duplicates = everDropped;
        region.put(
                NUMBERS,
                ByteBuffer.allocate(5 * Long.BYTES)
                        .putLong(seconds)
                        .putLong(maxSize)
                        .putLong(added)
                        .putLong(duplicates)
                        .putLong(lastPlace)
                        .array());
    }

    /** Sets the limits. If one of them changes, all IDs are forgotten and the result is true. */
    boolean configure(long newSeconds, long newMaxSize) {
        if (newSeconds == seconds && newMaxSize == maxSize) {
            return false;
        }
        region.clear();
        seconds = newSeconds;
        maxSize = newMaxSize;
        setCounts(added, duplicates);
        return true;
    }

    /** Returns the ID of the entry that a producer has added under an idempotent ID, or null. */
    @Nullable
    StreamId get(byte[] producer, byte[] name) {
        byte[] place = ConsumerGroup.named(places, producer).get(name);
        return place == null
                ? null
                : StreamId.decode(Objects.requireNonNull(
                        ConsumerGroup.named(queues, producer).get(place)));
    }

    /** Adds an ID to the end of its producer's queue, in place of an equal one. The caller must schedule the {@link #nextExpiry}. */
    void put(byte[] producer, byte[] name, StreamId entry) {
        BTreePrefixView queue = ConsumerGroup.named(queues, producer);
        changeQueue(producer, () -> {
            byte[] old = ConsumerGroup.named(places, producer).get(name);
            if (old != null) {
                queue.remove(old);
            }
            byte[] place = ByteBuffer.allocate(Long.BYTES).putLong(++lastPlace).array();
            ConsumerGroup.named(places, producer).put(name, place);
            queue.put(
                    place,
                    ByteBuffer.allocate(StreamId.BYTES + name.length)
                            .put(entry.encode())
                            .put(name)
                            .array());
            if (queue.size() > maxSize) {
                removeFirst(producer);
            }
        });
        setCounts(added + 1, duplicates);
    }

    private void removeFirst(byte[] producer) {
        BTreePrefixView queue = ConsumerGroup.named(queues, producer);
        byte[] first = Objects.requireNonNull(queue.remove(queue.nth(0)));
        ConsumerGroup.named(places, producer).remove(Arrays.copyOfRange(first, StreamId.BYTES, first.length));
    }

    /** Keeps {@link #producers} in step with a change of a producer's queue. */
    private void changeQueue(byte[] producer, Runnable change) {
        byte[] before = keyOf(producer);
        change.run();
        byte[] after = keyOf(producer);
        if (!Arrays.equals(before, after)) {
            if (before != null) {
                producers.remove(before);
            }
            if (after != null) {
                producers.put(after, NOTHING);
            }
        }
    }

    /** Returns a producer's key in {@link #producers}, or null if its queue is empty. */
    private byte @Nullable [] keyOf(byte[] producer) {
        ByteBuffer key = ByteBuffer.allocate(Long.BYTES + producer.length);
        ConsumerGroup.named(queues, producer).visit(NOTHING, (place, marked, bytes, offset, length) -> {
            key.put(bytes, offset, Long.BYTES).put(producer);
            return false;
        });
        return key.position() == 0 ? null : key.array();
    }

    /**
     * Returns the Unix time at which the next ID expires, or {@code Long.MAX_VALUE}. It is a whole second, so that a busy stream needs
     * one log entry a second for its expiry.
     */
    long nextExpiry() {
        long first =
                producers.size() == 0 ? -1 : ByteBuffer.wrap(producers.nth(0)).getLong();
        return first < 0 || first > Long.MAX_VALUE / 2
                ? Long.MAX_VALUE
                : (first / MILLIS_PER_SECOND + 1 + seconds) * MILLIS_PER_SECOND;
    }

    /** Removes expired IDs up to a limit, and returns their number. */
    int removeExpired(long now, int limit) {
        int removed = 0;
        for (; removed < limit && nextExpiry() <= now; removed++) {
            byte[] producer = nameIn(producers.nth(0));
            changeQueue(producer, () -> removeFirst(producer));
        }
        return removed;
    }

    private static byte[] nameIn(byte[] key) {
        return Arrays.copyOfRange(key, Long.BYTES, key.length);
    }

    void forEachProducer(Consumer<byte[]> action) {
        producers.visit(NOTHING, (key, marked, bytes, offset, length) -> {
            action.accept(nameIn(key));
            return true;
        });
    }

    /** Passes on the idempotent IDs of a producer, oldest first, each with the ID of its entry. */
    void forEach(byte[] producer, BiConsumer<byte[], StreamId> action) {
        ConsumerGroup.named(queues, producer).visit(NOTHING, (place, marked, bytes, offset, length) -> {
            action.accept(
                    Arrays.copyOfRange(bytes, offset + StreamId.BYTES, offset + length),
                    StreamId.read(ByteBuffer.wrap(bytes, offset, length)));
            return true;
        });
    }
}
