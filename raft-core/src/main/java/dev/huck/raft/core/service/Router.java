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
 * Asks the machine what a connection's command needs, and adds that to the connection's {@link Pipeline}: a write, a read at
 * some level, a reply, a preparation, or another protocol. Connection's thread only.
 */
final class Router {
    /** Longer limits on staleness are treated like this one. */
    private static final Duration LONGEST = Duration.ofDays(3650);

    private final ClientConnection connection;
    private final ClientContext context;
    private final MachineRunner machines;
    private final ReplyQueue replies;
    private final Pipeline pipeline;
    private final ConnectionCaller caller;
    private final RecordingApplier routing;
    /** Set by any thread. */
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

    /** Sets the options of reads that have none of their own. */
    void setReading(ReadOptions options) {
        reading = options;
    }

    /** Takes a command of the machine. Unset options are taken from the connection. */
    void route(Command command, ReadOptions wanted) {
        route(command, command, wanted);
    }

    /** Takes a command of the machine that another one carries in a client session. */
    void routeInSession(Command carried, Command whole) {
        route(carried, whole, ReadOptions.DEFAULT);
    }

    /** Takes a command of the engine, about which the machine is not asked. */
    void write(Command command) {
        routing.reset();
        pipeline.forReplicator(Operation.write(replies, command, routing), command);
    }

    /** Takes a command that another node has found to be a write. */
    void writeRouted(Command command, @Nullable Origin origin, long rank) {
        routing.reset();
        Operation write = Operation.write(replies, command, routing);
        write.responder = ReplicatedPass.OWN_RESPONDER;
        write.origin = origin;
        write.rank = rank;
        pipeline.forReplicator(write, command);
    }

    /** Whether the machine would take a command. */
    boolean isTaken(Command command) {
        routing.reset();
        try {
            context.machine().command(routing, command);
        } catch (CommandException e) {
            return !Faults.message(e).startsWith("ERR unknown command");
        } catch (Throwable e) {
            return true; // submitting it reports what is wrong
        }
        return routing.call() != RecordingApplier.Call.NONE;
    }

    /** Asks the machine what a command needs; {@code whole} is written to the log if it is a write. */
    private void route(Command command, Command whole, ReadOptions wanted) {
        routing.reset();
        // Read before the instance, so that a replacement in between is noticed.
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

    /** Handles the command that the machine has given in place of one. */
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

    /** Once everything before it is answered. */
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

    /** Takes the options that are unset from the connection. */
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
