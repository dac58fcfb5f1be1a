package dev.huck.example.clone.store;

import dev.huck.btree.BTreePrefixView;
import dev.huck.btree.ReadableBTree;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * The deadlines of one hash's fields, as {@link ExpiryIndex} defines them. They are stored twice in the hash's
 * collection: by field, and in the order of time.
 */
final class HashFieldDeadlines {
    private static final int BY_FIELD_PART = 1;
    private static final int BY_TIME_PART = 2;
    private static final byte[] NOTHING = {};

    private final BTreePrefixView byField;

    /** Each key is a deadline followed by a field. The values are empty. */
    private final BTreePrefixView byTime;

    HashFieldDeadlines(CollectionElementStore elements, long collection) {
        byField = elements.region(collection, BY_FIELD_PART);
        byTime = elements.region(collection, BY_TIME_PART);
    }

    /** Returns the deadline of a field in the live tree or in a captured view, or {@link ExpiryIndex#NONE}. */
    static long get(ReadableBTree elements, long collection, byte[] field) {
        long[] deadline = {ExpiryIndex.NONE};
        byte[] prefix = CollectionElementStore.prefix(collection, BY_FIELD_PART);
        BTreePrefixView.visit(elements, prefix, field, (next, marked, bytes, offset, length) -> {
            if (Arrays.equals(next, field)) {
                deadline[0] = ByteBuffer.wrap(bytes).getLong(offset);
            }
            return false;
        });
        return deadline[0];
    }

    /** Returns the deadline of a field, or {@link ExpiryIndex#NONE}. */
    long get(byte[] field) {
        byte[] deadline = byField.get(field);
        return deadline == null ? ExpiryIndex.NONE : ByteBuffer.wrap(deadline).getLong();
    }

    /** Sets or changes the deadline of a field, or removes it if the deadline is {@link ExpiryIndex#NONE}. */
    void set(byte[] field, long deadline) {
        long old = get(field);
        if (old != ExpiryIndex.NONE) {
            byTime.remove(ExpiryIndex.entry(old, field));
        }
        if (deadline != ExpiryIndex.NONE) {
            byField.put(field, ExpiryIndex.entry(deadline, NOTHING));
            byTime.put(ExpiryIndex.entry(deadline, field), NOTHING);
        } else if (old != ExpiryIndex.NONE) {
            byField.remove(field);
        }
    }

    long size() {
        return byTime.size();
    }

    /** Returns the deadline at a zero-based position in the order of time. */
    long nthDeadline(long rank) {
        return ByteBuffer.wrap(byTime.nth(rank)).getLong();
    }

    /** Returns the field at a zero-based position in the order of time. */
    byte[] nthField(long rank) {
        byte[] entry = byTime.nth(rank);
        return Arrays.copyOfRange(entry, Long.BYTES, entry.length);
    }

    /** Counts the deadlines that have passed, by binary search. */
    long count(LongPredicate hasPassed) {
        long low = 0;
        long high = size();
        // The first probe is the earliest deadline, because usually none has passed.
        for (long probe = 0; low < high; probe = (low + high) >>> 1) {
            if (hasPassed.test(nthDeadline(probe))) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        return low;
    }
}
