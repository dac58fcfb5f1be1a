package dev.huck.example.clone.command.blocking;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An internal command that pushes back elements which were popped for a client that never received them. Unlike a
 * normal push, it is accepted when memory is full, and it restores the TTL of a key that was deleted with its last
 * element.
 */
public final class RequeueUndeliveredPopCommand {
    private static final int FIRST_ELEMENT_ARGUMENT = 3;
    /**
     * Elements are split over several commands, because a reply that was too long to send would also be too long as one
     * command.
     */
    private static final int MAX_COMMAND_BYTES = 256 << 10;
    /** Added to the length of each argument, so that many empty elements also count toward the limit. */
    private static final int ARGUMENT_OVERHEAD_BYTES = 16;

    private final Database database;
    private final PopRedelivery redelivery;
    private final String name;
    private final List<String> push;
    private final ElementRestorer restorer;

    /** The part of a push-back that depends on the data type. */
    @FunctionalInterface
    public interface ElementRestorer {
        /**
         * Stores the elements at the key again.
         *
         * @param old the current value of the key; null if the key does not exist
         * @param words the arguments for some of the elements passed to {@link #prepare}, in reverse order of popping
         */
        void add(WriteContext context, byte[] key, @Nullable StoredValue old, List<byte[]> words);
    }

    /** @param push the name and the options of the command of Redis that does what the restorer does */
    public RequeueUndeliveredPopCommand(
            Database database, PopRedelivery redelivery, String name, List<String> push, ElementRestorer restorer) {
        this.push = push;
        this.redelivery = redelivery;
        this.database = database;
        this.name = name;
        this.restorer = restorer;
    }

    public void declare(CommandTable.Builder table) {
        table.write(
                name,
                atLeast(FIRST_ELEMENT_ARGUMENT + 1),
                this::run,
                spec -> spec.flags("internal", "frees_memory")
                        .help(
                                "Puts back what was popped for a client that has left; not for clients.",
                                "db",
                                "key",
                                "deadline",
                                "word ..."));
    }

    /**
     * Registers popped elements, so that they are pushed back if the reply is not delivered.
     *
     * @param from the value of the key before the pop
     * @param taken the popped elements, in the order of popping
     * @param words converts an element to command arguments
     */
    public <E> void prepare(
            WriteContext context, byte[] key, StoredValue from, List<E> taken, Function<E, List<byte[]>> words) {
        int number = database.selected();
        redelivery.registerPop(context, () -> {
            List<Command> commands = new ArrayList<>();
            int left = taken.size();
            while (left > 0) {
                List<Object> part = new ArrayList<>(List.of(number, key, from.deadline()));
                for (long bytes = 0; left > 0 && bytes < MAX_COMMAND_BYTES; ) {
                    for (byte[] word : words.apply(taken.get(--left))) {
                        part.add(word);
                        bytes += ARGUMENT_OVERHEAD_BYTES + word.length;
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
        for (int i = FIRST_ELEMENT_ARGUMENT; i < command.count(); i++) {
            words.add(command.bytes(i));
        }
        int selected = database.selected();
        database.select(NumericArguments.database(command, 0));
        try {
            add(context, command.bytes(1), deadline, words);
        } finally {
            database.select(selected);
        }
        reply.ok();
    }

    private void add(WriteContext context, byte[] key, long deadline, List<byte[]> words) {
        StoredValue old = database.find(context, key);
        if (old != null || deadline == ExpiryIndex.NONE) {
            restorer.add(context, key, old, words);
            describe(key, words);
        } else if (!ExpiryIndex.expiresImmediately(context, deadline)) {
            restorer.add(context, key, null, words);
            StoredValue added = Objects.requireNonNull(database.find(context, key));
            database.set(context, key, added.withDeadline(deadline));
            describe(key, words);
            database.effects().describe("PEXPIREAT", key, deadline);
        }
    }

    private void describe(byte[] key, List<byte[]> words) {
        if (database.effects().isRecording()) {
            database.effects()
                    .describe(
                            push.get(0),
                            Stream.of(List.of(key), push.subList(1, push.size()), words)
                                    .flatMap(List::stream)
                                    .toArray());
        }
    }
}
