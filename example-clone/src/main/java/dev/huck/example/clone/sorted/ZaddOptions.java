package dev.huck.example.clone.sorted;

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
public record ZaddOptions(int first, Set<Option> given) {

    /** The option keywords of {@code ZADD}. */
    public enum Option {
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

        private static @Nullable Option at(Command zadd, int argument) {
            for (Option option : values()) {
                if (argument < zadd.count() && zadd.is(argument, option.name().toLowerCase(Locale.ROOT))) {
                    return option;
                }
            }
            return null;
        }
    }

    /** Parses the options and validates the scores. {@code ZINCRBY} is treated as {@code ZADD} with {@code INCR}. */
    public static ZaddOptions of(Command zadd) {
        Set<Option> given = EnumSet.noneOf(Option.class);
        if (zadd.name().equals("zincrby")) {
            given.add(Option.INCR);
        }
        int at = 1;
        for (Option option = Option.at(zadd, at); option != null; option = Option.at(zadd, at)) {
            given.add(option);
            at++;
        }
        ZaddOptions options = new ZaddOptions(at, given);
        options.check(zadd.count() - at);
        for (int i = at; i < zadd.count(); i += 2) {
            Score.parse(zadd.bytes(i));
        }
        return options;
    }

    private void check(int rest) {
        if (rest == 0 || rest % 2 != 0) {
            throw CommandException.syntax();
        }
        if (has(Option.NX) && has(Option.XX)) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }
        if ((has(Option.NX) && (has(Option.GT) || has(Option.LT))) || (has(Option.GT) && has(Option.LT))) {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (has(Option.INCR) && rest > 2) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    public boolean has(Option option) {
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
        if (old == null ? has(Option.XX) : has(Option.NX)) {
            return null;
        }
        double score = (old != null && has(Option.INCR) ? old + number : number) + 0.0; // Adding 0.0 turns negative zero into zero.
        if (Double.isNaN(score)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        boolean stays = old != null && ((has(Option.GT) && score <= old) || (has(Option.LT) && score >= old));
        return stays ? null : (Double) score;
    }
}
