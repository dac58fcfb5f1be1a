package dev.huck.raft.testkit.sim.machine;

import dev.huck.common.MachineWrappers;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.internal.MissingArgumentException;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.testkit.check.DeterminismCheck;
import dev.huck.raft.testkit.check.StateMachineSafetyCheck;
import dev.huck.raft.testkit.sim.world.SimRandom;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a user's state machine, and compares every write's result and, periodically, the state with the other replicas.
 */
public final class DeterminismCheckingMachine extends ForwardingMachine implements SchemaAware, TimeCorrection.Handler {
    private final String nodeName;
    private final Supplier<? extends Machine> fresh;
    private final DeterminismCheck agreement;
    private final RestoreCheck restores;
    private final StateMachineFaultInjector trouble;
    private final int stateEvery;
    private long position;
    /** The position of the command that ran last, which need not be the highest position. */
    private long current;
    /** The version in use, which a restored copy needs too; 0 until the node has told it. */
    private int version;

    /** The replicated time of the command that ran last. */
    private long lastNanos;

    private String recordedSchema = "";

    /**
     * @param nodeName the node's name
     * @param fresh creates empty state machines, also to check that snapshots are complete
     * @param stateEvery number of commands between checks of the state; 0 for never
     */
    public DeterminismCheckingMachine(
            String nodeName,
            Supplier<? extends Machine> fresh,
            DeterminismCheck agreement,
            RestoreCheck restores,
            StateMachineFaultInjector trouble,
            int stateEvery) {
        super(MachineWrappers.create(fresh)); // The node's own check would blame this class for the user's wrapper.
        this.nodeName = nodeName;
        this.fresh = fresh;
        this.agreement = agreement;
        this.restores = restores;
        this.trouble = trouble;
        // A state on disk has snapshots only at its commits, where UserStore compares them.
        this.stateEvery = capability(DiskState.class).isPresent() ? 0 : stateEvery;
    }

    @Override
    public void setVersionInUse(int inUse, String recorded) {
        version = inUse;
        recordedSchema = recorded;
        tellVersion(delegate());
    }

    private void tellVersion(Machine machine) {
        if (version > 0) {
            machine.capability(SchemaAware.class).ifPresent(aware -> aware.setVersionInUse(version, recordedSchema));
        }
    }

    @Override
    public boolean addsState(int raised) {
        return SchemaAware.of(delegate()).addsState(raised);
    }

    @Override
    public boolean addsStateInProtocol(int protocol) {
        return SchemaAware.of(delegate()).addsStateInProtocol(protocol);
    }

    @Override
    public boolean needsEarlierSchema() {
        return SchemaAware.of(delegate()).needsEarlierSchema();
    }

    @Override
    public String schema() {
        return SchemaAware.of(delegate()).schema();
    }

    @Override
    public List<String> conflictsWith(String recorded, boolean hasOtherMembers) {
        return SchemaAware.of(delegate()).conflictsWith(recorded, hasOtherMembers);
    }

    @Override
    public boolean isUnknownAddition(Command write, String recorded) {
        return SchemaAware.of(delegate()).isUnknownAddition(write, recorded);
    }

    @Override
    public void setPeerProtocol(int protocol) {
        SchemaAware.of(delegate()).setPeerProtocol(protocol);
    }

    @Override
    public List<TimerOutcome> outcomesOfLastTick() {
        return SchemaAware.of(delegate()).outcomesOfLastTick();
    }

    /** Returns the position of the last applied command. */
    public long position() {
        return position;
    }

    /** Sets the position of the last applied command, after a state on disk was opened, rolled back or cleared. */
    void position(long last) {
        position = last;
    }

    @Override
    public void command(Applier applier, Command command) {
        try {
            super.command(new RecordingApplier(applier, command), command);
        } catch (RuntimeException e) {
            throw reportIfUnexpected(command, e);
        }
    }

    /** Reports an unexpected exception of the state machine as a violation, and returns the exception. */
    private RuntimeException reportIfUnexpected(Command command, RuntimeException thrown) {
        if (!(thrown instanceof CommandException) && !(thrown instanceof MissingArgumentException)) {
            agreement.failed(text(command), thrown);
        }
        return thrown;
    }

    private void applied(WriteContext context, String command, String result) {
        current = StateMachineSafetyCheck.position(context.index(), context.ordinal());
        lastNanos = context.nanos();
        // Unblocked commands have the last ordinals of an entry, wherever in the entry they run.
        position = Math.max(position, current);
        agreement.applied(nodeName, current, command, result);
    }

    /**
     * Called before the state machine applies a command or a tick, when all effects of earlier commands are complete.
     */
    private void beforeApply(WriteContext context) {
        // The choice depends on the position, so that all nodes compare their states after the same commands.
        if (current != 0 && stateEvery > 0 && Math.floorMod(SimRandom.mix(current), (long) stateEvery) == 0) {
            compareState(-current);
        }
        trouble.duringCommand(context.index());
    }

    static String text(Command command) {
        StringBuilder text = new StringBuilder(command.name());
        for (int i = 0; i < command.count(); i++) {
            text.append(' ').append(command.string(i));
        }
        return text.toString();
    }

    /** Compares the current state with the states of the other nodes, and with a copy restored from a snapshot. */
    public void compareState() {
        if (capability(DiskState.class).isEmpty()) {
            compareState(position);
        }
    }

    private void compareState(long at) {
        StateChecksum checksum = checksum(delegate());
        byte @Nullable [] state = state(delegate());
        // A difference of the snapshots is reported first, because that report shows the differing values.
        if (state != null) {
            agreement.state(nodeName, at, state);
        }
        agreement.checksum(nodeName, at, checksum);
        if (state == null) {
            return;
        }
        Machine copy = restoredFrom(state);
        byte @Nullable [] again = state(copy);
        if (again != null) {
            agreement.restored(nodeName, at, state, again);
        }
        agreement.restored(nodeName, at, checksum, checksum(copy));
        restores.firstDifference(delegate(), copy, () -> restoredFrom(state), Math.abs(at) >> 16, lastNanos)
                .ifPresent(difference -> agreement.restoreChanged(nodeName, at, difference));
    }

    private Machine restoredFrom(byte[] state) {
        Machine copy = fresh.get();
        try {
            copy.restore(new DataInputStream(new ByteArrayInputStream(state)));
        } catch (IOException e) {
            throw new IllegalStateException("the state machine can't restore its own snapshot", e);
        }
        tellVersion(copy);
        return copy;
    }

    /** Returns the checksum of the current state, which has no parts if the state machine offers none. */
    StateChecksum checksum() {
        return checksum(delegate());
    }

    private static StateChecksum checksum(Machine of) {
        return of.comparableState().map(StateChecksum::of).orElseGet(StateChecksum::new);
    }

    private static byte @Nullable [] state(Machine of) {
        Snapshot snapshot = of.snapshot();
        if (snapshot.isDisabled()) {
            return null;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            snapshot.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new IllegalStateException("the state machine can't write its snapshot", e);
        } finally {
            snapshot.discard();
        }
        return bytes.toByteArray();
    }

    /** A snapshot starts with the position of the last command that it covers. */
    @Override
    public Snapshot snapshot() {
        Snapshot inner = super.snapshot();
        if (inner.isDisabled()) {
            return inner;
        }
        long at = position;
        Snapshot outer = new Snapshot() {
            @Override
            public void writeTo(java.io.DataOutput out) throws IOException {
                out.writeLong(at);
                inner.writeTo(out);
            }

            @Override
            public void discard() {
                inner.discard();
            }
        };
        return inner.isBlocking() ? Snapshot.blocking(outer) : outer;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        position = in.readLong();
        super.restore(in);
    }

    @Override
    public void tick(WriteContext context) throws IOException {
        beforeApply(context);
        try {
            super.tick(context);
        } catch (RuntimeException e) {
            agreement.failed("tick", e);
            throw e;
        }
        applied(context, "tick", "");
    }

    /** A correction changes the state, and so needs a position of its own: the last before its entry's commands. */
    @Override
    public void timeCorrected(WriteContext context, TimeCorrection correction) throws IOException {
        beforeApply(context);
        try {
            TimeCorrection.Handler handler =
                    delegate().capability(TimeCorrection.Handler.class).orElse(null);
            if (handler != null) {
                handler.timeCorrected(context, correction);
            }
        } catch (RuntimeException e) {
            agreement.failed("timeCorrected", e);
            throw e;
        }
        current = StateMachineSafetyCheck.position(context.index(), 0) - 1;
        position = Math.max(position, current);
        agreement.applied(nodeName, current, "timeCorrected", correction.toString());
    }

    /** Forwards the state machine's calls to the real applier, and records the results of writes. */
    private final class RecordingApplier implements RedisApplier {
        private final Applier applier;
        private final Command command;

        RecordingApplier(Applier applier, Command command) {
            this.applier = applier;
            this.command = command;
        }

        @Override
        public <R> void write(Mutation<R> mutate, Responder<R> respond) {
            applier.<R>write(
                    context -> {
                        beforeApply(context);
                        try {
                            R result = mutate.apply(context);
                            TextReplyRecorder text = new TextReplyRecorder();
                            respond.respond(text, result);
                            applied(context, text(command), text.toString());
                            return result;
                        } catch (RuntimeException e) {
                            applied(context, text(command), "the exception " + e);
                            throw reportIfUnexpected(command, e);
                        }
                    },
                    respond);
        }

        @Override
        public void write(WriteHandler handler, Command argument) {
            applier.write(watched(handler), argument);
        }

        private WriteHandler watched(WriteHandler handler) {
            return (context, which, reply) -> {
                beforeApply(context);
                TextReplyRecorder text = new TextReplyRecorder();
                try {
                    handler.run(context, which, new TeeReply(reply, text));
                    applied(context, text(which), text.toString());
                } catch (RuntimeException e) {
                    applied(context, text(which), "the exception " + e);
                    throw reportIfUnexpected(command, e);
                }
            };
        }

        @Override
        public void writeOrWait(WriteHandler handler, Command argument) {
            applier.writeOrWait(watched(handler), argument);
        }

        @Override
        public void replace(Command other) {
            applier.replace(other);
        }

        @Override
        public void prepare(Callable<Command> work) {
            applier.prepare(work);
        }

        @Override
        public Caller caller() {
            return applier.caller();
        }

        @Override
        public <R> void read(Query<R> query, Responder<R> respond) {
            restores.record(command);
            applier.<R>read(
                    context -> {
                        try {
                            return query.apply(context);
                        } catch (RuntimeException e) {
                            throw reportIfUnexpected(command, e);
                        }
                    },
                    (reply, result) -> {
                        try {
                            respond.respond(reply, result);
                        } catch (RuntimeException e) {
                            throw reportIfUnexpected(command, e);
                        }
                    });
        }

        @Override
        public void read(ReadHandler handler, Command argument) {
            restores.record(command);
            applier.read(
                    (context, which, reply) -> {
                        try {
                            handler.run(context, which, reply);
                        } catch (RuntimeException e) {
                            throw reportIfUnexpected(command, e);
                        }
                    },
                    argument);
        }

        @Override
        public void reply(Consumer<Reply> respond) {
            applier.reply(respond);
        }

        @Override
        public void readHere(ReadHandler handler, Command argument) {
            read(handler, argument);
        }

        @Override
        public void takeOver(Function<ByteConnection, ByteHandler> opener) {
            RedisApplier.of(applier).takeOver(opener);
        }
    }
}
