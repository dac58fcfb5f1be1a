package dev.huck.example.clone.command.support;

import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.LimitException;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Picks random elements of a collection, each with the same probability. */
public final class RandomSampler {
    /** A larger sample with repetitions would exhaust the memory of a node, however small the collection is. */
    private static final long MAX_COUNT_WITH_REPETITIONS = 10_000_000;

    private RandomSampler() {}

    /**
     * Validates the arguments after the key: the count, and the option that also requests the values.
     *
     * @param word the keyword that requests the values, such as {@code WITHVALUES}
     */
    public static void check(Command command, String word) {
        if (command.count() > 1) {
            long count = count(command);
            if (command.count() > 3 || (command.count() == 3 && !command.is(2, word))) {
                throw CommandException.syntax();
            }
            if (command.count() == 3 && Math.abs(count) > Long.MAX_VALUE / 2) {
                throw new CommandException("ERR value is out of range");
            }
        }
    }

    /** Parses the number of elements that the client requests. A negative number allows repetitions. */
    public static long count(Command command) {
        long count = command.integer(1);
        if (count == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE);
        }
        return count;
    }

    /**
     * Replies with one random field, or with as many as the count argument requests.
     *
     * @param value writes the value of a field, if the client requested values
     */
    public static void write(
            ReadContext context,
            Command command,
            Reply reply,
            CommandHeapGuard memoryGuard,
            CollectionFieldMap fields,
            Consumer<byte[]> value) {
        write(context, command, reply, memoryGuard, fields.size(), fields::nth, value);
    }

    /**
     * Replies with random fields of any collection.
     *
     * @param nth returns the field at a zero-based position
     */
    public static void write(
            ReadContext context,
            Command command,
            Reply reply,
            CommandHeapGuard memoryGuard,
            long size,
            LongFunction<byte[]> nth,
            Consumer<byte[]> value) {
        RandomGenerator random = Database.random(context);
        if (command.count() == 1) {
            ReplyHelpers.bulkOrNil(reply, size == 0 ? null : nth.apply(random.nextLong(size)));
            return;
        }
        long count = size == 0 ? 0 : count(command);
        LongStream positions = of(random, size, count, memoryGuard.newCounter());
        int picked = (int) (count < 0 ? -count : Math.min(count, size));
        boolean withValues = command.count() > 2;
        if (withValues) {
            reply.pairs(picked);
        } else {
            reply.array(picked);
        }
        positions.forEach(position -> {
            byte[] field = nth.apply(position);
            if (withValues) {
                reply.pair();
            }
            reply.bulk(field);
            if (withValues) {
                value.accept(field);
            }
        });
    }

    /** Returns random positions in a non-empty collection. The positions are sorted unless repetitions are allowed. */
    public static LongStream of(
            RandomGenerator random, long size, long count, CommandHeapGuard.AllocationCounter allocations) {
        if (count < -MAX_COUNT_WITH_REPETITIONS) {
            throw new LimitException(
                    "ERR value is out of range: at most " + MAX_COUNT_WITH_REPETITIONS + " with repetitions");
        }
        if (count < 0) {
            return random.longs(-count, 0, size);
        }
        TreeSet<Long> picked = new TreeSet<>();
        for (long last = size - Math.min(count, size); last < size; last++) {
            allocations.add(0);
            long any = random.nextLong(last + 1);
            if (!picked.add(any)) {
                picked.add(last); // No earlier iteration could have picked this position.
            }
        }
        return picked.stream().mapToLong(Long::longValue);
    }
}
