package dev.huck.example.clone.sorted;

import dev.huck.example.clone.data.Range;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.List;

/** A lexicographic range of sorted set members, which is meaningful only if all members have the same score. */
record LexRange(Bound min, Bound max) implements Selection {

    /**
     * The lower or upper bound of a lexicographic range.
     *
     * @param sign {@code -} for negative infinity, {@code +} for positive infinity, {@code [} for an inclusive bound
     *     and {@code (} for an exclusive bound
     * @param text the string to compare members with; empty for an infinite bound
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bound(char sign, byte[] text) {
        static Bound of(byte[] bound) {
            char sign = bound.length == 0 ? ' ' : (char) bound[0];
            boolean isEnd = bound.length == 1 && (sign == '-' || sign == '+');
            if (!isEnd && sign != '[' && sign != '(') {
                throw new CommandException("ERR min or max not valid string range item");
            }
            return new Bound(sign, Arrays.copyOfRange(bound, 1, bound.length));
        }

        /**
         * Returns a negative number if the member sorts before this bound, and a positive number if it sorts after the
         * bound.
         */
        int compare(byte[] member) {
            return switch (sign) {
                case '-' -> 1;
                case '+' -> -1;
                default -> Arrays.compareUnsigned(member, text);
            };
        }

        /** Returns the position of this bound in the score order, among members with the given score. */
        byte[] place(double score, boolean after) {
            if (sign == '-' || sign == '+') {
                return ScoreRange.place(score, sign == '+');
            }
            byte[] place = SortedMembers.place(Score.encode(score), text);
            return after ? Arrays.copyOf(place, place.length + 1) : place;
        }
    }

    static LexRange of(byte[] min, byte[] max) {
        return new LexRange(Bound.of(min), Bound.of(max));
    }

    @Override
    public Range in(SortedMembers members, boolean fromEnd) {
        if (members.size() == 0) {
            return new Range(0, 0);
        }
        double score = members.members(new Range(0, 1)).get(0).score();
        double last = members.members(new Range(members.size() - 1, 1)).get(0).score();
        return score == last
                ? Selection.between(
                        members.rank(min.place(score, min.sign == '(')),
                        members.rank(max.place(score, max.sign != '(')))
                : search(members.members(new Range(0, members.size())), fromEnd);
    }

    private boolean isFromMin(SortedMembers.Member member) {
        int order = min.compare(member.name());
        return order > 0 || (order == 0 && min.sign != '(');
    }

    private boolean isUpToMax(SortedMembers.Member member) {
        int order = max.compare(member.name());
        return order < 0 || (order == 0 && max.sign != '(');
    }

    /**
     * Searches linearly if the scores differ. The range is then ill-defined, but Redis returns the first consecutive
     * run of members within the bounds.
     */
    private Range search(List<SortedMembers.Member> all, boolean fromEnd) {
        int last = all.size() - 1;
        if (!isFromMin(all.get(last)) || !isUpToMax(all.get(0))) {
            return new Range(0, 0);
        }
        int step = fromEnd ? -1 : 1;
        int begin = fromEnd ? last : 0;
        while (begin >= 0 && begin <= last && !(fromEnd ? isUpToMax(all.get(begin)) : isFromMin(all.get(begin)))) {
            begin += step;
        }
        int end = begin;
        while (end >= 0 && end <= last && (fromEnd ? isFromMin(all.get(end)) : isUpToMax(all.get(end)))) {
            end += step;
        }
        return fromEnd ? Selection.between(end + 1, begin + 1) : Selection.between(begin, end);
    }
}
