package dev.huck.example.clone.store;

import dev.huck.btree.ReadableBTree;
import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes the fields of a hash by their values and deadlines, because a follower still has the fields that have expired here. */
public final class HashEffects {
    /** A whole hash is sent in commands of about this size. */
    private static final int BATCH_BYTES = 64 << 10;

    /** In the year 2286. */
    private static final long DISTANT_DEADLINE = 9_999_999_999_999L;

    private final ReplicationEffects effects;
    private final byte[] key;
    private final List<byte[]> stored = new ArrayList<>();
    private final Map<Long, List<byte[]>> byDeadline = new TreeMap<>();
    private final List<byte[]> persisted = new ArrayList<>();
    private final List<byte[]> removed = new ArrayList<>();
    private long storedBytes;

    /** The bytes by which {@code HSET} would be longer with the values that exceed {@link ReplicationEffects#maxValueBytes}. */
    private long omittedBytes;

    private HashEffects(ReplicationEffects effects, byte[] key) {
        this.effects = effects;
        this.key = key;
    }

    /** @param sendsEveryValue whether a field's value is also sent if only its TTL has changed, as in command version 5 */
    static void describeChanges(ReplicationEffects effects, byte[] key, HashValue hash, boolean sendsEveryValue) {
        HashEffects changes = new HashEffects(effects, key);
        for (byte[] field : hash.changedFields()) {
            byte[] value = hash.get(field);
            long deadline = hash.deadline(field);
            if (value == null) {
                changes.removed.add(field);
            } else if (!sendsEveryValue && hash.hasNewValue(field) && value.length > BATCH_BYTES) {
                changes.storeLong(field, value, deadline);
            } else if (sendsEveryValue || hash.hasNewValue(field)) {
                changes.store(field, value, deadline);
            } else if (deadline == ExpiryIndex.NONE) {
                // Redis ignores HPERSIST for a field that has expired by its own clock, but accepts a later deadline.
                changes.expire(field, DISTANT_DEADLINE);
                changes.persisted.add(field);
            } else {
                changes.expire(field, deadline);
            }
        }
        changes.flush();
    }

    /** Replaces a key of the selected database with a hash, which takes little memory whatever its size. */
    public static void addWhole(Database database, byte[] key, StoredValue hash) {
        HashEffects fields = new HashEffects(database.effects(), key);
        ReadableBTree elements = database.elements().entries();
        fields.effects.add("DEL", (Object) key);
        HashValue.visitStored(hash, elements, (field, marked, bytes, offset, length) -> {
            long deadline = HashValue.storedDeadline(hash, elements, field);
            fields.store(field, Arrays.copyOfRange(bytes, offset, offset + length), deadline);
            if (fields.storedBytes >= BATCH_BYTES) {
                fields.flush();
            }
            return true;
        });
        fields.flush();
        if (hash.deadline() != ExpiryIndex.NONE) {
            fields.effects.add("PEXPIREAT", key, hash.deadline());
        }
    }

    private void store(byte[] field, byte[] value, long deadline) {
        storedBytes += (long) field.length + value.length;
        boolean fits = storedBytes <= effects.maxValueBytes();
        stored.add(field);
        stored.add(fits ? value : new byte[0]);
        omittedBytes += fits ? 0 : bytesBeyondEmpty(value.length);
        if (deadline != ExpiryIndex.NONE) {
            expire(field, deadline);
        }
    }

    private void storeLong(byte[] field, byte[] value, long deadline) {
        effects.addUncopied(
                "HSET",
                Stream.of(key, field, value)
                        .map(word -> List.of(ByteBuffer.wrap(word)))
                        .toList());
        if (deadline != ExpiryIndex.NONE) {
            expire(field, deadline);
        }
    }

    private void expire(byte[] field, long deadline) {
        byDeadline.computeIfAbsent(deadline, none -> new ArrayList<>()).add(field);
    }

    /** Returns how much longer an argument is in RESP than an empty one. */
    private static long bytesBeyondEmpty(long length) {
        return length + Long.toString(length).length() - 1;
    }

    /** Leaves a gap as long as the {@code HSET}, in which one imagined value stands for all omitted ones. */
    private void skipStored() {
        long length = omittedBytes;
        while (bytesBeyondEmpty(length) > omittedBytes) {
            length--;
        }
        // Just below a power of ten, no length is exact, and one byte remains.
        stored.set(stored.size() - 1, new byte[(int) (omittedBytes - bytesBeyondEmpty(length))]);
        stored.add(0, key);
        effects.skip(Command.of("HSET", stored.toArray()), length);
        stored.clear();
        omittedBytes = 0;
    }

    private void flush() {
        if (omittedBytes > 0) {
            skipStored();
        }
        add("HSET", stored);
        byDeadline.forEach((deadline, fields) -> add("HPEXPIREAT", fields, deadline, "FIELDS", fields.size()));
        add("HPERSIST", persisted, "FIELDS", persisted.size());
        add("HDEL", removed);
        byDeadline.clear();
        storedBytes = 0;
    }

    private void add(String name, List<byte[]> words, Object... options) {
        if (!words.isEmpty()) {
            effects.add(
                    name,
                    Stream.of(List.of(key), List.of(options), words)
                            .flatMap(List::stream)
                            .toArray());
            words.clear();
        }
    }
}
