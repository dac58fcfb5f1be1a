package dev.huck.example.clone.sorted;

import dev.huck.example.clone.data.Range;
import dev.huck.raft.api.Command;

/** A range of sorted set members that a client specifies by rank, by score or lexicographically. */
@FunctionalInterface
interface Selection {
    /** Returns the ranks of the selected members, in ascending score order even if the client counts from the end. */
    Range in(SortedMembers members, boolean fromEnd);

    /** Whether the two bounds of a range are ranks, scores or strings. */
    enum By {
        RANK,
        SCORE,
        LEX;

        /** Parses the two arguments that are the bounds of the range. */
        Selection of(Command command, int min, int max) {
            return switch (this) {
                case RANK -> byRank(command.integer(min), command.integer(max));
                case SCORE -> ScoreRange.of(command.bytes(min), command.bytes(max));
                case LEX -> LexRange.of(command.bytes(min), command.bytes(max));
            };
        }
    }

    private static Selection byRank(long start, long stop) {
        return (members, fromEnd) -> {
            Range range = Range.of(start, stop, members.size());
            return fromEnd ? new Range(members.size() - range.from() - range.count(), range.count()) : range;
        };
    }

    /** Returns the ranks between {@code from} (inclusive) and {@code to} (exclusive). */
    static Range between(long from, long to) {
        return new Range(from, Math.max(0, to - from));
    }
}
