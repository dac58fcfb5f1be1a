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
final class DeterminismTestMachine implements Machine {
    /** The content of a parcel and its expiry time. */
    private record ExpiringValue(String content, long expiresAt) {}

    private final Map<String, ExpiringValue> parcels = new TreeMap<>();
    private int expiredCount;
    private long executionHash;
    private final Consumer<String> eventListener;
    /** Not replicated: only the node that prepares a command increments this counter. */
    private final AtomicLong preparedCount = new AtomicLong();

    private final CommandTable commands = CommandTable.builder()
            .write("leave", arity(3), this::leave)
            .blocking("take", arity(2), this::take, UnaryOperator.identity())
            .prepared(
                    "invent",
                    arity(2),
                    // The prepared command differs on every call and on every node.
                    (caller, command) -> Command.of(
                            "leave",
                            command.bytes(0),
                            "invention " + preparedCount.incrementAndGet(),
                            command.bytes(1)),
                    UnaryOperator.identity())
            .read("state", arity(0), this::state)
            .build();

    /**
     * Creates a state machine without parcels.
     *
     * @param eventListener is notified of each action of the state machine, so that tests can assert that every path was reached
     */
    DeterminismTestMachine(Consumer<String> eventListener) {
        this.eventListener = eventListener;
    }

    private void leave(WriteContext context, Command command, Reply reply) {
        long expiresAt = context.nanos() + Duration.ofMillis(command.integer(2)).toNanos();
        parcels.put(command.string(0), new ExpiringValue(command.string(1), expiresAt));
        updateHash(context);
        context.signal(command.bytes(0));
        reply.ok();
    }

    private void take(WriteContext context, Command command, Reply reply) {
        ExpiringValue parcel = parcels.remove(command.string(0));
        if (parcel != null) {
            updateHash(context);
            eventListener.accept(parcel.content.startsWith("invention") ? "take an invention" : "take");
            reply.text(parcel.content);
        } else if (!context.await(Duration.ofMillis(command.integer(1)), command.bytes(0))) {
            updateHash(context);
            eventListener.accept("give up waiting");
            reply.nil();
        }
    }

    /**
     * Mixes the time, a random number and the log position into a hash, so that any divergence persists in the state.
     */
    private void updateHash(WriteContext context) {
        executionHash = executionHash * 31 + context.nanos();
        executionHash = executionHash * 31 + context.random().nextLong();
        executionHash = executionHash * 31 + context.index() + context.ordinal();
    }

    @Override
    public long nextTick() {
        return parcels.values().stream()
                .mapToLong(ExpiringValue::expiresAt)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public void tick(WriteContext context) {
        for (Iterator<ExpiringValue> each = parcels.values().iterator(); each.hasNext(); ) {
            if (context.isPast(each.next().expiresAt())) {
                each.remove();
                expiredCount++;
                eventListener.accept("tick");
                updateHash(context);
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
        Map<String, ExpiringValue> captured = new TreeMap<>(parcels);
        int gone = expiredCount;
        long before = executionHash;
        return out -> {
            out.writeInt(gone);
            out.writeLong(before);
            out.writeInt(captured.size());
            for (Map.Entry<String, ExpiringValue> each : captured.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeUTF(each.getValue().content());
                out.writeLong(each.getValue().expiresAt());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        expiredCount = in.readInt();
        executionHash = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            parcels.put(in.readUTF(), new ExpiringValue(in.readUTF(), in.readLong()));
        }
        eventListener.accept("restore");
    }
}
