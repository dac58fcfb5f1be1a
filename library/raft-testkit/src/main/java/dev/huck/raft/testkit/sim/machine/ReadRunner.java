package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.WriteHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs reads on a state machine without a node, always at the same index and time. It ignores all other commands. */
record ReadRunner(long index, long nanos) implements ReadContext {
    /** Returns the reply as text, which is empty unless the command is a read. */
    String resultOf(Machine machine, Command command) {
        TextReplyRecorder reply = new TextReplyRecorder();
        try {
            machine.command(new ReadApplier(this, reply), command);
            return reply.toString();
        } catch (RuntimeException | AssertionError e) {
            return "the exception " + e;
        }
    }

    @Override
    public long appliedNanos() {
        return nanos;
    }

    @Override
    public long leadNanos() {
        return 0;
    }

    @Override
    public long clock() {
        return nanos;
    }

    @Override
    public boolean isPast(long time) {
        return time <= nanos;
    }

    @Override
    public void propose(Duration delay, Supplier<Command> write) {}

    private record ReadApplier(ReadContext context, Reply out) implements Applier {
        @Override
        public <R> void read(Query<R> query, Responder<R> respond) {
            read((same, command, reply) -> respond.respond(reply, query.apply(same)), Command.of("read"));
        }

        @Override
        public void read(ReadHandler handler, Command command) {
            try {
                handler.run(context, command, out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public <R> void write(Mutation<R> mutate, Responder<R> respond) {}

        @Override
        public void write(WriteHandler handler, Command command) {}

        @Override
        public void writeOrWait(WriteHandler handler, Command command) {}

        @Override
        public void reply(Consumer<Reply> respond) {}

        @Override
        public void replace(Command other) {}

        @Override
        public void prepare(Callable<Command> work) {}

        @Override
        public Caller caller() {
            return Caller.NONE;
        }
    }
}
