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
 * A sorted set that a command works on: the score of each member, and the members in the order of these. After a change the key has
 * to store its {@link #scores} again.
 *
 * <p>Small ones are stored without the order, which is quickly found.
 */
public final class SortedMembers {
    private static final byte[] FIRST = {};
    private static final int FEW = 128;

    /** A member with its score. */
    public @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member(byte[] name, double score) {
        private static Member of(byte[] place) {
            return new Member(Arrays.copyOfRange(place, Long.BYTES, place.length), Score.decode(place, 0));
        }
    }

    private final Elements elements;
    private final Fields scores;
    /** Each member after its score; null while the scores are packed. */
    private @Nullable Region order;
    /** The same for packed scores; null if it is not known. */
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

    /** The score of a member, or null. */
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

    /** Returns whether there was such a member. */
    boolean remove(byte[] member) {
        byte[] old = scores.remove(member);
        packedOrder = null;
        if (old != null && order != null) {
            order.remove(place(old, member));
        }
        return old != null;
    }

    /** The number of members that come before a place. */
    public long rank(byte[] place) {
        if (order != null) {
            return order.rank(place);
        }
        int found = Arrays.binarySearch(packedOrder(), place, Arrays::compareUnsigned);
        return found < 0 ? -found - 1 : found;
    }

    /** A score and a member as one string that has their order. */
    static byte[] place(byte[] score, byte[] member) {
        byte[] place = Arrays.copyOf(score, score.length + member.length);
        System.arraycopy(member, 0, place, score.length, member.length);
        return place;
    }

    /** Members in order. */
    public List<Member> members(Range range) {
        return members(range, elements.tally()::add);
    }

    /** Removes members by their positions, a few at a time, as it has to work when memory is short. */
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
