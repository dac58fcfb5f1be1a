package dev.huck.example.clone.command.zset;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.raft.api.Command;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps a follower's scores equal after {@code ZUNIONSTORE} and {@code ZINTERSTORE}. Redis combines the inputs from the smallest to the
 * largest, but leaves the order of equally large ones to {@code qsort}, and the rounding of a sum depends on that order.
 */
final class ZsetAlgebraEffects {
    private static final int FIRST_INPUT = 2;

    private ZsetAlgebraEffects() {}

    /** Describes the command only if a follower could not repeat it. */
    static void describe(ReplicationEffects effects, Command store, ZsetAlgebraOptions options, List<Long> sizes) {
        List<Integer> order = IntStream.range(0, sizes.size())
                .boxed()
                .sorted(Comparator.comparingLong(sizes::get))
                .toList();
        // The first two inputs may change places, because addition is commutative.
        boolean hasLateTie = IntStream.range(2, sizes.size())
                .anyMatch(at ->
                        sizes.get(order.get(at)) > 0 && sizes.get(order.get(at)).equals(sizes.get(order.get(at - 1))));
        boolean hasHexadecimalWeight = IntStream.range(FIRST_INPUT + sizes.size(), store.count())
                .anyMatch(at -> LongDouble.isHexadecimal(store.buffer(at)));
        if (options.hasUndefinedProduct() || hasHexadecimalWeight || options.counts()) {
            effects.sendResult();
        } else if (hasLateTie && options.hasRoundedSums()) {
            describeInPairs(effects, store, options, order);
        }
    }

    /** Adds one input after another to the destination. */
    private static void describeInPairs(
            ReplicationEffects effects, Command store, ZsetAlgebraOptions options, List<Integer> order) {
        if (order.stream().skip(2).anyMatch(i -> store.buffer(FIRST_INPUT + i).equals(store.buffer(0)))) {
            effects.sendResult();
            return;
        }
        byte[] target = store.bytes(0);
        byte[] sum = store.bytes(FIRST_INPUT + order.get(0));
        Object weight = options.weightArgument(store, order.get(0));
        for (int input : order.subList(1, order.size())) {
            byte[] next = store.bytes(FIRST_INPUT + input);
            effects.describe(
                    store.name(), target, 2, sum, next, "WEIGHTS", weight, options.weightArgument(store, input));
            sum = target;
            weight = 1;
        }
    }
}
