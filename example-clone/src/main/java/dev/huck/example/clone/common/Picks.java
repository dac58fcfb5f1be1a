package dev.huck.example.clone.common;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Fields;
import dev.huck.example.clone.data.Room;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Which elements of a collection are picked at random: each with the same probability. */
public final class Picks {
    /** More with repetitions would fill the memory of a node, whatever the collection is. */
    private static final long MOST = 10_000_000;

    private Picks() {}

    /**
     * Checks the arguments after the key: how many elements, and whether their values are wanted too.
     *
     * @param word what asks for the values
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

    /** How many a client wants. A negative number allows repetitions. */
    public static long count(Command command) {
        long count = command.integer(1);
        if (count == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE);
        }
        return count;
    }

    /**
     * Replies a random field, or as many as the command says.
     *
     * @param value writes the value of a field, if it is wanted
     */
    public static void write(
            ReadContext context, Command command, Reply reply, Room room, Fields fields, Consumer<byte[]> value) {
        RandomGenerator random = Database.random(context);
        long size = fields.size();
        if (command.count() == 1) {
            Replies.bulkOrNil(reply, size == 0 ? null : fields.nth(random.nextLong(size)));
            return;
        }
        long count = size == 0 ? 0 : count(command);
        LongStream places = of(random, size, count, room.tally());
        int picked = (int) (count < 0 ? -count : Math.min(count, size));
        boolean withValues = command.count() > 2;
        if (withValues) {
            reply.pairs(picked);
        } else {
            reply.array(picked);
        }
        places.forEach(place -> {
            byte[] field = fields.nth(place);
            if (withValues) {
                reply.pair();
            }
            reply.bulk(field);
            if (withValues) {
                value.accept(field);
            }
        });
    }

    /** Positions in a collection that is not empty. Without repetitions they are in order. */
    public static LongStream of(RandomGenerator random, long size, long count, Room.Tally tally) {
        if (count < -MOST) {
            throw new CommandException("ERR value is out of range: at most " + MOST + " with repetitions");
        }
        if (count < 0) {
            return random.longs(-count, 0, size);
        }
        TreeSet<Long> picked = new TreeSet<>();
        for (long last = size - Math.min(count, size); last < size; last++) {
            tally.add(0);
            long any = random.nextLong(last + 1);
            if (!picked.add(any)) {
                picked.add(last); // Nobody could pick it before.
            }
        }
        return picked.stream().mapToLong(Long::longValue);
    }
}
