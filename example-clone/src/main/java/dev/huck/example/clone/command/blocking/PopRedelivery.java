package dev.huck.example.clone.command.blocking;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the elements of blocking pops in the replicated state until their delivery is confirmed, so that they survive a crash of the
 * client's node. That node claims a pop that has waited before it replies, and only an unclaimed pop is pushed back. With
 * {@code redeliver-after}, there are no claims, and every pop is pushed back unless its delivery is confirmed in time.
 */
public final class PopRedelivery {
    private static final Logger LOG = LoggerFactory.getLogger(PopRedelivery.class);
    private static final String DELIVERED = "pop-delivered";
    private static final String UNDELIVERED = "pop-undelivered";
    private static final String CLAIMED = "pop-claimed";
    private static final long CLAIM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** In a snapshot, this bit of the database's number marks a claimed pop. */
    private static final int CLAIMED_BIT = 0x80;

    private final Database database;
    /** The unconfirmed pops, keyed by the timestamp of the pop command, which is unique. */
    private final TreeMap<Long, UnconfirmedPop> unconfirmed = new TreeMap<>();

    private CommandTable commands = CommandTable.builder().build();
    private int version;

    private record UnconfirmedPop(long nanos, int database, List<Command> pushBacks, boolean isClaimed) {}

    public PopRedelivery(Database database) {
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
                CLAIMED,
                arity(1),
                this::claim,
                spec -> spec.flags("internal")
                        .help("Claims what a client has popped, before the reply; not for clients.", "pop"));
        table.write(
                UNDELIVERED,
                arity(1),
                (context, command, reply) -> {
                    UnconfirmedPop pop = unconfirmed.remove(command.integer(0));
                    if (pop != null) {
                        pushBack(context, pop);
                    }
                    reply.ok();
                },
                spec -> spec.flags("internal").help("Puts back what a client did not get; not for clients.", "pop"));
    }

    private void claim(WriteContext context, Command command, Reply reply) {
        UnconfirmedPop pop = unconfirmed.computeIfPresent(
                command.integer(0), (nanos, known) -> new UnconfirmedPop(nanos, known.database, known.pushBacks, true));
        reply.integer(pop == null ? 0 : 1);
    }

    /** Sets the command table that contains the push-back commands. */
    public void setCommandTable(CommandTable all) {
        commands = all;
    }

    /** Registers a pop by the running command, together with the commands that would push its elements back. */
    void registerPop(WriteContext context, Supplier<List<Command>> pushBacks) {
        long nanos = context.nanos();
        boolean isKept = database.settings().redeliverAfter(context.version()) > 0
                || (context.version() >= CommandVersionGate.HUCK_2_VERSION
                        && context.hasWaited()
                        && context.beforeDelivery(Command.of(CLAIMED, nanos)));
        if (isKept && context.ifDelivered(Command.of(DELIVERED, nanos))) {
            unconfirmed.put(nanos, new UnconfirmedPop(nanos, database.selected(), pushBacks.get(), false));
            database.savepoint().onRollBack(() -> unconfirmed.remove(nanos), 0);
            context.ifUndelivered(() -> List.of(Command.of(UNDELIVERED, nanos)));
        } else {
            context.ifUndelivered(pushBacks);
        }
    }

    /** Sets the command version in use. */
    public void setVersion(int inUse) {
        version = inUse;
    }

    private long timeoutNanos() {
        long millis = database.settings().redeliverAfter(version);
        return millis == 0 && version >= CommandVersionGate.HUCK_2_VERSION
                ? CLAIM_TIMEOUT_NANOS
                : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Discards the unconfirmed pops of a flushed database, so that no element is pushed back into it. */
    public void onDatabaseFlushed(WriteContext context, int number) {
        Map<Long, UnconfirmedPop> before = new TreeMap<>(unconfirmed);
        database.savepoint().onRollBack(() -> unconfirmed.putAll(before), (long) Long.BYTES * before.size());
        if (context.version() < CommandVersionGate.HUCK_2_VERSION) {
            unconfirmed.values().removeIf(pop -> pop.database == number);
        } else { // The pops can still be claimed.
            unconfirmed.replaceAll((nanos, pop) ->
                    pop.database == number ? new UnconfirmedPop(nanos, number, List.of(), pop.isClaimed) : pop);
        }
    }

    /** Returns the number of unconfirmed pops. */
    public int size() {
        return unconfirmed.size();
    }

    /** Returns the replicated time, in nanoseconds, at which {@link #tick} next has a pop to push back. */
    public long nextTick() {
        return unconfirmed.isEmpty() ? Long.MAX_VALUE : unconfirmed.firstKey() + timeoutNanos();
    }

    /** Pushes back all unclaimed pops whose confirmation is overdue, newest first, which restores the order of a list. */
    public void tick(WriteContext context) throws IOException {
        version = context.version();
        if (timeoutNanos() == 0) {
            unconfirmed.clear(); // Redelivery has been turned off.
        }
        Deque<UnconfirmedPop> overdue = new ArrayDeque<>();
        while (nextTick() <= context.nanos()) {
            overdue.push(unconfirmed.pollFirstEntry().getValue());
        }
        for (UnconfirmedPop pop : overdue) {
            if (!pop.isClaimed) {
                pushBack(context, pop);
            }
        }
    }

    private void pushBack(WriteContext context, UnconfirmedPop pop) throws IOException {
        try {
            for (Command command : pop.pushBacks) {
                commands.run(context, command, new DiscardingReply());
            }
        } catch (CommandException e) {
            // Push-back commands run even when memory is full, so the error means that the key holds a value of another
            // type. The write that stored that value would have overwritten the popped elements too.
            LOG.warn(
                    "dropped an unconfirmed pop in database {}, as it can't be put back: {};"
                            + " use each key for one type only",
                    pop.database,
                    e.getMessage());
        }
    }

    /** An immutable copy of the unconfirmed pops, for a snapshot. */
    public static final class CapturedPops {
        private final List<UnconfirmedPop> pops;

        private CapturedPops(List<UnconfirmedPop> pops) {
            this.pops = pops;
        }

        public boolean isEmpty() {
            return pops.isEmpty();
        }

        public void addTo(StateChecksum checksum) {
            StateChecksum.Part part = checksum.part("unconfirmed pops");
            for (UnconfirmedPop pop : pops) {
                CRC32C arguments = new CRC32C();
                for (Command command : pop.pushBacks) {
                    for (int i = 0; i < command.count(); i++) {
                        arguments.update(command.buffer(i));
                    }
                }
                part.add(pop.nanos + " " + pop.database + " " + arguments.getValue()
                        + (pop.isClaimed ? " claimed" : ""));
            }
        }

        /** Writes a section of a snapshot. An empty section is omitted unless a later section follows. */
        public void write(DataOutput out, boolean hasLaterSection) throws IOException {
            if (isEmpty() && !hasLaterSection) {
                return;
            }
            out.writeInt(pops.size());
            for (UnconfirmedPop pop : pops) {
                out.writeLong(pop.nanos);
                out.writeByte(pop.database | (pop.isClaimed ? CLAIMED_BIT : 0));
                out.writeInt(pop.pushBacks.size());
                for (Command command : pop.pushBacks) {
                    ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
                    command.encode(bytes);
                    out.writeInt(bytes.capacity());
                    out.write(bytes.array());
                }
            }
        }
    }

    public CapturedPops capture() {
        return new CapturedPops(List.copyOf(unconfirmed.values()));
    }

    public void restore(DataInput in) throws IOException {
        int count;
        try {
            count = in.readInt();
        } catch (EOFException e) {
            return;
        }
        for (int i = 0; i < count; i++) {
            long nanos = in.readLong();
            int bits = in.readUnsignedByte();
            unconfirmed.put(
                    nanos, new UnconfirmedPop(nanos, bits & ~CLAIMED_BIT, readCommands(in), (bits & CLAIMED_BIT) != 0));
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
