package dev.huck.example.clone.common;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that puts back what a pop has taken for a client that did not get it. Unlike a push, it is accepted when memory is
 * full, and restores the time to live of a key that was deleted with its last element.
 */
public final class PutBack {
    private static final int FIRST_WORD = 3;
    /** A reply that was too long for a node would be too long as one command. */
    private static final int BYTES_A_COMMAND = 256 << 10;
    /** So that many empty elements count too. */
    private static final int BYTES_A_WORD = 16;

    private final Database database;
    private final Redelivery redelivery;
    private final String name;
    private final Adder adder;

    /** The part that depends on the type. */
    @FunctionalInterface
    public interface Adder {
        /**
         * Stores elements.
         *
         * @param old what is at the key; null if there is nothing
         * @param words of some elements that {@link #prepare} got, the last that was taken first
         */
        void add(WriteContext context, byte[] key, @Nullable Value old, List<byte[]> words);
    }

    public PutBack(Database database, Redelivery redelivery, String name, Adder adder) {
        this.redelivery = redelivery;
        this.database = database;
        this.name = name;
        this.adder = adder;
    }

    public void declare(CommandTable.Builder table) {
        table.write(name, atLeast(FIRST_WORD + 1), this::run, spec -> spec.flags("internal")
                .help(
                        "Puts back what was popped for a client that has left; not for clients.",
                        "db",
                        "key",
                        "deadline",
                        "word ..."));
    }

    /**
     * Elements were taken.
     *
     * @param from what was at the key before
     * @param taken in that order
     * @param words gives the arguments that stand for an element
     */
    public <E> void prepare(
            WriteContext context, byte[] key, Value from, List<E> taken, Function<E, List<byte[]>> words) {
        int number = database.selected();
        redelivery.taken(context, () -> {
            List<Command> commands = new ArrayList<>();
            int left = taken.size();
            while (left > 0) {
                List<Object> part = new ArrayList<>(List.of(number, key, from.deadline()));
                for (long bytes = 0; left > 0 && bytes < BYTES_A_COMMAND; ) {
                    for (byte[] word : words.apply(taken.get(--left))) {
                        part.add(word);
                        bytes += BYTES_A_WORD + word.length;
                    }
                }
                commands.add(Command.of(name, part.toArray()));
            }
            return commands;
        });
    }

    private void run(WriteContext context, Command command, Reply reply) {
        long deadline = command.integer(2);
        List<byte[]> words = new ArrayList<>();
        for (int i = FIRST_WORD; i < command.count(); i++) {
            words.add(command.bytes(i));
        }
        int selected = database.selected();
        database.select(Arguments.database(command, 0));
        try {
            add(context, command.bytes(1), deadline, words);
        } finally {
            database.select(selected);
        }
        reply.ok();
    }

    private void add(WriteContext context, byte[] key, long deadline, List<byte[]> words) {
        Value old = database.find(context, key);
        if (old != null || deadline == Deadlines.NONE) {
            adder.add(context, key, old, words);
        } else if (!Deadlines.hasCome(context, deadline)) {
            adder.add(context, key, null, words);
            Value added = Objects.requireNonNull(database.find(context, key));
            database.set(context, key, added.withDeadline(deadline));
        }
    }
}
