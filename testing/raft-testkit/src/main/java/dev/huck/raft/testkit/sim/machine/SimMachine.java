package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.check.AppliedHistory;
import dev.huck.raft.testkit.check.ClientOperation.Kind;
import dev.huck.raft.testkit.sim.world.SimRandom;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;

/**
 * A state machine of a few integer registers and a hash of all applied commands. A reply contains its log position and
 * the value, 8 bytes each. The commands use both styles of the API: handlers that write the reply, and a mutation with
 * a responder.
 *
 * <p>The simulator may corrupt this state machine's memory. The correct values are kept as well, so that the checks can
 * tell injected corruption from bugs of the node: a reply that is wrong only because of the corruption has a negative
 * position.
 */
public final class SimMachine implements Machine {
    /** Number of keys. */
    public static final int KEYS = 6;

    private static final int BALLAST = 40;
    private static final byte[] NOTHING = {};

    /** The marker in a snapshot of a corrupted state. */
    public static final long WRONG = 0xBAD_B17_5EED_0F_BAD5L;

    /** Thrown by commands that always fail. It has no stack trace, because it is thrown often. */
    @SuppressWarnings("serial")
    private static final class Broken extends RuntimeException {
        Broken(long id) {
            super("command " + id + " always fails", null, false, false);
        }
    }

    private final AppliedHistory history;
    private final MachineTrouble trouble;
    private final long[] values = new long[KEYS];
    /** The values as they would be without corruption. */
    private final long[] truth = new long[KEYS];
    /** Whether the result of a command was wrong. */
    private boolean isWrong;

    private final int newest;
    private int applied;
    private long position;
    private long hash;

    /**
     * @param history is notified of every command that this instance applies and of every restore
     * @param trouble is called in the middle of every write
     * @param newest the newest state machine version that this instance supports
     */
    public SimMachine(AppliedHistory history, MachineTrouble trouble, int newest) {
        this.newest = newest;
        this.history = history;
        this.trouble = trouble;
    }

    /**
     * Creates the command for an operation.
     *
     * @param id the operation's unique id
     * @param ballast the number of padding bytes at the end of a write
     */
    public static Command command(Kind kind, int key, long id, int ballast) {
        if (ballast > 0 && kind != Kind.GET) {
            return Command.of(kind.name().toLowerCase(Locale.ROOT), key, id, new byte[ballast]);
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
    public boolean isWrong() {
        return isWrong;
    }

    /** Whether the state is or was corrupted. */
    public boolean isTouched() {
        return isWrong || !Arrays.equals(values, truth);
    }

    @Override
    public VersionRange versions() {
        return new VersionRange(1, newest);
    }

    @Override
    public void command(Applier applier, Command command) {
        switch (command.name()) {
            case "get" -> applier.read(this::get, command);
            case "set" -> applier.write(context -> change(Kind.SET, context, command), Reply::bulk);
            case "incr" -> applier.write(this::incr, command);
            case "append" -> applier.write(this::append, command);
            case "deny" -> applier.write(this::deny, command);
            case "break" -> applier.write(this::breakDown, command);
            default -> throw CommandException.unknown(command);
        }
    }

    private void get(ReadContext context, Command command, Reply reply) {
        reply.bulk(shown(key(command), 0, false));
    }

    private void incr(WriteContext context, Command command, Reply reply) {
        reply.bulk(change(Kind.INCR, context, command));
    }

    private void append(WriteContext context, Command command, Reply reply) {
        reply.bulk(change(Kind.APPEND, context, command));
    }

    /** Fails with an application error, the same on all nodes. */
    private void deny(WriteContext context, Command command, Reply reply) {
        change(Kind.DENY, context, command);
        throw new CommandException("DENIED always");
    }

    /** Changes the state and then throws, the same on all nodes; the change remains. */
    private void breakDown(WriteContext context, Command command, Reply reply) {
        change(Kind.BREAK, context, command);
        throw new Broken(command.integer(1));
    }

    private byte[] change(Kind kind, WriteContext context, Command command) {
        int key = key(command);
        long id = command.integer(1);
        values[key] = kind.apply(values[key], id);
        truth[key] = kind.apply(truth[key], id);
        trouble.halfDone();
        position = AppliedHistory.position(context.index(), context.ordinal());
        long bit = 1L << (position & 63);
        boolean isShown = kind != Kind.DENY && kind != Kind.BREAK;
        MachineTrouble.Flip flip = isShown ? trouble.flip(position) : MachineTrouble.Flip.NONE;
        switch (flip) {
            case VALUE -> values[key] ^= bit;
            case ELSEWHERE -> values[(key + 1) % KEYS] ^= bit;
            case RESULT, NONE -> {}
        }
        if (context.version() > newest) {
            throw new IllegalStateException(
                    "version " + context.version() + " is in use, and this machine knows " + newest);
        }
        // Time, randomness and the version in use are hashed too, because they are replicated.
        hash = SimRandom.mix(hash
                + SimRandom.mix(position ^ truth[key])
                + context.nanos()
                + context.version()
                + context.random().nextLong());
        history.applied(applied++, position, id, hash);
        return isShown ? shown(key, flip == MachineTrouble.Flip.RESULT ? bit : 0, true) : NOTHING;
    }

    private byte[] shown(int key, long turned, boolean isWrite) {
        long value = values[key] ^ turned;
        boolean right = value == truth[key];
        if (!right) {
            isWrong |= isWrite;
            trouble.wrong(this, position, isWrite);
        }
        // A wrong reply has the same length as the correct one, because sessions count the bytes of the replies that
        // they cache.
        return ByteBuffer.allocate(16)
                .putLong(right ? position : -position)
                .putLong(value)
                .array();
    }

    private static int key(Command command) {
        return (int) command.integer(0);
    }

    @Override
    public Snapshot snapshot() {
        long[] captured = values.clone();
        long[] should = truth.clone();
        long mark = isTouched() ? WRONG : 0;
        boolean wrong = isWrong;
        int count = applied;
        long at = position;
        long over = hash;
        Snapshot snapshot = out -> {
            out.writeLong(mark);
            out.writeBoolean(wrong);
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
        for (int i = 0; i < BALLAST; i++) {
            out.writeLong(SimRandom.mix(over + i));
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        boolean wasTouched = in.readLong() == WRONG;
        isWrong = in.readBoolean();
        applied = in.readInt();
        position = in.readLong();
        hash = in.readLong();
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readLong();
        }
        for (int i = 0; i < BALLAST; i++) {
            if (in.readLong() != SimRandom.mix(hash + i)) {
                throw new IOException("the snapshot is damaged");
            }
        }
        for (int i = 0; i < truth.length; i++) {
            truth[i] = in.readLong();
        }
        if (wasTouched != isTouched()) {
            throw new IOException("the snapshot is damaged");
        }
        history.restored(applied, hash);
    }
}
