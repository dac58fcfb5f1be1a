package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.core.contract.ConnectionView;
import dev.huck.raft.core.contract.RemoteClient;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.entry.SessionTag;
import dev.huck.raft.core.host.Flow;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.MonitorLine;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.users.Visitor;
import dev.huck.raft.core.users.Words;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands of one client: checks the client's permission for each command, and passes the command to a
 * built-in handler or to the {@link Router}. Connection's thread only, unless stated otherwise.
 */
public final class ClientCommands implements Session, RemoteClient, ConnectionView, Connections.RegisteredClient {
    private final ClientConnection connection;
    private final ClientContext context;
    private final Replicator replicator;
    private final MachineRunner machines;
    private final Flow flow;
    private final ReplyQueue replies;
    private final ConnectionCaller caller;
    private final boolean isCounted;
    private final Pipeline pipeline;
    private final Router router;

    /** The subscriptions of this connection; null until its first subscription. State machine thread only. */
    private @Nullable PushedReplies pushed;

    private int taken;
    /** Whether the client has sent a subscription or {@code MONITOR} command since its last reset. */
    private boolean listens;
    /** The number of subscription commands that are queued but have not run yet. Thread-safe. */
    private final AtomicInteger changes = new AtomicInteger();

    public ClientCommands(ClientConnection connection, ClientContext context, MachineRunner machines) {
        this(
                connection,
                context,
                machines,
                0,
                true,
                new Visitor(context.door(), connection.remote(), connection::description));
        context.connections().arrived(this);
    }

    /**
     * Creates a handler for the commands that a follower forwards for one of its clients.
     *
     * @param term the only term in which the client's commands may be executed on this node
     */
    static ClientCommands ofRemote(
            ClientConnection connection, ClientContext context, MachineRunner machines, long term) {
        return new ClientCommands(connection, context, machines, term, false, null);
    }

    /**
     * Creates a handler for any kind of client.
     *
     * @param visitor the client's login state; null to grant all permissions
     */
    ClientCommands(
            ClientConnection connection,
            ClientContext context,
            MachineRunner machines,
            long term,
            boolean isCounted,
            @Nullable Visitor visitor) {
        this.connection = connection;
        this.context = context;
        this.replicator = context.replicator();
        this.machines = machines;
        this.flow = new Flow(connection, context.budget());
        this.replies =
                new ReplyQueue(connection, flow, context.counters().numbers.incrementAndGet(), term);
        this.pipeline =
                new Pipeline(connection, replicator, machines, flow, replies, context.metrics(), context.clock());
        this.caller = new ConnectionCaller(connection, replies, machines, context, visitor);
        this.router = new Router(connection, context, machines, replies, pipeline, caller);
        this.isCounted = isCounted;
        if (isCounted) {
            replies.waitForLeaders();
            context.counters().connected.incrementAndGet();
            context.counters().connections.increment();
        }
    }

    @Override
    public void submit(Command command) {
        submit(command, ReadOptions.DEFAULT);
    }

    /**
     * Submits a command with its own read options.
     *
     * @param wanted the read options; unset options are taken from the connection's defaults
     */
    @Override
    public void submit(Command command, ReadOptions wanted) {
        if (pipeline.isClosed()) {
            return;
        }
        taken++;
        CommandLookup lookup = context.commands().lookUp(command);
        String refusal = refusal(command, lookup);
        if (refusal != null) {
            refuse(command, lookup, refusal);
            return;
        }
        // MONITOR does not show admin commands, because they may contain passwords.
        if (context.audience().isMonitored() && replies.term == 0 && isCounted && !lookup.hasFlag("admin")) {
            context.audience()
                    .monitor(MonitorLine.of(
                            command,
                            database(),
                            connection.remote(),
                            context.wallClock().getAsLong()));
        }
        if (mayListenInResp2() && subscribes() && changes.get() == 0 && !lookup.hasFlag("while_subscribed")) {
            error("ERR Can't execute '" + command.name() + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT /"
                    + " RESET are allowed in this context");
        } else if (!lookup.isFound() || !submitToNode(command, lookup, wanted)) {
            router.route(command, wanted);
        }
    }

    /**
     * Handles a command of the node or its transport. The state machine gets the command instead if it queues the command in this
     * connection's transaction.
     *
     * @return false if the command was not handled
     */
    private boolean submitToNode(Command command, CommandLookup lookup, ReadOptions wanted) {
        try {
            if (caller.attachment() != null && machineTakes(command, lookup)) {
                router.route(command, wanted);
                return true;
            }
        } catch (CommandException e) {
            error(Faults.message(e));
            return true;
        }
        return lookup.isBuiltIn() && context.commands().submit(this, command);
    }

    /** Whether the state machine would queue the command in this connection's transaction, or reject it there. */
    @Override
    public boolean collects(Command command) {
        return caller.attachment() != null
                && collects(command, context.commands().lookUp(command));
    }

    private boolean collects(Command command, CommandLookup lookup) {
        try {
            return caller.attachment() != null && machineTakes(command, lookup);
        } catch (CommandException e) {
            return true;
        }
    }

    private boolean machineTakes(Command command, CommandLookup lookup) {
        return !lookup.hasFlag("never_queued") && context.machine().takes(caller, command);
    }

    @Override
    public boolean select(int database) {
        boolean exists = database >= 0 && database < context.machine().databases();
        if (exists) {
            caller.select(database);
        }
        return exists;
    }

    @Override
    public int database() {
        return caller.selected();
    }

    private void refuse(Command command, CommandLookup lookup, String refusal) {
        context.machine().refused(caller);
        if (!lookup.isFound()) {
            boolean isDeclared = context.machine().commands().contains(command.name());
            if (!isDeclared && isLoggedIn() && !router.isTaken(command)) {
                error(Faults.message(CommandException.unknown(command)));
                return;
            }
        }
        error(refusal);
    }

    @Override
    public @Nullable String refusal(Command command) {
        return refusal(command, context.commands().lookUp(command));
    }

    private @Nullable String refusal(Command command, CommandLookup lookup) {
        return caller.refusal(command, lookup, () -> collects(command, lookup));
    }

    @Override
    public boolean isLoggedIn() {
        return caller.isLoggedIn();
    }

    @Override
    public String user() {
        return caller.user();
    }

    @Override
    public @Nullable String login(@Nullable String user, byte[] password) {
        Visitor visitor = caller.visitor();
        if (visitor == null) {
            return null;
        }
        String error = visitor.login(user == null ? null : Words.of(user), password, "AUTH");
        long delay = visitor.takeDelay();
        if (delay > 0) {
            pipeline.pause(delay);
        }
        return error;
    }

    @Override
    public void recheck() {
        Visitor visitor = caller.visitor();
        if (visitor != null && (visitor.isExpelled() || (pushed != null && !pushed.isFor(visitor)))) {
            replies.abort();
        }
    }

    /**
     * Whether the client uses RESP2 and may be subscribed, so that it can't tell replies from pub/sub messages.
     * {@link #subscribes} gives the exact answer once the earlier commands have run.
     */
    public boolean mayListenInResp2() {
        return listens && connection.protocol() < 3;
    }

    /** Whether the client has any subscription. Thread-safe. */
    public boolean subscribes() {
        return replies.subscribes();
    }

    /**
     * Routes the command through the state machine only if the state machine does not declare it, because the state
     * machine may mistake the probe for a real command.
     */
    @Override
    public boolean knows(Command command) {
        return context.commands().lookUp(command).isBuiltIn()
                || context.machine().commands().contains(command.name())
                || router.isTaken(command);
    }

    @Override
    public boolean writes(Command command) {
        CommandLookup lookup = context.commands().lookUp(command);
        CommandSpec spec = lookup.spec();
        if (!lookup.isFound()) {
            spec = context.machine().commands().spec(command);
        }
        if (spec == null) {
            return context.machine().commands().specs().isEmpty();
        }
        return spec.flags().contains("write") || spec.flags().contains("may_replicate");
    }

    @Override
    public boolean servesWhileFull(Command command) {
        return context.commands().servesWhileFull(command);
    }

    @Override
    public boolean isBusy() {
        return heldBytes() > 0;
    }

    @Override
    public boolean listens() {
        return listens;
    }

    /** Counts an error reply by its code. Thread-safe. */
    @Override
    public void sentError(String code) {
        context.counters().errors.add(code);
    }

    @Override
    public void reset() {
        setReading(ReadOptions.DEFAULT);
        caller.reset();
        if (listens) {
            listens = false;
            pipeline.enqueueAnyway(Operation.local(replies, sink -> pushed().end()));
        }
    }

    /**
     * Submits a session command, which wraps a state machine command for exactly-once execution.
     *
     * @param command a command with a valid session tag
     * @throws CommandException if the wrapped command is a built-in command
     */
    public void submitInSession(Command command) {
        Command carried = SessionTag.carried(command);
        if (context.commands().lookUp(carried).isBuiltIn()) {
            throw new CommandException(
                    "ERR this command is answered by the node itself: send it outside of the session");
        }
        router.routeInSession(carried, command);
    }

    @Override
    public void submitRouted(Command command, @Nullable Origin origin, long rank) {
        if (!pipeline.isClosed()) {
            taken++;
            router.writeRouted(command, origin, rank);
        }
    }

    /** Submits an internal command that is written to the log. */
    public void write(Command command) {
        router.write(command);
    }

    /** Returns the memory of this connection's commands and buffered replies, in bytes. Thread-safe. */
    @Override
    public long heldBytes() {
        return flow.held();
    }

    @Override
    public long heldBytesAnew() {
        return pipeline.heldBytesAnew();
    }

    @Override
    public void reply(Consumer<ReplySink> respond) {
        pipeline.reply(respond);
    }

    /** Queues a reply that any thread may write, after the replies to earlier commands. */
    public void answer(Consumer<? super Reply> respond, Command command) {
        pipeline.answer(respond, command);
    }

    /** Queues a reply that the state machine thread writes, after the replies to earlier commands. */
    public void answerOnMachine(Consumer<? super Reply> respond, Command command) {
        pipeline.enqueue(Operation.local(replies, sink -> replies.guard().run(sink, respond, command)), command);
    }

    /**
     * Queues a command that changes the connection's subscriptions. The task makes the change and writes one or more
     * replies.
     */
    public void listen(BiConsumer<PushedReplies, ReplySink> task, Command command) {
        if (connection instanceof OneReplyEach) {
            error("ERR '" + command.name() + "' needs a connection to the node's port");
            return;
        }
        listens = true;
        changes.incrementAndGet();
        boolean taken = pipeline.enqueue(
                Operation.local(replies, sink -> {
                    task.accept(pushed(), sink);
                    changes.decrementAndGet();
                }),
                command);
        if (!taken) {
            changes.decrementAndGet();
        }
    }

    /** Returns the subscriptions of this connection. State machine thread only. */
    private PushedReplies pushed() {
        if (pushed == null) {
            pushed = new PushedReplies(
                    replies, machines::push, context.audience().subscriptions(), context.budget());
        }
        return pushed;
    }

    /** Ends all subscriptions of this connection. State machine thread only. */
    private void unsubscribe() {
        if (pushed != null) {
            pushed.end();
        }
    }

    /** Marks a connection that accepts exactly one reply per command and no pushed messages. */
    interface OneReplyEach {}

    /** Starts asynchronous work once all earlier commands are answered, and replies when the work has completed. */
    public void answerLater(Supplier<CompletionStage<Consumer<Reply>>> starter, Command command) {
        pipeline.enqueue(Operation.deferred(replies, starter), command);
    }

    /** Closes the connection without a reply and runs a task, once all earlier commands are answered. */
    public void leave(Runnable task, Command command) {
        answerLater(
                () -> {
                    replies.flushReplies();
                    replies.abort();
                    task.run();
                    return new CompletableFuture<>();
                },
                command);
    }

    /** Queues an error reply, after the replies to earlier commands. */
    public void error(String message) {
        pipeline.error(message);
    }

    /** Sets the default read options for the connection's following commands. */
    public void setReading(ReadOptions options) {
        router.setReading(options);
    }

    /** Whether the client has disconnected. Thread-safe. */
    public boolean hasLeft() {
        return replies.isClosed();
    }

    /** Whether the client has no command in progress. Connection's thread only. */
    @Override
    public boolean isIdle() {
        return pipeline.isIdle();
    }

    /**
     * Submits the command that a preparation has produced; this handler exists only for that command. The command goes
     * straight to the state machine, because the client's permissions for built-in commands were not checked.
     *
     * @param database the database that the original client had selected
     * @param others the number of earlier preparations that led to this preparation
     */
    void submitPrepared(Command command, ReadOptions wanted, int database, int others) {
        caller.select(database);
        replies.preparations = others + 1;
        router.route(command, wanted);
    }

    @Override
    public long highestIndexShown() {
        return replies.publishedIndex();
    }

    @Override
    public void flush() {
        context.counters().commands.add(taken);
        taken = 0;
        pipeline.flush();
    }

    /**
     * Cancels the client's blocked command, so that it does not pop elements that are pushed after the client has left.
     * The connection's thread submits the cancellation, because the state machine thread would submit it later than
     * other clients' pushes.
     */
    private void leaveWaiting() {
        CommandId waiting = replies.waiting;
        if (waiting != null && !waiting.equals(replies.left)) {
            replies.left = waiting;
            machines.cancel(waiting);
        }
        Operation forwarded = replies.waitingAtLeader;
        if (forwarded != null) {
            replicator.abandoned(forwarded);
        }
    }

    /** Whether the client's oldest command is blocked. Thread-safe. */
    @Override
    public boolean isBlocked() {
        return replies.waiting != null || replies.waitingAtLeader != null;
    }

    @Override
    public void unblock(Session other, boolean withError) {
        if (pipeline.isClosed()) {
            return;
        }
        CommandId waiting = other instanceof ClientCommands client ? client.replies.waitingAnywhere() : null;
        if (waiting == null) {
            reply(sink -> sink.integer(0));
        } else {
            write(EngineCommands.unblock(waiting, withError));
        }
    }

    @Override
    public void writable() {
        if (!flow.isIdle()) {
            machines.wake(replies);
        }
    }

    @Override
    public void inputEnded() {
        replies.endInput();
        leaveWaiting();
        machines.wake(replies); // A command of this client may be blocked already.
    }

    @Override
    public void closed() {
        if (!replies.isClosed()) {
            pipeline.close();
            caller.attach(null);
            leaveWaiting();
            context.connections().left(this);
            machines.execute(this::unsubscribe);
            if (isCounted) {
                context.counters().connected.decrementAndGet();
            }
            machines.wake(replies);
        }
    }

    /** Returns the part of the connection that belongs to the state machine thread. */
    ReplyQueue replies() {
        return replies;
    }

    /**
     * Returns the highest log index that a reply has reflected, including replies that are not flushed yet. State
     * machine thread only.
     */
    public long highestIndexWritten() {
        return replies.highestIndexShown;
    }

    /** Returns the objects that all connections of the node share. */
    public ClientContext context() {
        return context;
    }

    /** Returns the runner of the state machine thread. */
    public MachineRunner machines() {
        return machines;
    }

    @Override
    public String toString() {
        return connection.remote();
    }
}
