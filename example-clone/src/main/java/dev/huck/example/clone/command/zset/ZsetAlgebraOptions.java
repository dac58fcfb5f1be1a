package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;

/** The options that follow the keys in {@code ZUNION}, {@code ZINTER}, {@code ZDIFF} and their variants. */
final class ZsetAlgebraOptions {
    private final double[] weights;
    private DoubleBinaryOperator aggregate = ZsetAlgebraOptions::sum;
    private boolean withScores;
    private long limit;
    /** The index of the first weight; 0 if there are none. */
    private int weightsIndex;

    private boolean sums = true;
    private boolean counts;
    private boolean hasInexactProduct;
    private boolean hasUndefinedProduct;

    private ZsetAlgebraOptions(int keys) {
        weights = new double[keys];
        Arrays.fill(weights, 1);
    }

    /**
     * Returns the positions of the input keys among the arguments.
     *
     * @param at the index of the {@code numkeys} argument
     */
    static NumKeysArgument keys(Command command, int at) {
        long count = command.integer(at);
        if (count < 1) {
            throw new CommandException("ERR at least 1 input key is needed for '" + command.name() + "' command");
        }
        if (count > command.count() - at - 1) {
            throw CommandException.syntax();
        }
        return new NumKeysArgument(at + 1, (int) (at + 1 + count));
    }

    static ZsetAlgebraOptions of(Command command, NumKeysArgument keys) {
        ZsetAlgebraOptions options = new ZsetAlgebraOptions(keys.end() - keys.first());
        if (command.name().equals("zintercard")) {
            options.limit = keys.limit(command);
            return options;
        }
        int at = keys.end();
        while (at < command.count()) {
            at += options.parseOption(command, at);
        }
        return options;
    }

    /** Parses one option, and returns the number of arguments that the option consumed. */
    private int parseOption(Command command, int at) {
        int rest = command.count() - at;
        boolean hasWeights = !command.name().startsWith("zdiff");
        if (hasWeights && rest > weights.length && command.is(at, "weights")) {
            for (int i = 0; i < weights.length; i++) {
                weights[i] = ScoreCodec.parse(command.bytes(at + 1 + i), "ERR weight value is not a float");
            }
            weightsIndex = at + 1;
            return 1 + weights.length;
        }
        if (hasWeights && rest >= 2 && command.is(at, "aggregate")) {
            aggregate = aggregate(command, at + 1);
            counts = command.is(at + 1, "count");
            sums = counts || command.is(at + 1, "sum");
            return 2;
        }
        if (!command.name().endsWith("store") && command.is(at, "withscores")) {
            withScores = true;
            return 1;
        }
        throw CommandException.syntax();
    }

    private static DoubleBinaryOperator aggregate(Command command, int at) {
        if (command.is(at, "sum") || command.is(at, "count")) {
            return ZsetAlgebraOptions::sum;
        }
        if (command.is(at, "min")) {
            return (one, other) -> other < one ? other + 0.0 : one; // Unlike Math.min, this comparison ignores NaN.
        }
        if (command.is(at, "max")) {
            return (one, other) -> other > one ? other + 0.0 : one;
        }
        throw CommandException.syntax();
    }

    private static double sum(double one, double other) {
        return nanToZero(one + other);
    }

    /** Replaces NaN, the result of infinity minus infinity or infinity times zero, with zero. */
    static double nanToZero(double result) {
        return Double.isNaN(result) ? 0 : result + 0.0;
    }

    double weight(int key) {
        return weights[key];
    }

    /** Returns a weight as the client has written it. */
    Object weightArgument(Command command, int key) {
        return weightsIndex == 0 ? "1" : command.bytes(weightsIndex + key);
    }

    /** Multiplies a score by its weight, and notes whether the order of the inputs may matter. */
    double product(double weight, double score) {
        double product = counts ? weight : weight * score;
        hasUndefinedProduct |= Double.isNaN(product);
        hasInexactProduct |= product != Math.rint(product) || Math.abs(product) * weights.length >= 0x1p53;
        return product;
    }

    /** Whether each score counts as 1. */
    boolean counts() {
        return counts;
    }

    /** Whether infinity was multiplied by zero, which an intersection treats differently in its first input. */
    boolean hasUndefinedProduct() {
        return hasUndefinedProduct;
    }

    /** Whether scores were added that are not small integers, whose sums would be exact in any order. */
    boolean hasRoundedSums() {
        return sums && hasInexactProduct;
    }

    /** Combines two scores of the same member with the {@code AGGREGATE} function. */
    double aggregate(double one, double other) {
        return aggregate.applyAsDouble(one, other);
    }

    boolean withScores() {
        return withScores;
    }

    /** Returns the number of members at which {@code ZINTERCARD} may stop; 0 for no limit. */
    long limit() {
        return limit;
    }
}
