package dev.huck.example.clone.sorted;

import dev.huck.example.clone.data.Elements;
import dev.huck.example.clone.data.Fields;
import dev.huck.example.clone.data.Range;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.tree.Region;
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
public final class SortedMembers {
    private static final byte[] FIRST = {};
    private static final int FEW = 128;

    /** A sorted set member with its score. */
    public @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member(byte[] name, double score) {
        private static Member of(byte[] place) {
            return new Member(Arrays.copyOfRange(place, Long.BYTES, place.length), Score.decode(place, 0));
        }
    }

    private final Elements elements;
    private final Fields scores;
    /** The index whose keys are a score followed by a member; null while the sorted set is packed. */
    private @Nullable Region order;
    /** The cached score order of a packed sorted set; null until it is computed. */
    private byte @Nullable [][] packedOrder;

    public SortedMembers(Elements elements, Fields scores) {
        this.elements = elements;
        this.scores = scores;
        if (scores.collection() != Value.NO_COLLECTION) {
            order = elements.region(scores.collection(), 1);
        }
    }

    Fields scores() {
        return scores;
    }

    public long size() {
        return scores.size();
    }

    /** Returns the score of a member, or null if the member does not exist. */
    @Nullable
    public Double score(byte[] member) {
        byte[] score = scores.get(member);
        return score == null ? null : Score.decode(score, 0);
    }

    public void put(byte[] member, double score) {
        byte[] encoded = Score.encode(score);
        byte[] old = scores.put(member, encoded);
        packedOrder = null;
        if (order != null) {
            if (old != null) {
                order.remove(place(old, member));
            }
            order.put(place(encoded, member), FIRST);
        } else if (scores.collection() != Value.NO_COLLECTION) {
            order = unpacked();
        }
    }

    private Region unpacked() {
        List<byte[]> places = places();
        Region region = elements.region(scores.collection(), 1);
        places.forEach(place -> region.put(place, FIRST));
        return region;
    }

    private List<byte[]> places() {
        List<byte[]> places = new ArrayList<>();
        scores.visit(
                FIRST,
                (member, marked, bytes, offset, length) ->
                        places.add(place(Arrays.copyOfRange(bytes, offset, offset + length), member)));
        return places;
    }

    /** Removes a member, and returns whether the member existed. */
    boolean remove(byte[] member) {
        byte[] old = scores.remove(member);
        packedOrder = null;
        if (old != null && order != null) {
            order.remove(place(old, member));
        }
        return old != null;
    }

    /** Returns the number of members that sort before the given key in score order. */
    public long rank(byte[] place) {
        if (order != null) {
            return order.rank(place);
        }
        int found = Arrays.binarySearch(packedOrder(), place, Arrays::compareUnsigned);
        return found < 0 ? -found - 1 : found;
    }

    /** Concatenates an encoded score and a member into a key that sorts by score, then by member. */
    static byte[] place(byte[] score, byte[] member) {
        byte[] place = Arrays.copyOf(score, score.length + member.length);
        System.arraycopy(member, 0, place, score.length, member.length);
        return place;
    }

    /** Returns the members in a range of ranks, in score order. */
    public List<Member> members(Range range) {
        return members(range, elements.tally()::add);
    }

    /**
     * Removes the members in a range of ranks. It works in small batches, because removal must succeed even when memory
     * is short.
     */
    void remove(Range range) {
        for (long left = range.count(); left > 0; left -= FEW) {
            members(new Range(range.from(), Math.min(left, FEW)), place -> place)
                    .forEach(member -> remove(member.name));
        }
    }

    private List<Member> members(Range range, UnaryOperator<byte[]> counted) {
        List<Member> found = new ArrayList<>();
        if (range.count() == 0) {
            return found;
        }
        if (order == null) {
            for (int i = 0; i < range.count(); i++) {
                found.add(Member.of(packedOrder()[(int) range.from() + i]));
            }
            return found;
        }
        order.visit(order.nth(range.from()), (place, marked, bytes, offset, length) -> {
            found.add(Member.of(counted.apply(place)));
            return found.size() < range.count();
        });
        return found;
    }

    private byte[][] packedOrder() {
        byte[][] sorted = packedOrder;
        if (sorted == null) {
            sorted = places().toArray(new byte[0][]);
            Arrays.sort(sorted, Arrays::compareUnsigned);
            packedOrder = sorted;
        }
        return sorted;
    }
}
