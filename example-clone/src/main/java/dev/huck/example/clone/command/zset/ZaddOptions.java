package dev.huck.example.clone.command.zset;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parsed options of {@code ZADD}, which stand between the key and the first score.
 *
 * @param first the index of the first score argument
 * @param given the options that the client sent
 */
public record ZaddOptions(int first, Set<ZaddFlag> given) {

    /** The option keywords of {@code ZADD}. */
    public enum ZaddFlag {
        /** Only adds new members, and never updates a score. */
        NX,
        /** Only updates existing members, and never adds a member. */
        XX,
        /** Updates a score only if the new score is greater. */
        GT,
        /** Updates a score only if the new score is less. */
        LT,
        /** The reply counts members with a changed score as well as new members. */
        CH,
        /** Adds the given number to the member's score, and replies with the sum. */
        INCR;

        private final String word = name().toLowerCase(Locale.ROOT);

        private static @Nullable ZaddFlag at(Command zadd, int argument) {
            for (ZaddFlag option : values()) {
                if (argument < zadd.count() && zadd.is(argument, option.word)) {
                    return option;
                }
            }
            return null;
        }
    }

    /** Parses the options and validates the scores. {@code ZINCRBY} is treated as {@code ZADD} with {@code INCR}. */
    public static ZaddOptions of(Command zadd) {
        Set<ZaddFlag> given = EnumSet.noneOf(ZaddFlag.class);
        if (zadd.name().equals("zincrby")) {
            given.add(ZaddFlag.INCR);
        }
        int at = 1;
        for (ZaddFlag option = ZaddFlag.at(zadd, at); option != null; option = ZaddFlag.at(zadd, at)) {
            given.add(option);
            at++;
        }
        ZaddOptions options = new ZaddOptions(at, given);
        options.check(zadd.count() - at);
        for (int i = at; i < zadd.count(); i += 2) {
            ScoreCodec.parse(zadd.bytes(i));
        }
        return options;
    }

    private void check(int rest) {
        if (rest == 0 || rest % 2 != 0) {
            throw CommandException.syntax();
        }
        if (has(ZaddFlag.NX) && has(ZaddFlag.XX)) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }
        if ((has(ZaddFlag.NX) && (has(ZaddFlag.GT) || has(ZaddFlag.LT))) || (has(ZaddFlag.GT) && has(ZaddFlag.LT))) {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (has(ZaddFlag.INCR) && rest > 2) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    public boolean has(ZaddFlag option) {
        return given.contains(option);
    }

    /**
     * Computes the new score of a member according to the options.
     *
     * @param old the current score; null if the member does not exist
     * @param number the score or increment in the command
     * @return null if the options leave the member unchanged
     */
    @Nullable
    Double score(@Nullable Double old, double number) {
        if (old == null ? has(ZaddFlag.XX) : has(ZaddFlag.NX)) {
            return null;
        }
        // Adding 0.0 turns negative zero into zero.
        double score = (old != null && has(ZaddFlag.INCR) ? old + number : number) + 0.0;
        if (Double.isNaN(score)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        boolean stays = old != null && ((has(ZaddFlag.GT) && score <= old) || (has(ZaddFlag.LT) && score >= old));
        return stays ? null : (Double) score;
    }
}
