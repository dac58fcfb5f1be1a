package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.raft.api.CommandException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A range of sorted set members between two scores.
 *
 * @param min the lower bound
 * @param excludesMin whether the lower bound is exclusive
 * @param max the upper bound
 * @param excludesMax whether the upper bound is exclusive
 */
record ScoreRange(double min, boolean excludesMin, double max, boolean excludesMax) implements ZsetRange {

    static ScoreRange of(byte[] min, byte[] max) {
        return new ScoreRange(score(min), isOpen(min), score(max), isOpen(max));
    }

    private static boolean isOpen(byte[] bound) {
        return bound.length > 0 && bound[0] == '(';
    }

    /**
     * Parses a bound like a plain call of C's {@code strtod}: leading whitespace is skipped, and an empty string is 0.
     */
    private static double score(byte[] bound) {
        int from = isOpen(bound) ? 1 : 0;
        String text = new String(bound, from, bound.length - from, StandardCharsets.ISO_8859_1);
        double score = text.isEmpty() ? 0 : LongDouble.toDouble(text.replaceFirst("^[ \\t-\\r]+", ""), false);
        if (Double.isNaN(score)) {
            throw new CommandException("ERR min or max is not a float");
        }
        return score;
    }

    @Override
    public IndexRange resolve(SortedSetValue members, boolean fromEnd) {
        return ZsetRange.between(members.rank(orderKey(min, excludesMin)), members.rank(orderKey(max, !excludesMax)));
    }

    /** Returns a key that sorts just before, or just after, all members with the given score. */
    static byte[] orderKey(double score, boolean after) {
        byte[] orderKey = ScoreCodec.encode(score);
        return after
                ? ByteBuffer.allocate(Long.BYTES)
                        .putLong(ByteBuffer.wrap(orderKey).getLong() + 1)
                        .array()
                : orderKey;
    }
}
