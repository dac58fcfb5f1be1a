package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.api.spi.SessionDetails;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.ConnectionMemoryView;
import dev.huck.raft.core.engine.ForwardedClient;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.model.entry.SessionTag;
import dev.huck.raft.core.platform.jvm.CommandCallCounter;
import dev.huck.raft.core.platform.jvm.ConnectionBackpressure;
import dev.huck.raft.core.server.acl.AclScope;
import dev.huck.raft.core.server.acl.AclUser;
import dev.huck.raft.core.server.acl.ConnectionPrincipal;
import dev.huck.raft.core.server.acl.Latin1Strings;
import dev.huck.raft.core.server.apply.StateMachineRunner;
import dev.huck.raft.core.server.machine.CommandPosition;
import dev.huck.raft.core.server.machine.InternalLogCommands;
import dev.huck.raft.core.server.pubsub.ClientSubscriptions;
import dev.huck.raft.core.server.queue.QueuedClientCommand;
import dev.huck.raft.core.server.queue.ReplyQueue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands of one client: checks the client's permission for each command, and passes the command to a
 * built-in handler or to the {@link CommandRouter}. Connection's thread only, unless stated otherwise.
 */
public final class ClientHandler
        implements CommandSession, ForwardedClient, ConnectionMemoryView, ConnectionRegistry.RegisteredClient {
    public static final String NO_TRACKING_ERROR =
            "ERR client side caching is not supported by this application: CLIENT TRACKING can only be OFF";

    private final ClientConnection connection;
    private final SharedConnectionContext context;
    private final Replicator replicator;
    private final StateMachineRunner runner;
    private final ConnectionBackpressure backpressure;
    private final ReplyQueue replies;
    private final ConnectionCallerIdentity caller;
    private final boolean isCounted;
    private final CommandPipeline pipeline;
    private final CommandRouter router;
    private final ClientCallObserver calls;

    /** The subscriptions of this connection; null until its first subscription. Set by the state machine thread. */
    private volatile @Nullable ClientSubscriptions subscriptions;
    /** The newest subscription change that waits for the cluster to count it. State machine thread only. */
    private @Nullable QueuedClientCommand lastChangeAwaitingCount;

    /** The group that the client has selected. Only in the default group can it differ from this handler's group. */
    private volatile String selectedGroup;

    private int taken;
    /** Whether the session counts the commands for {@code huck_commands_total}, because it routes them. */
    private boolean isRouted;
    /** Whether the client has sent a subscription or {@code MONITOR} command since its last reset. */
    private boolean listens;
    /** The number of subscription commands that are queued but have not run yet. Thread-safe. */
    private final AtomicInteger pendingSubscriptionChanges = new AtomicInteger();

    public ClientHandler(ClientConnection connection, SharedConnectionContext context, StateMachineRunner runner) {
        this(
                connection,
                context,
                runner,
                0,
                true,
                new ConnectionPrincipal(
                        context.authenticator(), context.group().name(), connection.remote(), connection::description));
        context.connections().register(this);
    }

    /**
     * Creates a handler for the commands that a follower forwards for one of its clients.
     *
     * @param term the only term in which the client's commands may be executed on this node
     */
    static ClientHandler ofRemote(
            ClientConnection connection, SharedConnectionContext context, StateMachineRunner runner, long term) {
        return new ClientHandler(connection, context, runner, term, false, null);
    }

    /**
     * Creates a handler for a client that is connected to this or another node, and has selected this group.
     *
     * @param isTrusted whether the client has all permissions; otherwise {@link #restore} sets its user
     * @param seenIndex the highest log index that the client's earlier replies from this group have reflected
     */
    public static ClientHandler ofRouted(
            ClientConnection connection,
            SharedConnectionContext context,
            StateMachineRunner runner,
            boolean isTrusted,
            long seenIndex) {
        ClientHandler handler = isTrusted
                ? new ClientHandler(connection, context, runner, 0, true, null)
                : new ClientHandler(connection, context, runner);
        handler.replies.highestIndexShown = seenIndex;
        return handler;
    }

    /**
     * Creates a handler for any kind of client.
     *
     * @param principal the client's login state; null to grant all permissions
     */
    ClientHandler(
            ClientConnection connection,
            SharedConnectionContext context,
            StateMachineRunner runner,
            long term,
            boolean isCounted,
            @Nullable ConnectionPrincipal principal) {
        this.connection = connection;
        this.context = context;
        this.replicator = context.replicator();
        this.runner = runner;
        this.backpressure = new ConnectionBackpressure(connection, context.budget());
        this.replies = new ReplyQueue(
                connection, backpressure, context.counters().numbers.incrementAndGet(), term);
        this.pipeline = new CommandPipeline(
                connection, replicator, runner, backpressure, replies, context.metrics(), context.clock());
        this.caller = new ConnectionCallerIdentity(
                connection, replies, runner, context, context.group().name(), principal);
        this.router = new CommandRouter(connection, context, runner, replies, pipeline, caller);
        this.calls = new ClientCallObserver(
                context.counters(), context.current(), context.pubSub(), context.wallClock(), connection);
        this.isCounted = isCounted;
        this.selectedGroup = context.group().name();
        if (isCounted) {
            replies.waitForLeaders();
            context.counters().connected.incrementAndGet();
            context.counters().connections.increment();
        }
    }

    @Override
    public ClientHandler handler() {
        return this;
    }

    /** Returns what the client has chosen for this connection, with the given name and version of RESP. */
    public ConnectionSettings settings(String name, int protocol) {
        ConnectionPrincipal principal = caller.principal();
        return new ConnectionSettings(
                principal == null ? null : principal.currentLogin(),
                name,
                protocol,
                database(),
                caller.isNoTouch(),
                router.isCacheable(),
                router.readOptions());
    }

    /** Returns the settings that a connection has after {@link #reset}. */
    public ConnectionSettings initialSettings() {
        ConnectionPrincipal principal = caller.principalCopy();
        if (principal != null) {
            principal.logout();
        }
        return new ConnectionSettings(
                principal == null ? null : principal.currentLogin(), "", 2, 0, false, true, ReadOptions.DEFAULT);
    }

    /** Applies settings to the following commands, except those that the {@link ClientConnection} provides. */
    public void restore(ConnectionSettings settings) {
        ConnectionPrincipal principal = caller.principal();
        ConnectionPrincipal.Login login = settings.login();
        if (principal != null && login != null) {
            principal.restore(login);
        }
        caller.select(settings.database());
        caller.noTouch(settings.isNoTouch());
        router.setCacheable(settings.isCacheable());
        router.setReadOptions(settings.reads());
    }

    /** Whether the connection has a transaction or a subscription, which would be lost with this handler. Thread-safe. */
    public boolean hasConnectionState() {
        ClientSubscriptions known = subscriptions;
        return caller.hasAttachment()
                || isSubscribed()
                || (known != null && known.counts().monitors());
    }

    /** Whether the client has connected to the port that speaks Redis Cluster. Thread-safe. */
    public boolean isOnClusterPort() {
        return connection.isOnClusterPort();
    }

    /** Shows a command that a shard runs for this client to this node's {@code MONITOR} clients. */
    public void monitor(Command command) {
        calls.monitor(command, CommandLookup.NOT_FOUND, 0);
    }

    /** Returns the state machine's view of the client. */
    public Caller caller() {
        return caller;
    }

    /** Returns the view that the state machine of the given group has of the client. */
    public Caller callerIn(String group) {
        ConnectionPrincipal principal = caller.principal();
        ConnectionCallerIdentity view = new ConnectionCallerIdentity(
                connection, replies, runner, context, group, principal == null ? null : principal.copyFor(group));
        view.select(database());
        return view;
    }

    /** Notes the client's group, so that the client is disconnected if its user loses that group. Thread-safe. */
    public void onGroupSelected(String group) {
        selectedGroup = group;
    }

    /** Returns the connection's user if group rules restrict that user; otherwise null. */
    public @Nullable AclUser userWithGroupRules() {
        ConnectionPrincipal principal = caller.principal();
        return principal == null ? null : principal.userWithGroupRules();
    }

    /** Returns a supplier of in-process clients that act as the connection's current user. */
    public Supplier<Client> clientsOfCurrentUser() {
        return router.clientsOfCurrentUser();
    }

    /** Ends the client's blocked command, and returns a stage that tells whether a command was blocked. Thread-safe. */
    public CompletionStage<Boolean> unblockSelf(boolean withError) {
        CommandPosition waiting = replies.blockedCommandAnywhere();
        return waiting == null
                ? CompletableFuture.completedFuture(false)
                : runner.write(InternalLogCommands.unblock(waiting, withError))
                        .thenApply(result -> result.equals(new Result.Int(1)));
    }

    @Override
    public void submit(Command command) {
        submit(command, ReadOptions.DEFAULT);
    }

    /**
     * Submits a command with its own read options.
     *
     * @param options the read options; unset options are taken from the connection's defaults
     */
    @Override
    public void submit(Command command, ReadOptions options) {
        if (pipeline.isClosed()) {
            return;
        }
        taken++;
        CommandLookup lookup = context.commands().lookUp(command);
        pipeline.countAs(isCounted ? calls.counterOf(command, lookup) : null);
        submit(command, lookup, options);
        pipeline.countAs(null);
    }

    private void submit(Command command, CommandLookup lookup, ReadOptions options) {
        if (mustWaitForStartup(command)) {
            error(StateMachineRunner.STARTING_ERROR);
            return;
        }
        String refusal = refusal(command, lookup);
        if (refusal != null) {
            refuse(command, lookup, refusal);
            return;
        }
        if (isCounted) {
            calls.monitor(command, lookup, database());
        }
        if (mayBeSubscribedInResp2()
                && isSubscribed()
                && pendingSubscriptionChanges.get() == 0
                && !lookup.hasFlag("while_subscribed")) {
            error("ERR Can't execute '" + command.name() + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT /"
                    + " RESET are allowed in this context");
        } else if (lookup.isFound() ? !submitToNode(command, lookup, options) : !submitAsGroupCommand(command)) {
            router.route(command, options);
        }
    }

    /**
     * Handles a state machine's command that stands for a {@code RAFT GROUP} command.
     *
     * @return false for any other command
     */
    private boolean submitAsGroupCommand(Command command) {
        UnaryOperator<Command> translation = context.commands().groupCommand(command.name());
        if (translation == null) {
            return false;
        }
        try {
            CommandSpec spec = context.machine().commands().spec(command);
            if (spec != null) {
                spec.accept(command);
            }
            return context.commands().submit(this, translation.apply(command));
        } catch (RuntimeException e) {
            error(ApplicationErrors.inRouting(command, e));
            return true;
        }
    }

    /**
     * Handles a command of the node or its transport. The state machine gets the command instead if it queues the command in this
     * connection's transaction.
     *
     * @return false if the command was not handled
     */
    private boolean submitToNode(Command command, CommandLookup lookup, ReadOptions options) {
        try {
            if (caller.attachment() != null && isQueuedByMachine(command, lookup)) {
                router.route(command, options);
                return true;
            }
        } catch (CommandException e) {
            error(ApplicationErrors.message(e));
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
            return caller.attachment() != null && isQueuedByMachine(command, lookup);
        } catch (CommandException e) {
            return true;
        }
    }

    private boolean isQueuedByMachine(Command command, CommandLookup lookup) {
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
        return caller.selectedDatabase();
    }

    private void refuse(Command command, CommandLookup lookup, String refusal) {
        context.machine().refused(caller);
        if (!lookup.isFound()) {
            boolean isDeclared = context.machine().commands().contains(command.name());
            if (!isDeclared && isLoggedIn() && !router.isRecognized(command)) {
                error(ApplicationErrors.message(CommandException.unknown(command)));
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
        ConnectionPrincipal principal = caller.principal();
        if (principal == null) {
            return null;
        }
        String error = principal.login(user == null ? null : Latin1Strings.of(user), password, "AUTH");
        long delay = principal.takeDelay();
        if (delay > 0) {
            pipeline.pause(delay);
        }
        return error;
    }

    @Override
    public void recheckPermissions() {
        ConnectionPrincipal principal = caller.principal();
        if (principal != null
                && (principal.isUserDeleted()
                        || principal.hasLostGroup(selectedGroup)
                        || (subscriptions != null && !subscriptions.isPermittedFor(principal)))) {
            replies.abort();
        }
    }

    @Override
    public boolean disconnectIfUserIs(String user) {
        ConnectionPrincipal principal = caller.principal();
        if (principal == null || !principal.name().equals(Latin1Strings.of(user))) {
            return false;
        }
        replies.abort();
        return true;
    }

    /**
     * Whether the client uses RESP2 and may be subscribed, so that it can't tell replies from pub/sub messages.
     * {@link #isSubscribed} gives the exact answer once the earlier commands have run.
     */
    public boolean mayBeSubscribedInResp2() {
        return listens && connection.protocol() < 3;
    }

    /** Whether the client has any subscription. Thread-safe. */
    @Override
    public boolean isSubscribed() {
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
                || router.isRecognized(command);
    }

    @Override
    public boolean writes(Command command) {
        return writes(command, context.machine());
    }

    /** Like {@link #writes(Command)}, for the given state machine. */
    public boolean writes(Command command, Machine machine) {
        CommandLookup lookup = context.commands().lookUp(command);
        CommandSpec spec = lookup.spec();
        if (!lookup.isFound()) {
            spec = machine.commands().spec(command);
        }
        if (spec == null) {
            return machine.commands().specs().isEmpty();
        }
        return spec.flags().contains("write") || spec.flags().contains("may_replicate");
    }

    /** {@code PING} waits too, because tools take its reply as the sign that the node has started. */
    @Override
    public boolean mustWaitForStartup(Command command) {
        return runner.isStarting()
                && switch (command.name()) {
                    case "info", "auth", "hello", "select", "quit" -> false;
                    case "client" -> command.count() == 0 || !(command.is(0, "setname") || command.is(0, "setinfo"));
                    case "raft" -> command.count() == 0 || !command.is(0, "ready");
                    default -> true;
                };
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

    @Override
    public boolean track(@Nullable TrackingOptions options) {
        if (options == null) {
            stopTracking();
            reply(ReplySink::ok);
            return true;
        }
        if (!context.machine().reportsKeys()) {
            error(NO_TRACKING_ERROR);
            return false;
        }
        ConnectionPrincipal principal = caller.principal();
        router.setTracking(true);
        pipeline.enqueueBarrier(QueuedClientCommand.local(replies, sink -> {
            runner.startTracking(replies, options, key -> principal == null || principal.mayReadKey(key));
            sink.ok();
        }));
        return true;
    }

    private void stopTracking() {
        if (router.isTracking()) {
            router.setTracking(false);
            pipeline.enqueueMandatory(QueuedClientCommand.local(
                    replies, sink -> runner.keyTracker().stop(replies)));
        }
    }

    @Override
    public void setCacheable(boolean isCacheable) {
        router.setCacheable(isCacheable);
    }

    /** Counts an error reply by its code. Thread-safe. */
    @Override
    public void sentError(String code) {
        context.counters().errors.add(code);
    }

    @Override
    public void handled(Command command, long nanos, @Nullable String error) {
        CommandLookup lookup = context.commands().lookUp(command);
        CommandCallCounter counter = calls.counterOf(command, lookup);
        if (counter != null) {
            counter.countOnConnectionThread(nanos, error);
            calls.monitor(command, lookup, database());
        }
    }

    /** Returns the Redis version that matches the commands that the cluster has enabled. Thread-safe. */
    @Override
    public String redisVersion() {
        return context.machine().redisVersion(runner.versionInUse());
    }

    @Override
    public boolean hasUser(String name) {
        return context.authenticator().user(Latin1Strings.of(name)) != null;
    }

    @Override
    public void noTouch(boolean isOn) {
        caller.noTouch(isOn);
    }

    @Override
    public SessionDetails details() {
        ClientSubscriptions known = subscriptions;
        ClientSubscriptions.Counts counts = known == null ? ClientSubscriptions.Counts.NONE : known.counts();
        Caller.Transaction transaction = caller.transaction();
        return new SessionDetails(
                counts.channels(),
                counts.patterns(),
                counts.shardChannels(),
                counts.monitors(),
                caller.isNoTouch(),
                transaction == null ? -1 : transaction.queuedCommands(),
                transaction == null ? 0 : transaction.watchedKeys(),
                caller.attachmentBytes(),
                heldBytes());
    }

    @Override
    public void reset() {
        setReadOptions(ReadOptions.DEFAULT);
        caller.reset();
        stopTracking();
        if (listens) {
            listens = false;
            pipeline.enqueueMandatory(QueuedClientCommand.deferred(replies, () -> {
                unsubscribe();
                return runner.subscriberReporter().whenReported().thenApply(counted -> ClientHandler::writeNothing);
            }));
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
        Command meant = caller.asGroupCommand(carried);
        if (meant != null && changesNothing(meant)) {
            context.commands().submit(this, meant);
            return;
        }
        if (meant != null || context.commands().lookUp(carried).isBuiltIn()) {
            throw new CommandException(
                    "ERR this command is answered by the node itself: send it outside of the session");
        }
        pipeline.countAs(isCounted ? calls.counterOf(carried, CommandLookup.NOT_FOUND) : null);
        router.routeInSession(carried, command);
    }

    /** Whether a {@code RAFT GROUP} command changes neither a group nor the connection's choice of a group. */
    private boolean changesNothing(Command groupCommand) {
        CommandSpec spec = context.commands().lookUp(groupCommand).spec();
        AclScope scope = AclScope.of(spec, groupCommand, null);
        return !scope.needsAllGroups()
                && (scope.group() == null || caller.group().equals(scope.group()));
    }

    @Override
    public void submitRouted(Command command, @Nullable CommandOrigin origin, long rank) {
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
        return backpressure.reservedBytes();
    }

    @Override
    public long recomputeHeldBytes() {
        return pipeline.recomputeHeldBytes();
    }

    @Override
    public void reply(Consumer<ReplySink> respond) {
        pipeline.reply(respond);
    }

    @Override
    public void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond) {
        answerLater(
                () -> context.cluster()
                        .askPeerTransports(command)
                        .thenApply(answers -> reply -> respond.accept(answers, reply)),
                command);
    }

    /** Queues a reply that any thread may write, after the replies to earlier commands. */
    public void answer(Consumer<? super Reply> respond, Command command) {
        pipeline.answer(respond, command);
    }

    /** Queues a reply that the state machine thread writes, after the replies to earlier commands. */
    public void answerOnMachineThread(Consumer<? super Reply> respond, Command command) {
        pipeline.enqueue(
                QueuedClientCommand.local(replies, sink -> replies.guard().run(sink, respond, command)), command);
    }

    /**
     * Queues a command that changes the connection's subscriptions. The task makes the change, whose confirmations
     * are sent once the cluster counts the change. The connection's later commands wait until then.
     */
    public void changeSubscriptions(Consumer<ClientSubscriptions> task, Command command) {
        if (SingleReplyConnection.includes(connection)) {
            error("ERR '" + command.name() + "' needs a connection to the node's port");
            return;
        }
        listens = true;
        pendingSubscriptionChanges.incrementAndGet();
        SubscriptionChange change = new SubscriptionChange(task);
        if (pipeline.enqueuePrepared(change.operation, command)) {
            pipeline.flush();
            runner.execute(change::runIfPreviousAwaitsCount);
        } else {
            pendingSubscriptionChanges.decrementAndGet();
        }
    }

    /** A queued command that changes the connection's subscriptions. Its methods run on the state machine thread. */
    private final class SubscriptionChange {
        private final Consumer<ClientSubscriptions> task;
        private final QueuedClientCommand operation = QueuedClientCommand.deferred(replies, this::answer);
        private boolean hasRun;
        /** Completes when the cluster counts the change; null until the change waits for that. */
        private @Nullable CompletionStage<Void> counted;

        SubscriptionChange(Consumer<ClientSubscriptions> task) {
            this.task = task;
            operation.changesSubscriptions = true;
        }

        /**
         * Makes the change without waiting for the previous change's confirmation. A client such as Celery sends
         * {@code SUBSCRIBE} directly after {@code UNSUBSCRIBE}, and expects messages before it has read a reply.
         */
        void runIfPreviousAwaitsCount() {
            QueuedClientCommand previous = lastChangeAwaitingCount;
            if (!hasRun
                    && previous != null
                    && previous.next == operation
                    && !replies.isClosed()
                    && subscriptions().startNextGroup()) {
                run();
                var unused = awaitCount();
            }
        }

        private void run() {
            hasRun = true;
            subscriptions().holdMessages();
            task.accept(subscriptions());
            pendingSubscriptionChanges.decrementAndGet();
        }

        private CompletionStage<Void> awaitCount() {
            if (counted == null) {
                lastChangeAwaitingCount = operation;
                counted = runner.subscriberReporter().whenReported();
            }
            return counted;
        }

        /** Starts the reply, when the command is at the head of the queue. */
        private CompletionStage<Consumer<Reply>> answer() {
            if (replies.isClosed()) {
                return CompletableFuture.completedFuture(ClientHandler::writeNothing);
            }
            if (!hasRun) {
                run();
                // Of pipelined changes only the last one waits, so that they share log entries.
                QueuedClientCommand next = operation.next;
                if (next != null && next.changesSubscriptions && subscriptions().canHoldMore()) {
                    return CompletableFuture.completedFuture(ClientHandler::writeNothing);
                }
            }
            return awaitCount().thenApply(done -> {
                if (lastChangeAwaitingCount == operation) {
                    lastChangeAwaitingCount = null;
                }
                subscriptions().releaseFirstGroup();
                return ClientHandler::writeNothing;
            });
        }
    }

    /** Returns the subscriptions of this connection. State machine thread only. */
    private ClientSubscriptions subscriptions() {
        if (subscriptions == null) {
            subscriptions = new ClientSubscriptions(
                    replies, runner::push, context.pubSub().subscriptions(), context.budget());
        }
        return subscriptions;
    }

    /** Ends all subscriptions of this connection, and its tracking. State machine thread only. */
    private void unsubscribe() {
        runner.keyTracker().stop(replies);
        if (subscriptions != null) {
            subscriptions.unsubscribeAll();
        }
    }

    /** Starts asynchronous work once all earlier commands are answered, and replies when the work has completed. */
    public void answerLater(Supplier<CompletionStage<Consumer<Reply>>> starter, Command command) {
        pipeline.enqueue(QueuedClientCommand.deferred(replies, starter), command);
    }

    /** Closes the connection without a reply and runs a task, once all earlier commands are answered. */
    public void closeThenRun(Runnable task, Command command) {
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
    public void setReadOptions(ReadOptions options) {
        router.setReadOptions(options);
    }

    /** Whether the client has disconnected. Thread-safe. */
    public boolean isDisconnected() {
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
     * @param depth the number of earlier preparations that led to this preparation
     */
    void submitPrepared(Command command, ReadOptions options, int database, int depth) {
        caller.select(database);
        replies.preparationDepth = depth + 1;
        router.route(command, options);
    }

    @Override
    public long highestIndexShown() {
        return replies.publishedIndex();
    }

    /** Leaves the counting of further commands to the session, which also sees those for other groups. */
    public void onRoutingStarted() {
        context.counters().commands.add(taken);
        isRouted = true;
    }

    @Override
    public void flush() {
        if (!isRouted) {
            context.counters().commands.add(taken);
        }
        taken = 0;
        pipeline.flush();
    }

    /**
     * Cancels the client's blocked command, so that it does not pop elements that are pushed after the client has left.
     * The connection's thread submits the cancellation, because the state machine thread would submit it later than
     * other clients' pushes.
     */
    private void cancelBlockedCommand() {
        CommandPosition waiting = replies.blockedCommand;
        if (waiting != null && !waiting.equals(replies.blockedWhenClientLeft)) {
            replies.blockedWhenClientLeft = waiting;
            runner.cancel(waiting);
        }
        QueuedClientCommand forwarded = replies.blockedAtLeader;
        if (forwarded != null) {
            replicator.onClientLeft(forwarded);
        }
    }

    /** Whether the client's oldest command is blocked. Thread-safe. */
    @Override
    public boolean isBlocked() {
        return replies.blockedCommand != null || replies.blockedAtLeader != null;
    }

    @Override
    public void unblock(Session other, boolean withError) {
        if (pipeline.isClosed()) {
            return;
        }
        CommandPosition waiting =
                other instanceof CommandSession client && client.handler() instanceof ClientHandler handler
                        ? handler.replies.blockedCommandAnywhere()
                        : null;
        if (waiting == null) {
            reply(sink -> sink.integer(0));
        } else {
            write(InternalLogCommands.unblock(waiting, withError));
        }
    }

    @Override
    public void writable() {
        if (!backpressure.isIdle()) {
            runner.wake(replies);
        }
    }

    @Override
    public void inputEnded() {
        replies.endInput();
        cancelBlockedCommand();
        runner.wake(replies); // A command of this client may be blocked already.
    }

    @Override
    public void closed() {
        if (!replies.isClosed()) {
            pipeline.close();
            caller.attach(null);
            cancelBlockedCommand();
            context.connections().unregister(this);
            runner.execute(this::unsubscribe);
            if (isCounted) {
                context.counters().connected.decrementAndGet();
            }
            runner.wake(replies);
        }
    }

    /** Returns the part of the connection that belongs to the state machine thread. */
    public ReplyQueue replies() {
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
    public SharedConnectionContext context() {
        return context;
    }

    /** Returns the runner of the state machine thread. */
    public StateMachineRunner runner() {
        return runner;
    }

    @Override
    public String toString() {
        return connection.remote();
    }

    private static void writeNothing(Reply reply) {}
}
