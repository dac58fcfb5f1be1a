package dev.huck.example.clone.command.zset;

import dev.huck.btree.BTreePrefixView;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set that is opened for one command: a map from member to score, and an index of the members in score order.
 * After a change, the caller must store {@link #scores} at the key again.
 *
 * <p>A small sorted set is stored without the index, and is sorted on demand.
 */
public final class SortedSetValue {
    private static final byte[] FIRST = {};
    private static final int REMOVAL_BATCH_SIZE = 128;

    /** A sorted set member with its score. */
    public @SuppressWarnings("ArrayRecordComponent") // never compared
    record ScoredMember(byte[] name, double score) {
        private static ScoredMember of(byte[] orderKey) {
            return new ScoredMember(
                    Arrays.copyOfRange(orderKey, Long.BYTES, orderKey.length), ScoreCodec.decode(orderKey, 0));
        }
    }

    private final CollectionElementStore elements;
    private final CollectionFieldMap scores;
    /** The index whose keys are a score followed by a member; null while the sorted set is packed. */
    private @Nullable BTreePrefixView order;
    /** The cached score order of a packed sorted set; null until it is computed. */
    private byte @Nullable [][] packedOrder;

    public SortedSetValue(CollectionElementStore elements, CollectionFieldMap scores) {
        this.elements = elements;
        this.scores = scores;
        if (scores.collection() != StoredValue.NO_COLLECTION) {
            order = elements.region(scores.collection(), 1);
        }
    }

    CollectionFieldMap scores() {
        return scores;
    }

    public long size() {
        return scores.size();
    }

    /** Returns the score of a member, or null if the member does not exist. */
    @Nullable
    public Double score(byte[] member) {
        byte[] score = scores.get(member);
        return score == null ? null : ScoreCodec.decode(score, 0);
    }

    public void put(byte[] member, double score) {
        replace(member, score(member), score);
    }

    /** Sets the score of a member whose current score the caller has just read; {@code old} is null for a new member. */
    void replace(byte[] member, @Nullable Double old, double score) {
        byte[] encoded = ScoreCodec.encode(score);
        scores.set(member, encoded);
        packedOrder = null;
        if (order != null) {
            if (old != null) {
                order.remove(orderKey(ScoreCodec.encode(old), member));
            }
            order.put(orderKey(encoded, member), FIRST);
        } else if (scores.collection() != StoredValue.NO_COLLECTION) {
            order = unpacked();
        }
    }

    private BTreePrefixView unpacked() {
        List<byte[]> orderKeys = orderKeys();
        BTreePrefixView region = elements.region(scores.collection(), 1);
        orderKeys.forEach(orderKey -> region.put(orderKey, FIRST));
        return region;
    }

    private List<byte[]> orderKeys() {
        List<byte[]> orderKeys = new ArrayList<>();
        scores.visit(
                FIRST,
                (member, marked, bytes, offset, length) ->
                        orderKeys.add(orderKey(Arrays.copyOfRange(bytes, offset, offset + length), member)));
        return orderKeys;
    }

    /** Removes a member, and returns whether the member existed. */
    boolean remove(byte[] member) {
        byte[] old = scores.remove(member);
        packedOrder = null;
        if (old != null && order != null) {
            order.remove(orderKey(old, member));
        }
        return old != null;
    }

    /** Returns the number of members that sort before the given key in score order. */
    public long rank(byte[] orderKey) {
        if (order != null) {
            return order.rank(orderKey);
        }
        int found = Arrays.binarySearch(packedOrder(), orderKey, Arrays::compareUnsigned);
        return found < 0 ? -found - 1 : found;
    }

    /** Concatenates an encoded score and a member into a key that sorts by score, then by member. */
    static byte[] orderKey(byte[] score, byte[] member) {
        byte[] orderKey = Arrays.copyOf(score, score.length + member.length);
        System.arraycopy(member, 0, orderKey, score.length, member.length);
        return orderKey;
    }

    /** Returns the members in a range of ranks, in score order. */
    public List<ScoredMember> members(IndexRange range) {
        return members(range, elements.newCounter()::add);
    }

    /**
     * Removes the members in a range of ranks. It works in small batches, because removal must succeed even when memory
     * is short.
     */
    void remove(IndexRange range) {
        for (long left = range.count(); left > 0; left -= REMOVAL_BATCH_SIZE) {
            members(new IndexRange(range.from(), Math.min(left, REMOVAL_BATCH_SIZE)), orderKey -> orderKey)
                    .forEach(member -> remove(member.name));
        }
    }

    private List<ScoredMember> members(IndexRange range, UnaryOperator<byte[]> counted) {
        List<ScoredMember> found = new ArrayList<>();
        if (range.count() == 0) {
            return found;
        }
        if (order == null) {
            for (int i = 0; i < range.count(); i++) {
                found.add(ScoredMember.of(packedOrder()[(int) range.from() + i]));
            }
            return found;
        }
        order.visit(order.nth(range.from()), (orderKey, marked, bytes, offset, length) -> {
            found.add(ScoredMember.of(counted.apply(orderKey)));
            return found.size() < range.count();
        });
        return found;
    }

    private byte[][] packedOrder() {
        byte[][] sorted = packedOrder;
        if (sorted == null) {
            sorted = orderKeys().toArray(new byte[0][]);
            Arrays.sort(sorted, Arrays::compareUnsigned);
            packedOrder = sorted;
        }
        return sorted;
    }
}
