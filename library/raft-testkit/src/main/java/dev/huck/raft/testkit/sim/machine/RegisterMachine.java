package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.ShortReads;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.check.SimClientOperation.OperationType;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.world.SimRandom;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A state machine of a few integer registers and a hash of all applied commands. A reply contains its log position and
 * the value, 8 bytes each. The commands use both styles of the API: handlers that write the reply, and a mutation with
 * a responder.
 *
 * <p>The simulator may corrupt this state machine's memory. The correct values are kept as well, so that the checks can
 * tell injected corruption from bugs of the node: a reply that is wrong only because of the corruption has a negative
 * position.
 */
public final class RegisterMachine implements Machine, ShortReads {
    /** Number of keys. */
    public static final int KEYS = 6;

    /** The bits of a reply's position from this one on tell which group has replied. */
    public static final int TAG_SHIFT = 48;

    private static final int SNAPSHOT_PADDING_LONGS = 40;
    private static final byte[] NOTHING = {};

    /** The marker in a snapshot of a corrupted state. */
    public static final long CORRUPTED_MARKER = 0xBAD_B17_5EED_0F_BAD5L;

    /** Thrown by commands that always fail. It has no stack trace, because it is thrown often. */
    @SuppressWarnings("serial")
    private static final class DeliberateFailure extends RuntimeException {
        DeliberateFailure(long id) {
            super("command " + id + " always fails", null, false, false);
        }
    }

    private final StateMachineSafetyCheck history;
    private final StateMachineFaultInjector trouble;
    private final long[] values = new long[KEYS];
    /** The values as they would be without corruption. */
    private final long[] correctValues = new long[KEYS];
    /** 0 unless it is corrupted. */
    private long unused;
    /** Whether the result of a command was wrong. */
    private boolean hasReturnedWrongResult;

    private final int newest;
    private final long tag;
    private final CommandTable table;
    private int applied;
    private long position;
    private long hash;

    /**
     * @param history is notified of every command that this instance applies and of every restore
     * @param trouble is called in the middle of every write
     * @param newest the newest state machine version that this instance supports
     */
    public RegisterMachine(StateMachineSafetyCheck history, StateMachineFaultInjector trouble, int newest) {
        this(history, trouble, newest, 0);
    }

    /** @param tag identifies the state machine's group in its replies; 0 for the default group */
    public RegisterMachine(StateMachineSafetyCheck history, StateMachineFaultInjector trouble, int newest, int tag) {
        this.tag = (long) tag << TAG_SHIFT;
        // Only a table tells a router which commands are reads, which it may send again.
        this.table = tag % 2 == 0
                ? CommandTable.EMPTY
                : CommandTable.builder()
                        .read("get", Arity.atLeast(1), this::get)
                        .build();
        this.newest = newest;
        this.history = history;
        this.trouble = trouble;
    }

    /**
     * Creates the command for an operation.
     *
     * @param id the operation's unique id
     * @param padding the number of padding bytes at the end of a write
     */
    public static Command command(OperationType kind, int key, long id, int padding) {
        if (padding > 0 && kind != OperationType.GET) {
            return Command.of(kind.name().toLowerCase(Locale.ROOT), key, id, new byte[padding]);
        }
        return switch (kind) {
            case GET -> Command.of("get", key);
            case SET -> Command.of("set", key, id);
            case INCR -> Command.of("incr", key, id);
            case APPEND -> Command.of("append", key, id);
            case DENY -> Command.of("deny", key, id);
            case BREAK -> Command.of("break", key, id);
        };
    }

    public int applied() {
        return applied;
    }

    long hash() {
        return hash;
    }

    /** Whether a write's result was wrong, so that other nodes can detect the corruption. */
    public boolean hasReturnedWrongResult() {
        return hasReturnedWrongResult;
    }

    /** Whether the state is or was corrupted. */
    public boolean isCorrupted() {
        return hasReturnedWrongResult || unused != 0 || !Arrays.equals(values, correctValues);
    }

    @Override
    public VersionRange versions() {
        return new VersionRange(1, newest);
    }

    @Override
    public CommandTable commands() {
        return table;
    }

    @Override
    public void command(Applier applier, Command command) {
        // Clients are still served, as if they sent the command only to other nodes.
        if (command.name().equals("append")
                && trouble.lacksCommand()
                && applier.caller().remote().isEmpty()) {
            throw CommandException.unknown(command);
        }
        switch (command.name()) {
            case "get" -> applier.read(this::get, command);
            case "set" -> applier.write(context -> change(OperationType.SET, context, command), Reply::bulk);
            case "incr" -> applier.write(this::incr, command);
            case "append" -> applier.write(this::append, command);
            case "deny" -> applier.write(this::deny, command);
            case "break" -> applier.write(this::changeAndThrow, command);
            default -> throw CommandException.unknown(command);
        }
    }

    /** The reads of the other keys take the way of any state machine's reads. */
    @Override
    public boolean isShort(Command read) {
        return key(read) % 2 == 0;
    }

    private void get(ReadContext context, Command command, Reply reply) {
        reply.bulk(encodeReply(key(command), 0, false));
    }

    private void incr(WriteContext context, Command command, Reply reply) {
        reply.bulk(change(OperationType.INCR, context, command));
    }

    private void append(WriteContext context, Command command, Reply reply) {
        reply.bulk(change(OperationType.APPEND, context, command));
    }

    /** Fails with an application error, the same on all nodes. */
    private void deny(WriteContext context, Command command, Reply reply) {
        change(OperationType.DENY, context, command);
        throw new CommandException("DENIED always");
    }

    /** Changes the state and then throws, the same on all nodes; the change remains. */
    private void changeAndThrow(WriteContext context, Command command, Reply reply) {
        change(OperationType.BREAK, context, command);
        throw new DeliberateFailure(command.integer(1));
    }

    private byte[] change(OperationType kind, WriteContext context, Command command) {
        int key = key(command);
        long id = command.integer(1);
        values[key] = kind.apply(values[key], id);
        correctValues[key] = kind.apply(correctValues[key], id);
        trouble.duringCommand(context.index());
        position = StateMachineSafetyCheck.position(context.index(), context.ordinal());
        long bit = 1L << (position & 63);
        boolean isShown = kind != OperationType.DENY && kind != OperationType.BREAK;
        StateMachineFaultInjector.BitFlipTarget flip =
                isShown ? trouble.flip(position) : StateMachineFaultInjector.BitFlipTarget.NONE;
        switch (flip) {
            case VALUE -> values[key] ^= bit;
            case ELSEWHERE -> values[(key + 1) % KEYS] ^= bit;
            case UNUSED -> unused ^= bit;
            case RESULT, NONE -> {}
        }
        if (context.version() > newest) {
            throw new IllegalStateException(
                    "version " + context.version() + " is in use, and this machine knows " + newest);
        }
        // Time, randomness and the version in use are hashed too, because they are replicated.
        hash = SimRandom.mix(hash
                + SimRandom.mix(position ^ correctValues[key])
                + context.nanos()
                + context.version()
                + context.random().nextLong());
        history.applied(applied++, position, id, hash);
        return isShown
                ? encodeReply(key, flip == StateMachineFaultInjector.BitFlipTarget.RESULT ? bit : 0, true)
                : NOTHING;
    }

    private byte[] encodeReply(int key, long turned, boolean isWrite) {
        long value = values[key] ^ turned;
        boolean right = value == correctValues[key];
        if (!right) {
            hasReturnedWrongResult |= isWrite;
            trouble.onWrongResult(this, position, isWrite);
        }
        // A wrong reply has the same length as the correct one, because sessions count the bytes of the replies that
        // they cache.
        return ByteBuffer.allocate(16)
                .putLong(right ? position | tag : -position)
                .putLong(value)
                .array();
    }

    private static int key(Command command) {
        return (int) command.integer(0);
    }

    @Override
    public Optional<ComparableState> comparableState() {
        long[] captured = values.clone();
        long capturedHash = hash;
        long capturedUnused = unused;
        ComparableState state = checksum -> {
            checksum.part("hash").add(capturedHash);
            checksum.part("unused").add(capturedUnused);
            for (int key = 0; key < KEYS; key++) {
                checksum.part("values").add(SimRandom.mix(key) ^ captured[key]);
            }
        };
        return Optional.of(applied % 4 == 0 ? ComparableState.blocking(state) : state);
    }

    @Override
    public Snapshot snapshot() {
        long[] captured = values.clone();
        long[] should = correctValues.clone();
        long mark = isCorrupted() ? CORRUPTED_MARKER : 0;
        boolean wrong = hasReturnedWrongResult;
        long capturedUnused = unused;
        int count = applied;
        long at = position;
        long over = hash;
        Snapshot snapshot = out -> {
            out.writeLong(mark);
            out.writeBoolean(wrong);
            out.writeLong(capturedUnused);
            write(out, captured, count, at, over);
            for (long value : should) {
                out.writeLong(value);
            }
        };
        return count % 4 == 0 ? Snapshot.blocking(snapshot) : snapshot;
    }

    private static void write(DataOutput out, long[] captured, int count, long at, long over) throws IOException {
        out.writeInt(count);
        out.writeLong(at);
        out.writeLong(over);
        for (long value : captured) {
            out.writeLong(value);
        }
        for (int i = 0; i < SNAPSHOT_PADDING_LONGS; i++) {
            out.writeLong(SimRandom.mix(over + i));
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        boolean wasTouched = in.readLong() == CORRUPTED_MARKER;
        hasReturnedWrongResult = in.readBoolean();
        unused = in.readLong();
        applied = in.readInt();
        position = in.readLong();
        hash = in.readLong();
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readLong();
        }
        for (int i = 0; i < SNAPSHOT_PADDING_LONGS; i++) {
            if (in.readLong() != SimRandom.mix(hash + i)) {
                throw new IOException("the snapshot is damaged");
            }
        }
        for (int i = 0; i < correctValues.length; i++) {
            correctValues[i] = in.readLong();
        }
        if (wasTouched != isCorrupted()) {
            throw new IOException("the snapshot is damaged");
        }
        history.restored(applied, hash);
    }
}
