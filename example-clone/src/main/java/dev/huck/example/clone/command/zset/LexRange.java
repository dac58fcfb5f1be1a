package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.store.IndexRange;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.List;

/** A lexicographic range of sorted set members, which is meaningful only if all members have the same score. */
record LexRange(LexBound min, LexBound max) implements ZsetRange {

    /**
     * The lower or upper bound of a lexicographic range.
     *
     * @param sign {@code -} for negative infinity, {@code +} for positive infinity, {@code [} for an inclusive bound
     *     and {@code (} for an exclusive bound
     * @param text the string to compare members with; empty for an infinite bound
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record LexBound(char sign, byte[] text) {
        static LexBound of(byte[] bound) {
            char sign = bound.length == 0 ? ' ' : (char) bound[0];
            boolean isEnd = bound.length == 1 && (sign == '-' || sign == '+');
            if (!isEnd && sign != '[' && sign != '(') {
                throw new CommandException("ERR min or max not valid string range item");
            }
            return new LexBound(sign, Arrays.copyOfRange(bound, 1, bound.length));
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
        byte[] orderKey(double score, boolean after) {
            if (sign == '-' || sign == '+') {
                return ScoreRange.orderKey(score, sign == '+');
            }
            byte[] orderKey = SortedSetValue.orderKey(ScoreCodec.encode(score), text);
            return after ? Arrays.copyOf(orderKey, orderKey.length + 1) : orderKey;
        }
    }

    static LexRange of(byte[] min, byte[] max) {
        return new LexRange(LexBound.of(min), LexBound.of(max));
    }

    @Override
    public IndexRange resolve(SortedSetValue members, boolean fromEnd) {
        if (members.size() == 0) {
            return new IndexRange(0, 0);
        }
        double score = members.members(new IndexRange(0, 1)).get(0).score();
        double last =
                members.members(new IndexRange(members.size() - 1, 1)).get(0).score();
        return score == last
                ? ZsetRange.between(
                        members.rank(min.orderKey(score, min.sign == '(')),
                        members.rank(max.orderKey(score, max.sign != '(')))
                : search(members.members(new IndexRange(0, members.size())), fromEnd);
    }

    private boolean isFromMin(SortedSetValue.ScoredMember member) {
        int order = min.compare(member.name());
        return order > 0 || (order == 0 && min.sign != '(');
    }

    private boolean isUpToMax(SortedSetValue.ScoredMember member) {
        int order = max.compare(member.name());
        return order < 0 || (order == 0 && max.sign != '(');
    }

    /**
     * Searches linearly if the scores differ. The range is then ill-defined, but Redis returns the first consecutive
     * run of members within the bounds.
     */
    private IndexRange search(List<SortedSetValue.ScoredMember> all, boolean fromEnd) {
        int last = all.size() - 1;
        if (!isFromMin(all.get(last)) || !isUpToMax(all.get(0))) {
            return new IndexRange(0, 0);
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
        return fromEnd ? ZsetRange.between(end + 1, begin + 1) : ZsetRange.between(begin, end);
    }
}
