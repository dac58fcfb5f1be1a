package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A state machine that consists of a plain state object, which is snapshotted as JSON, and a command table. */
final class JsonMachine implements Machine, SchemaAware, MemoryAccount {
    private static final int INITIAL_BUFFER_BYTES = 1 << 16;

    private final Object state;
    private final JsonStateCodec codec;
    private final CommandTable commands;
    private final TickSchedule ticks;
    private final long fingerprint;
    private final @Nullable JsonWrites writes;

    /** Creates a machine that only saves the state of a typed service. */
    JsonMachine(Object state, int newestVersion) {
        this(state, CommandTable.EMPTY, TickSchedule.NONE, null, newestVersion, /* fingerprint= */ 0);
    }

    JsonMachine(
            Object state,
            CommandTable commands,
            TickSchedule ticks,
            @Nullable JsonWrites writes,
            int newestVersion,
            long fingerprint) {
        this.state = state;
        this.fingerprint = fingerprint;
        this.writes = writes;
        this.ticks = ticks;
        this.commands = commands.withOwner(this);
        if (state.getClass().getName().startsWith("java.")) {
            throw new HuckException.StartFailed(
                    "ERR the state must be a class of your own with fields, not "
                            + state.getClass().getName() + ": put it into a field",
                    null);
        }
        refuseProxy(state);
        // This comes first, because the codec changes the state, which another machine may be serving.
        StateOwnership.acquire(state);
        try {
            codec = new JsonStateCodec(state, newestVersion);
        } catch (IOException e) {
            StateOwnership.release(state);
            throw new HuckException.StartFailed(
                    "ERR the state, " + state.getClass().getName() + ", can't be written as JSON and read back: "
                            + firstLine(e),
                    e);
        }
    }

    static void refuseProxy(Object state) {
        Class<?> type = state.getClass();
        if (Proxy.isProxyClass(type)
                || Arrays.stream(type.getDeclaredFields())
                        .anyMatch(field -> field.getName().startsWith("CGLIB$"))) {
            throw new HuckException.StartFailed(
                    "ERR " + type.getName()
                            + " is a proxy, as Spring AOP creates for @Transactional, @Cacheable or an aspect."
                            + " It can't be a replicated state, because the data is in the object behind it, and its advice would"
                            + " run on every node and in every replay. Create the implementation with new, and put the"
                            + " advice on a bean that calls the service",
                    null);
        }
    }

    private static String firstLine(IOException e) {
        String message = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return String.valueOf(message).lines().findFirst().orElse("");
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public void setPeerProtocol(int protocol) {
        codec.setPeerProtocol(protocol);
        if (writes != null) {
            writes.setPeerProtocol(protocol);
        }
    }

    @Override
    public boolean addsStateInProtocol(int protocol) {
        return codec.savesMoreIn(protocol);
    }

    @Override
    public Optional<Object> stateObject() {
        return Optional.of(state);
    }

    @Override
    public boolean canReadsChangeState() {
        return true;
    }

    @Override
    public long codeFingerprint() {
        return fingerprint;
    }

    @Override
    public Map<String, Long> memoryByKind() {
        return Map.of(SNAPSHOT, codec.snapshotHeapBytes(writes == null ? 0 : writes.writtenBytes()));
    }

    @Override
    public Optional<String> outgrownField() {
        return codec.size().outgrownField();
    }

    @Override
    public boolean isReplayVerified() {
        return true;
    }

    @Override
    public long nextTick() {
        return ticks.next().getAsLong();
    }

    @Override
    public void tick(WriteContext context) {
        ticks.tick().accept(context);
    }

    @Override
    public Snapshot snapshot() {
        try {
            return codec.capture();
        } catch (IOException e) {
            return Snapshot.blocking(out -> {
                throw e;
            });
        }
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(JsonChecksum.capture(codec::addTo));
    }

    JsonStateCodec codec() {
        return codec;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        if (writes != null) {
            writes.onRestore();
        }
        try {
            codec.restore(read(in.readInt(), in));
        } catch (EOFException e) {
            throw new IOException("this is not a state in JSON, or not all of it", e);
        }
    }

    /**
     * Reads the JSON into a growing array, because the length prefix can't be trusted if another program wrote the
     * snapshot.
     */
    static byte[] read(int length, DataInput in) throws IOException {
        byte[] json = new byte[Math.max(0, Math.min(length, INITIAL_BUFFER_BYTES))];
        in.readFully(json);
        if (json.length == 0 || (json[0] != '{' && json[0] != '[')) {
            throw new IOException("this is not a state in JSON");
        }
        return readGrowing(in, json, length);
    }

    /** Reads what follows the given bytes, up to a total length. A wrong length ends the input before it fills the heap. */
    static byte[] readGrowing(DataInput in, byte[] start, int length) throws IOException {
        byte[] bytes = start;
        while (bytes.length < length) {
            int there = bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, Math.max(INITIAL_BUFFER_BYTES, 2L * there)));
            in.readFully(bytes, there, bytes.length - there);
        }
        return bytes;
    }

    @Override
    public CommandTable commands() {
        return commands;
    }
}
