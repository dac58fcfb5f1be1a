package dev.huck.system.engine;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A state machine that uses every feature that could make nodes diverge: time, random numbers, scheduled ticks,
 * blocking commands, and commands prepared on one node. It stores named values, called parcels, until they are taken or
 * expire.
 */
final class Everything implements Machine {
    /** The content of a parcel and its expiry time. */
    private record Parcel(String content, long end) {}

    private final Map<String, Parcel> parcels = new TreeMap<>();
    private int thrown;
    private long history;
    private final Consumer<String> did;
    /** Not replicated: only the node that prepares a command increments this counter. */
    private final AtomicLong inventions = new AtomicLong();

    private final CommandTable commands = CommandTable.builder()
            .write("leave", arity(3), this::leave)
            .blocking("take", arity(2), this::take, UnaryOperator.identity())
            .prepared(
                    "invent",
                    arity(2),
                    // The prepared command differs on every call and on every node.
                    (caller, command) -> Command.of(
                            "leave", command.bytes(0), "invention " + inventions.incrementAndGet(), command.bytes(1)),
                    UnaryOperator.identity())
            .read("state", arity(0), this::state)
            .build();

    /**
     * Creates a state machine without parcels.
     *
     * @param did is notified of each action of the state machine, so that tests can assert that every path was reached
     */
    Everything(Consumer<String> did) {
        this.did = did;
    }

    private void leave(WriteContext context, Command command, Reply reply) {
        long end = context.nanos() + Duration.ofMillis(command.integer(2)).toNanos();
        parcels.put(command.string(0), new Parcel(command.string(1), end));
        remember(context);
        context.signal(command.bytes(0));
        reply.ok();
    }

    private void take(WriteContext context, Command command, Reply reply) {
        Parcel parcel = parcels.remove(command.string(0));
        if (parcel != null) {
            remember(context);
            did.accept(parcel.content.startsWith("invention") ? "take an invention" : "take");
            reply.text(parcel.content);
        } else if (!context.await(Duration.ofMillis(command.integer(1)), command.bytes(0))) {
            remember(context);
            did.accept("give up waiting");
            reply.nil();
        }
    }

    /**
     * Mixes the time, a random number and the log position into a hash, so that any divergence persists in the state.
     */
    private void remember(WriteContext context) {
        history = history * 31 + context.nanos();
        history = history * 31 + context.random().nextLong();
        history = history * 31 + context.index() + context.ordinal();
    }

    @Override
    public long nextTick() {
        return parcels.values().stream().mapToLong(Parcel::end).min().orElse(Long.MAX_VALUE);
    }

    @Override
    public void tick(WriteContext context) {
        for (Iterator<Parcel> each = parcels.values().iterator(); each.hasNext(); ) {
            if (context.isPast(each.next().end())) {
                each.remove();
                thrown++;
                did.accept("tick");
                remember(context);
            }
        }
    }

    private void state(ReadContext context, Command command, Reply reply) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            snapshot().writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        reply.bulk(bytes.toByteArray());
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Parcel> captured = new TreeMap<>(parcels);
        int gone = thrown;
        long before = history;
        return out -> {
            out.writeInt(gone);
            out.writeLong(before);
            out.writeInt(captured.size());
            for (Map.Entry<String, Parcel> each : captured.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeUTF(each.getValue().content());
                out.writeLong(each.getValue().end());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        thrown = in.readInt();
        history = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            parcels.put(in.readUTF(), new Parcel(in.readUTF(), in.readLong()));
        }
        did.accept("restore");
    }
}
