package dev.huck.raft.core.service;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.machine.RecordingApplier;
import dev.huck.raft.core.machine.ReplicatedPass;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.users.Visitor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the routing pass: asks the state machine whether a command is a write, a read, an immediate reply, a preparation
 * or a switch to another protocol, and adds the matching operation to the connection's {@link Pipeline}. Connection's
 * thread only.
 */
final class Router {
    /** A longer staleness bound is reduced to this value. */
    private static final Duration LONGEST = Duration.ofDays(3650);

    private final ClientConnection connection;
    private final ClientContext context;
    private final MachineRunner machines;
    private final ReplyQueue replies;
    private final Pipeline pipeline;
    private final ConnectionCaller caller;
    private final RecordingApplier routing;
    /** The connection's default read options, which any thread may set. */
    private volatile ReadOptions reading = ReadOptions.DEFAULT;

    Router(
            ClientConnection connection,
            ClientContext context,
            MachineRunner machines,
            ReplyQueue replies,
            Pipeline pipeline,
            ConnectionCaller caller) {
        this.connection = connection;
        this.context = context;
        this.machines = machines;
        this.replies = replies;
        this.pipeline = pipeline;
        this.caller = caller;
        this.routing = new RecordingApplier(replies.term == 0 ? caller : Caller.NONE);
    }

    /** Sets the default options for reads that specify no options. */
    void setReading(ReadOptions options) {
        reading = options;
    }

    /** Routes a state machine command. Unset read options are taken from the connection's defaults. */
    void route(Command command, ReadOptions wanted) {
        route(command, command, wanted);
    }

    /** Routes a state machine command that is wrapped in a session command. */
    void routeInSession(Command carried, Command whole) {
        route(carried, whole, ReadOptions.DEFAULT);
    }

    /** Queues an internal command as a write, without asking the state machine. */
    void write(Command command) {
        routing.reset();
        pipeline.forReplicator(Operation.write(replies, command, routing), command);
    }

    /** Queues a command that a follower has already routed as a write. */
    void writeRouted(Command command, @Nullable Origin origin, long rank) {
        routing.reset();
        Operation write = Operation.write(replies, command, routing);
        write.responder = ReplicatedPass.OWN_RESPONDER;
        write.origin = origin;
        write.rank = rank;
        pipeline.forReplicator(write, command);
    }

    /** Whether the state machine recognizes a command. */
    boolean isTaken(Command command) {
        routing.reset();
        try {
            context.machine().command(routing, command);
        } catch (CommandException e) {
            return !Faults.message(e).startsWith("ERR unknown command");
        } catch (Throwable e) {
            return true; // Submitting the command will report the failure.
        }
        return routing.call() != RecordingApplier.Call.NONE;
    }

    /**
     * Asks the state machine how to handle a command, and queues the operation. For a write, {@code whole} is the
     * command that goes into the log.
     */
    private void route(Command command, Command whole, ReadOptions wanted) {
        routing.reset();
        // Read the epoch before the instance, so that a replacement in between is noticed.
        int epoch = context.current().epoch();
        caller.begin();
        try {
            context.machine().command(routing, command);
        } catch (Throwable e) {
            String message = Faults.inRouting(command, e);
            pipeline.error(message, sink -> sink.failure(message));
            return;
        }
        switch (routing.call()) {
            case WRITE -> {
                Operation write = Operation.write(replies, whole, routing);
                write.rank = routing.mayWait() ? Operation.LAST_RANK : Operation.NO_RANK;
                pipeline.holdBack(write, routing.mayWait());
                pipeline.forReplicator(write, whole);
            }
            case REPLACE, PREPARE -> handleAnother(command, whole, wanted);
            case TAKE_OVER -> takeOver(command);
            case READ -> read(command, wanted, epoch);
            case REPLY -> {
                Consumer<Reply> respond = routing.reply();
                pipeline.answer(respond == null ? Reply::nil : respond, command);
            }
            case NONE ->
                pipeline.error(Faults.inRouting(
                        command, new IllegalStateException("the machine called none of its applier's methods")));
        }
    }

    /** Handles a command that the state machine replaces with another command, directly or through a preparation. */
    private void handleAnother(Command command, Command whole, ReadOptions wanted) {
        if (whole != command) {
            pipeline.error("ERR '" + command.name() + "' can't be used in a client session");
            return;
        }
        Command other = routing.command();
        Callable<Command> preparation = routing.preparation();
        if (other != null) {
            route(other, other, wanted);
        } else if (preparation != null) {
            Preparations.Execution execution =
                    context.preparations().of(context, machines, replies, caller, preparation, orOwn(wanted));
            Operation prepared = Operation.deferred(replies, execution::begin);
            prepared.leaves = execution::leave;
            pipeline.prepared(prepared, command);
        }
    }

    /** Hands the connection over to another protocol, once all earlier commands are answered. */
    private void takeOver(Command command) {
        Function<ByteConnection, ByteHandler> opener = Objects.requireNonNull(routing.opener());
        Visitor visitor = caller.visitorCopy();
        String remote = connection.remote();
        Supplier<Client> client = () -> new LocalClient(context, machines, remote, true, visitor);
        replies.flow.suspendReading();
        Operation handOver = Operation.deferred(replies, () -> {
            replies.flushReplies();
            if (connection.takeOver(opener, client)) {
                return new CompletableFuture<>();
            }
            replies.flow.resumeReading();
            return CompletableFuture.completedFuture(
                    reply -> reply.error("ERR '" + command.name() + "' needs a connection to the node's port"));
        });
        if (!pipeline.enqueue(handOver, command)) {
            replies.flow.resumeReading();
        }
    }

    /** Fills the unset read options with the connection's defaults. */
    private ReadOptions orOwn(ReadOptions wanted) {
        ReadOptions own = reading;
        if (wanted.equals(ReadOptions.DEFAULT)) {
            return own;
        }
        return new ReadOptions(
                wanted.consistency() != null ? wanted.consistency() : own.consistency(),
                wanted.maxStale() != null ? wanted.maxStale() : own.maxStale(),
                Math.max(wanted.minIndex(), own.minIndex()));
    }

    private void read(Command command, ReadOptions wanted, int epoch) {
        ReadOptions options = orOwn(wanted);
        Consistency level = routing.isHere() ? Consistency.HIGH : options.consistency();
        Duration maxStale = options.maxStale();
        Operation read = Operation.read(
                replies,
                command,
                level != null ? level : machines.nodeDefault(),
                maxStale == null ? -1 : nanos(maxStale),
                options.minIndex(),
                routing,
                epoch);
        read.isPersonal = caller.isKnown();
        if (read.isForReplicator()) {
            pipeline.forReplicator(read, command);
        } else {
            pipeline.enqueue(read, command);
        }
    }

    private static long nanos(Duration bound) {
        return bound.compareTo(LONGEST) < 0 ? bound.toNanos() : LONGEST.toNanos();
    }
}
