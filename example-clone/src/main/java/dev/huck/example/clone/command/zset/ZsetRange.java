package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.store.IndexRange;
import dev.huck.raft.api.Command;

/** A range of sorted set members that a client specifies by rank, by score or lexicographically. */
@FunctionalInterface
interface ZsetRange {
    /** Returns the ranks of the selected members, in ascending score order even if the client counts from the end. */
    IndexRange resolve(SortedSetValue members, boolean fromEnd);

    /** Whether the two bounds of a range are ranks, scores or strings. */
    enum RangeType {
        RANK,
        SCORE,
        LEX;

        /** Parses the two arguments that are the bounds of the range. */
        ZsetRange of(Command command, int min, int max) {
            return switch (this) {
                case RANK -> byRank(command.integer(min), command.integer(max));
                case SCORE -> ScoreRange.of(command.bytes(min), command.bytes(max));
                case LEX -> LexRange.of(command.bytes(min), command.bytes(max));
            };
        }
    }

    private static ZsetRange byRank(long start, long stop) {
        return (members, fromEnd) -> {
            IndexRange range = IndexRange.of(start, stop, members.size());
            return fromEnd ? new IndexRange(members.size() - range.from() - range.count(), range.count()) : range;
        };
    }

    /** Returns the ranks between {@code from} (inclusive) and {@code to} (exclusive). */
    static IndexRange between(long from, long to) {
        return new IndexRange(from, Math.max(0, to - from));
    }
}
