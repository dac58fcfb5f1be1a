package dev.huck.example.clone.memory;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.strings.BitFields;
import dev.huck.example.clone.strings.Bits;
import dev.huck.example.clone.strings.Substrings;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.MissingArgumentException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Refuses short commands that would take much of the heap at once. The engine only looks at how full the heap is already, and an entry
 * that does not fit would end every node, again at each restart. Heaps may differ, so the limit is that of the client's node.
 */
public final class Room {
    /** Instead of the size of a heap. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final String WITHIN = "copy-within";
    /** Less is left to the engine, which keeps some of the heap free. */
    private static final long MUCH = 1 << 20;
    /** A string with a deadline is copied when it is read, changed and stored. */
    private static final int COPIES = 3;

    private final Database database;
    private final boolean isLimited;
    /** Of the data together with what a command needs. */
    private final long most;

    private CommandTable commands = CommandTable.EMPTY;
    /** Of the data, for threads that route commands. */
    private volatile long weight;

    /**
     * Creates the object.
     *
     * @param heap in bytes
     */
    public Room(Database database, long heap) {
        this.database = database;
        this.isLimited = heap != UNLIMITED;
        this.most = heap / 2;
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(WITHIN, atLeast(3), this::copy, spec -> spec.flags("may_grow", "internal")
                .check(Room::checkCarried)
                .help("What COPY and MOVE become if memory is short; not for clients.", "bytes", "word ..."));
    }

    /** Sets the commands that copy. */
    public void consistOf(CommandTable table) {
        commands = table;
    }

    /** The data may have changed. On the machine's thread. */
    public void weigh() {
        if (isLimited) {
            weight = database.weight();
        }
    }

    /**
     * Checks a command that is routed.
     *
     * @throws CommandException if it has an offset that makes a string too long for the heap
     */
    public void check(Caller caller, Command command) {
        long length = caller == Caller.NONE ? 0 : length(command);
        admit(COPIES * length, weight, most);
    }

    private static long length(Command command) {
        try {
            return switch (command.name()) {
                case "setrange" -> Substrings.end(command);
                case "setbit" -> Bits.end(command);
                case "bitfield" -> BitFields.end(command);
                default -> 0;
            };
        } catch (CommandException | MissingArgumentException e) {
            return 0; // The command itself says what is wrong.
        }
    }

    private static void admit(long needed, long weight, long most) {
        if (needed >= MUCH && needed > most - weight) {
            throw new CommandException("OOM this command needs " + (needed >> 20) + " MB and the data takes "
                    + (weight >> 20) + " MB, but the limit for both is half of the heap, " + (most >> 20)
                    + " MB: delete something, or start all nodes with a larger heap (-Xmx)");
        }
    }

    /** Replaces a command that is routed, if it needs {@link #withLimit}. Returns whether it has. */
    public boolean replace(Applier applier, Command command) {
        Command limited = applier.caller() == Caller.NONE ? null : withLimit(command);
        if (limited != null) {
            applier.replace(limited);
        }
        return limited != null;
    }

    /**
     * The size of a value is only known when its copy is applied. So if there is no room for a copy of all data, the entry says what the
     * limit is, and all nodes decide alike.
     *
     * @return null if the command can stay as it is
     */
    public @Nullable Command withLimit(Command command) {
        if (!copies(command) || weight <= most / 2) {
            return null;
        }
        Object[] words = new Object[command.count() + 2];
        words[0] = most;
        words[1] = command.name();
        for (int i = 0; i < command.count(); i++) {
            words[i + 2] = command.bytes(i);
        }
        return Command.of(WITHIN, words);
    }

    private static boolean copies(Command command) {
        return (command.name().equals("copy") || command.name().equals("move")) && command.count() >= 2;
    }

    private static void checkCarried(Command whole) {
        whole.integer(0);
        if (!copies(whole.carried(1))) {
            throw CommandException.syntax();
        }
    }

    private void copy(WriteContext context, Command whole, Reply reply) throws IOException {
        Command carried = whole.carried(1);
        Value value = database.peek(context, carried.bytes(0));
        admit(value == null ? 0 : Memory.bytes(database, value), database.weight(), whole.integer(0));
        commands.run(context, carried, reply);
    }
}
