package dev.huck.runtime.machine;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records the single call that the state machine makes on its {@code Applier} for a command. The routing pass or the
 * replicated pass then runs the recorded function. Because no function runs inside the state machine's own call, the
 * state machine's try blocks can't swallow a function's exception. One thread reuses an instance.
 */
public final class RecordingApplier implements RedisApplier {

    /** The {@code Applier} method that the state machine has called. */
    public enum ApplierMethod {
        /** No method has been called yet. */
        NONE,
        /** One of the {@code write} methods was called. */
        WRITE,
        /** One of the {@code read} methods was called. */
        READ,
        /** The {@code reply} method was called. */
        REPLY,
        /** The {@code replace} method was called. */
        REPLACE,
        /** The {@code prepare} method was called. */
        PREPARE,
        /** The {@code takeOver} method was called. */
        TAKE_OVER
    }

    private ApplierMethod call = ApplierMethod.NONE;
    private @Nullable Mutation<Object> mutation;
    private @Nullable Query<Object> query;
    private @Nullable Responder<Object> responder;
    private @Nullable WriteHandler writer;
    private @Nullable ReadHandler reader;
    private @Nullable Command command;
    private @Nullable Consumer<Reply> reply;
    private @Nullable Callable<Command> preparation;
    private @Nullable Function<ByteConnection, ByteHandler> opener;
    private boolean mayBlock;
    private boolean isLocalRead;
    private final Caller caller;

    /** Creates an applier for committed commands, whose client is unknown. */
    public RecordingApplier() {
        this(Caller.NONE);
    }

    /** Creates an applier that routes the commands of one connection. */
    public RecordingApplier(Caller caller) {
        this.caller = caller;
    }

    /**
     * Clears the recorded call. Call this after each command: the recorded functions refer to the state machine, and would keep its
     * data in memory after a snapshot has replaced it.
     */
    public void reset() {
        call = ApplierMethod.NONE;
        mutation = null;
        query = null;
        responder = null;
        writer = null;
        reader = null;
        command = null;
        reply = null;
        preparation = null;
        opener = null;
        mayBlock = false;
        isLocalRead = false;
    }

    public ApplierMethod call() {
        return call;
    }

    @Nullable
    Mutation<Object> mutation() {
        return mutation;
    }

    @Nullable
    public Query<Object> query() {
        return query;
    }

    @Nullable
    public Responder<Object> responder() {
        return responder;
    }

    @Nullable
    WriteHandler writer() {
        return writer;
    }

    @Nullable
    public ReadHandler reader() {
        return reader;
    }

    /**
     * Returns the arguments for the recorded handler, which are usually the command that the state machine was called
     * with.
     */
    @Nullable
    public Command command() {
        return command;
    }

    @Nullable
    public Consumer<Reply> reply() {
        return reply;
    }

    /** Whether the recorded write may block. */
    public boolean mayBlock() {
        return mayBlock;
    }

    /** Whether the recorded read must run on this node, at high consistency. */
    public boolean isLocalRead() {
        return isLocalRead;
    }

    /** Returns the recorded task that computes the command to execute in place of the original command. */
    @Nullable
    public Callable<Command> preparation() {
        return preparation;
    }

    @Override
    @SuppressWarnings("unchecked") // the result is only passed from one function to the other
    public <R> void write(Mutation<R> mutate, Responder<R> respond) {
        recordCall(ApplierMethod.WRITE);
        mutation = (Mutation<Object>) mutate;
        responder = (Responder<Object>) respond;
    }

    @Override
    public void write(WriteHandler handler, Command arguments) {
        recordCall(ApplierMethod.WRITE);
        writer = handler;
        command = arguments;
    }

    @Override
    @SuppressWarnings("unchecked") // the result is only passed from one function to the other
    public <R> void read(Query<R> ask, Responder<R> respond) {
        recordCall(ApplierMethod.READ);
        query = (Query<Object>) ask;
        responder = (Responder<Object>) respond;
    }

    @Override
    public void read(ReadHandler handler, Command arguments) {
        recordCall(ApplierMethod.READ);
        reader = handler;
        command = arguments;
    }

    @Override
    public void readHere(ReadHandler handler, Command arguments) {
        read(handler, arguments);
        isLocalRead = true;
    }

    @Override
    public void reply(Consumer<Reply> respond) {
        recordCall(ApplierMethod.REPLY);
        reply = respond;
    }

    @Override
    public void writeOrWait(WriteHandler handler, Command arguments) {
        write(handler, arguments);
        mayBlock = true;
    }

    @Override
    public void replace(Command other) {
        requireRoutingPass();
        recordCall(ApplierMethod.REPLACE);
        command = other;
    }

    @Override
    public void prepare(Callable<Command> work) {
        requireRoutingPass();
        recordCall(ApplierMethod.PREPARE);
        preparation = work;
    }

    /** Returns the recorded function that takes the connection over for another protocol. */
    @Nullable
    public Function<ByteConnection, ByteHandler> opener() {
        return opener;
    }

    @Override
    public void takeOver(Function<ByteConnection, ByteHandler> by) {
        requireRoutingPass();
        recordCall(ApplierMethod.TAKE_OVER);
        opener = by;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @SuppressWarnings("ReferenceEquality")
    private void requireRoutingPass() {
        if (caller == Caller.NONE) {
            throw new IllegalStateException("a command that is being applied can't be replaced");
        }
    }

    private void recordCall(ApplierMethod made) {
        if (call != ApplierMethod.NONE) {
            throw new IllegalStateException(
                    "a machine must call its applier once per command: " + call + ", then " + made);
        }
        call = made;
    }
}
