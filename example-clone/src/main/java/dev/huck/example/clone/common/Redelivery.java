package dev.huck.example.clone.common;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.data.Database;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts back what was popped for a client whose node does not confirm that it has passed on the reply, if {@code redeliver-after} asks
 * for that. Until then the elements are a part of the data, so they outlive that node.
 */
public final class Redelivery {
    private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);
    private static final String DELIVERED = "pop-delivered";
    private static final String UNDELIVERED = "pop-undelivered";

    private final Database database;
    /** By the time of the pop, which no other command has. */
    private final TreeMap<Long, Pop> unconfirmed = new TreeMap<>();

    private CommandTable commands = CommandTable.builder().build();

    private record Pop(long nanos, int database, List<Command> putBacks) {}

    public Redelivery(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.write(
                DELIVERED,
                arity(1),
                (context, command, reply) -> {
                    unconfirmed.remove(command.integer(0));
                    reply.ok();
                },
                spec -> spec.flags("internal")
                        .help("Confirms that a client got what it popped; not for clients.", "pop"));
        table.write(
                UNDELIVERED,
                arity(1),
                (context, command, reply) -> {
                    Pop pop = unconfirmed.remove(command.integer(0));
                    if (pop != null) {
                        putBack(context, pop);
                    }
                    reply.ok();
                },
                spec -> spec.flags("internal").help("Puts back what a client did not get; not for clients.", "pop"));
    }

    /** Sets the table that has the commands which put back. */
    public void consistOf(CommandTable all) {
        commands = all;
    }

    /** The command that runs has taken what these commands put back. */
    void taken(WriteContext context, Supplier<List<Command>> putBacks) {
        long nanos = context.nanos();
        if (patience() > 0 && context.ifDelivered(Command.of(DELIVERED, nanos))) {
            unconfirmed.put(nanos, new Pop(nanos, database.selected(), putBacks.get()));
            context.ifUndelivered(() -> List.of(Command.of(UNDELIVERED, nanos)));
        } else {
            context.ifUndelivered(putBacks);
        }
    }

    private long patience() {
        return TimeUnit.MILLISECONDS.toNanos(database.settings().redeliverAfter());
    }

    /** A database has been emptied, so nothing may come back into it. */
    public void flushed(int number) {
        unconfirmed.values().removeIf(pop -> pop.database == number);
    }

    /** How many pops are not confirmed yet. */
    public int size() {
        return unconfirmed.size();
    }

    /** When {@link #tick} has something to do, in nanoseconds. */
    public long nextTick() {
        return unconfirmed.isEmpty() ? Long.MAX_VALUE : unconfirmed.firstKey() + patience();
    }

    /** Puts back what is overdue: the newest first, which restores the order of a list. */
    public void tick(WriteContext context) throws IOException {
        if (patience() == 0) {
            unconfirmed.clear(); // The setting has been turned off.
        }
        Deque<Pop> overdue = new ArrayDeque<>();
        while (nextTick() <= context.nanos()) {
            overdue.push(unconfirmed.pollFirstEntry().getValue());
        }
        for (Pop pop : overdue) {
            putBack(context, pop);
        }
    }

    private void putBack(WriteContext context, Pop pop) throws IOException {
        try {
            for (Command command : pop.putBacks) {
                commands.run(context, command, new Unheard());
            }
        } catch (CommandException e) {
            // These commands run even when memory is full. So the key has a value of another type now,
            // which would have replaced these elements too.
            LOG.warn(
                    "dropped an unconfirmed pop in database {}, as it can't be put back: {};"
                            + " use each key for one type only",
                    pop.database,
                    e.getMessage());
        }
    }

    /** The pops that are not confirmed, at one moment. */
    public static final class Image {
        private final List<Pop> pops;

        private Image(List<Pop> pops) {
            this.pops = pops;
        }

        public boolean isEmpty() {
            return pops.isEmpty();
        }

        /** The end of a snapshot, and only there if there are any. */
        public void write(DataOutput out) throws IOException {
            if (isEmpty()) {
                return;
            }
            out.writeInt(pops.size());
            for (Pop pop : pops) {
                out.writeLong(pop.nanos);
                out.writeByte(pop.database);
                out.writeInt(pop.putBacks.size());
                for (Command command : pop.putBacks) {
                    ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
                    command.encode(bytes);
                    out.writeInt(bytes.capacity());
                    out.write(bytes.array());
                }
            }
        }
    }

    public Image capture() {
        return new Image(List.copyOf(unconfirmed.values()));
    }

    public void restore(DataInput in) throws IOException {
        int count;
        try {
            count = in.readInt();
        } catch (EOFException e) {
            return;
        }
        for (int i = 0; i < count; i++) {
            Pop pop = new Pop(in.readLong(), in.readUnsignedByte(), readCommands(in));
            unconfirmed.put(pop.nanos, pop);
        }
    }

    private static List<Command> readCommands(DataInput in) throws IOException {
        Command[] all = new Command[in.readInt()];
        for (int i = 0; i < all.length; i++) {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            all[i] = Command.decode(ByteBuffer.wrap(bytes));
        }
        return List.of(all);
    }
}
