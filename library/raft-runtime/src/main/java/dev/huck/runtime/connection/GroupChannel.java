package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.apply.StateMachineStartup;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.entry.SessionId;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.pubsub.ClientSubscriptions;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedLocalCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.user.AclScope;
import dev.huck.runtime.user.ConnectionPrincipal;
import dev.huck.runtime.user.LoginName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's commands in one group on this node. Passes each command to a built-in handler or to the state machine, and
 * queues the replies in order. Connection's thread only, unless stated otherwise.
 */
public final class GroupChannel implements ClientChannels, ForwardedClient, ConnectionRegistry.RegisteredClient {
    private final ClientConnection connection;
    private final SharedConnectionContext context;
    private final StateMachineRunner runner;
    private final ConnectionBackpressure backpressure;
    private final ReplyQueue replies;
    private final CommandResolver resolver;
    private final ConnectionCallerIdentity caller;
    private final CommandPipeline pipeline;
    private final ChannelSubscriptions subscriptions;
    private final StandingRequests standing;
    private final MachineCommandQueuer queuer;
    private final ClientCallObserver calls;
    private final boolean isExternal;
    private final Predicate<Command> isInTransaction = this::collects;
    private boolean sessionsHaveOwners;

    /**
     * Opens a channel.
     *
     * @param term for a follower's client, the only term in which its commands may be executed on this node; otherwise 0
     * @param principal a user of the client's connection; null to grant all permissions
     */
    GroupChannel(
            ClientConnection connection,
            SharedConnectionContext context,
            StateMachineRunner runner,
            ClientKind kind,
            long term,
            @Nullable ConnectionPrincipal principal) {
        this.connection = connection;
        this.context = context;
        this.runner = runner;
        this.backpressure = new ConnectionBackpressure(connection, context.budget());
        this.replies = new ReplyQueue(
                connection, backpressure, context.counters().numbers.incrementAndGet(), term);
        this.resolver = new CommandResolver(context);
        this.pipeline = new CommandPipeline(
                context.proposer(), runner, backpressure, replies, context.metrics(), context.clock());
        this.subscriptions = new ChannelSubscriptions(
                context.pubSub(), context.budget(), runner, replies, pipeline, this::clusterNode);
        this.caller = new ConnectionCallerIdentity(
                connection, replies, runner, context, context.group().name(), principal);
        this.standing = new StandingRequests(replies);
        this.queuer = new MachineCommandQueuer(context, runner, replies, pipeline, caller, subscriptions);
        this.calls = new ClientCallObserver(
                context.counters(), context.current(), context.pubSub(), context.wallClock(), connection);
        this.isExternal = kind == ClientKind.EXTERNAL;
        if (isExternal) {
            replies.client.waitForLeaders();
            context.counters().connected.incrementAndGet();
            context.counters().connections.increment();
        }
    }

    /**
     * Opens a further channel of a client whose session is on this or another node.
     *
     * @param isTrusted whether the client has all permissions
     * @param seenIndex the highest log index that the client's earlier replies from this group have reflected
     */
    public static GroupChannel open(
            ClientConnection connection,
            SharedConnectionContext context,
            StateMachineRunner runner,
            boolean isTrusted,
            long seenIndex) {
        ConnectionPrincipal principal =
                isTrusted ? null : context.newPrincipal(connection.remote(), connection::description);
        GroupChannel channel = new GroupChannel(connection, context, runner, ClientKind.EXTERNAL, 0, principal);
        channel.replies.reads.onIndexShown(seenIndex);
        if (principal != null) {
            context.connections().register(channel);
        }
        return channel;
    }

    // ---- commands

    /** Makes the settings apply to the following commands, and returns this channel. */
    public GroupChannel using(ConnectionSettings settings) {
        caller.use(settings);
        return this;
    }

    /** Looks a command up in this group's table. */
    public CommandLookup lookUp(Command command) {
        return context.commands().lookUp(command);
    }

    /** Finds the description of a command, and checks the permissions of the client's user. */
    public ResolvedCommand resolve(Command command, CommandLookup lookup) {
        return resolver.resolve(command, lookup, caller.principal(), isInTransaction);
    }

    @Override
    public void submit(Command command, CommandLookup lookup, ReadOptions options, ConnectionSettings settings) {
        if (!pipeline.isClosed()) {
            using(settings).submit(resolve(command, lookup), options);
        }
    }

    @Override
    public void submit(Command command, ReadOptions options) {
        context.counters().commands.increment();
        submit(command, lookUp(command), options, ConnectionSettings.INITIAL);
    }

    /** Submits a command that the client's router has resolved, and whose memory that router has reserved. */
    public void submitReserved(ResolvedCommand resolved, ReadOptions options) {
        if (!pipeline.isClosed()) {
            pipeline.setReserved(true);
            submit(resolved, options);
            pipeline.setReserved(false);
        }
    }

    /** Submits one shard's part of a split command, which is wrapped with a {@link PartTag}. */
    public void submitPart(Command tagged, ReadOptions options) {
        if (!pipeline.isClosed()) {
            Command part = context.group().isShard() ? PartTag.unwrap(tagged) : tagged;
            submit(resolve(part, lookUp(part)), tagged, options);
        }
    }

    private void submit(ResolvedCommand resolved, ReadOptions options) {
        submit(resolved, resolved.command(), options);
    }

    /** @param whole what goes into the log if the command is a write of the state machine */
    private void submit(ResolvedCommand resolved, Command whole, ReadOptions options) {
        Command command = resolved.command();
        CommandLookup lookup = resolved.lookup();
        String refusal = resolved.refusal();
        pipeline.countAs(isExternal ? calls.counterOf(resolved) : null);
        if (mustWaitForStartup(command)) {
            error(StateMachineStartup.STARTING_ERROR);
        } else if (refusal != null) {
            refuse(command, lookup, refusal);
        } else if (staysSubscribedInResp2() && !lookup.hasFlag("while_subscribed")) {
            error("ERR Can't execute '" + command.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT /"
                    + " RESET are allowed in this context");
        } else {
            if (isExternal) {
                calls.monitor(resolved, caller.settings().database());
            }
            if (lookup.isFound()) {
                reportDatabase(caller.settings().database(), command.name());
            }
            if (lookup.isFound() ? !submitToNode(command, lookup, options) : !submitAsGroupCommand(resolved)) {
                queuer.route(command, whole, options);
                requireUntilAnswered(queuer.takeWaiting(), command);
            }
        }
        pipeline.countAs(null);
    }

    /** Makes a command that may wait for long end when its user loses the right to it. */
    private void requireUntilAnswered(@Nullable QueuedClientCommand operation, Command command) {
        if (operation != null) {
            requireUntilAnswered(operation, command, user -> true);
        }
    }

    private void requireUntilAnswered(
            QueuedClientCommand operation, Command command, Predicate<ConnectionPrincipal> alsoNeeded) {
        ConnectionPrincipal user = caller.principal();
        if (user != null) {
            standing.addCommand(
                    operation,
                    () -> resolver.resolve(command, user, any -> false).refusal() == null && alsoNeeded.test(user));
        }
    }

    /** Thread-safe. */
    StandingRequests standingRequests() {
        return standing;
    }

    /** Tells the state machine that the node answers a command of a client in a database. */
    void reportDatabase(int database, String command) {
        if (database != 0) {
            RedisHooks.of(context.machine()).databaseUsed(caller, database, command);
        }
    }

    /** Handles a state machine's command that stands for a {@code RAFT GROUP} command; returns false for any other. */
    private boolean submitAsGroupCommand(ResolvedCommand resolved) {
        Command command = resolved.command();
        UnaryOperator<Command> translation = resolved.lookup().translation();
        if (translation == null) {
            return false;
        }
        try {
            CommandSpec spec = resolved.spec();
            if (spec != null) {
                spec.accept(command);
            }
            return context.commands().submit(this, translation.apply(command));
        } catch (RuntimeException e) {
            error(ApplicationErrors.escaped(context.machine(), ApplicationErrors.inRouting(command, e)));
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
                queuer.route(command, options);
                return true;
            }
        } catch (CommandException e) {
            error(ApplicationErrors.escaped(context.machine(), ApplicationErrors.message(e)));
            return true;
        }
        return lookup.isBuiltIn() && context.commands().submit(this, command);
    }

    /** Whether the state machine would queue or reject the command, because this channel has a transaction. */
    boolean collects(Command command) {
        try {
            return caller.attachment() != null && isQueuedByMachine(command, lookUp(command));
        } catch (CommandException e) {
            return true;
        }
    }

    private boolean isQueuedByMachine(Command command, CommandLookup lookup) {
        return !lookup.hasFlag("never_queued")
                && RedisHooks.of(context.machine()).takes(caller, command);
    }

    private void refuse(Command command, CommandLookup lookup, String refusal) {
        RedisHooks.of(context.machine()).refused(caller);
        if (!lookup.isFound()) {
            boolean isDeclared = context.machine().commands().contains(command.name());
            if (!isDeclared && caller.isLoggedIn() && !queuer.isRecognized(command)) {
                error(ApplicationErrors.message(CommandException.unknown(command)));
                return;
            }
        }
        error(refusal);
    }

    /** Whether the state machine recognizes a command when it routes the command. */
    boolean isRecognized(Command command) {
        return queuer.isRecognized(command);
    }

    /** Whether a user may select a group, by {@code RAFT GROUP USE} or in the state machine's own words. */
    boolean maySelect(ConnectionPrincipal user, String group) {
        return Stream.concat(
                        Stream.of(Command.of("raft", "group", "use", group)),
                        context.machine().groupCommands().keySet().stream().map(name -> Command.of(name, group)))
                .anyMatch(command -> group.equals(lookUp(command).selectedGroup()) && resolver.mayRun(command, user));
    }

    /** {@code PING} waits too, because tools take its reply as the sign that the node has started. */
    boolean mustWaitForStartup(Command command) {
        return runner.startup().isStarting()
                && switch (command.name()) {
                    case "info", "select", "quit" -> false;
                    // The node has no other groups yet.
                    case "auth" -> command.count() == 2 && LoginName.mayNameGroup(command.string(0));
                    case "hello" -> command.count() > 3 && LoginName.mayNameGroup(command.string(2));
                    case "client" -> command.count() == 0 || !(command.is(0, "setname") || command.is(0, "setinfo"));
                    case "raft" -> command.count() == 0 || !command.is(0, "ready");
                    default -> true;
                };
    }

    /**
     * Submits a session command, which wraps a state machine command for exactly-once execution.
     *
     * @param command a command with a valid session tag
     * @throws CommandException if the wrapped command is a built-in command
     */
    public void submitInSession(Command command) {
        Command carried = SessionTag.carried(command);
        CommandLookup lookup = lookUp(carried);
        Command meant = lookup.asGroupCommand(carried);
        if (meant != null && changesNothing(meant)) {
            context.commands().submit(this, meant);
            return;
        }
        if (meant != null || lookup.isBuiltIn()) {
            throw new CommandException(
                    "ERR this command is answered by the node itself: send it outside of the session");
        }
        pipeline.countAs(isExternal ? calls.counterOfCarried(carried) : null);
        long user = caller.userHash();
        queuer.routeInSession(carried, user == SessionId.DEFAULT_USER ? command : withUser(command, user));
        requireUntilAnswered(queuer.takeWaiting(), carried);
    }

    /** Submits a command that opens, closes or otherwise changes a session of the client's user. */
    public void changeSession(Command command) {
        sessionsHaveOwners = false; // A member that goes back to an earlier release lowers the version.
        write(withUser(command, caller.userHash()));
    }

    /** The log's newest version counts, because a replica forwards writes while it replays earlier entries. */
    private Command withUser(Command sessionCommand, long user) {
        sessionsHaveOwners =
                sessionsHaveOwners || context.cluster().status().configuration().protocol() >= SessionId.OWNER_PROTOCOL;
        return sessionsHaveOwners ? SessionId.addUser(sessionCommand, user) : sessionCommand;
    }

    /** Whether a {@code RAFT GROUP} command changes neither a group nor the connection's choice of a group. */
    private boolean changesNothing(Command groupCommand) {
        CommandSpec spec = lookUp(groupCommand).spec();
        AclScope scope = AclScope.of(spec, groupCommand, null);
        return !scope.needsAllGroups()
                && (scope.group() == null || caller.group().equals(scope.group()));
    }

    @Override
    public void submitRouted(Command command, @Nullable CommandOrigin origin, long rank) {
        if (!pipeline.isClosed()) {
            context.counters().commands.increment();
            queuer.writeRouted(command, origin, rank);
        }
    }

    /** Submits an internal command that is written to the log. */
    public void write(Command command) {
        queuer.write(command);
    }

    /**
     * Submits the command that a preparation has produced; this channel exists only for that command. The command goes
     * straight to the state machine, because the client's permissions for built-in commands were not checked.
     *
     * @param depth the number of earlier preparations that led to this preparation
     */
    void submitPrepared(Command command, ReadOptions options, int depth) {
        replies.client.setPreparationDepth(depth + 1);
        queuer.route(command, options);
    }

    // ---- replies

    @Override
    public void answer(Consumer<GroupChannel> operation, ConnectionSettings settings) {
        if (!pipeline.isClosed()) {
            operation.accept(using(settings));
        }
    }

    @Override
    public void reply(Consumer<ReplySink> respond, ConnectionSettings settings) {
        using(settings).reply(respond);
    }

    @Override
    public void observeReply(ReplyObserver observer, ConnectionSettings settings) {
        reply(sink -> observer.onReply(sink.lastError()));
    }

    /** Queues a reply that needs no memory, after the replies to earlier commands. */
    public void reply(Consumer<ReplySink> respond) {
        pipeline.reply(respond);
    }

    /** Queues a reply that any thread may write, after the replies to earlier commands. */
    public void answer(Consumer<? super Reply> respond, Command command) {
        pipeline.answer(null, respond, command);
    }

    /** Queues a reply that the state machine thread writes, after the replies to earlier commands. */
    public void answerOnMachineThread(Consumer<? super Reply> respond, Command command) {
        pipeline.enqueue(new QueuedLocalCommand(replies, sink -> replies.guard().run(sink, respond, command)), command);
    }

    /** Starts asynchronous work once all earlier commands are answered, and replies when the work has completed. */
    public void answerLater(Supplier<CompletionStage<Consumer<Reply>>> starter, Command command) {
        pipeline.enqueue(QueuedLocalCommand.deferred(replies, starter), command);
    }

    /**
     * Like {@link #answerLater}, for work that waits for data. The client is disconnected if its user loses the right to the command.
     *
     * @param alsoNeeded what the command has required beyond its specification
     */
    public void answerWhilePermitted(
            Supplier<CompletionStage<Consumer<Reply>>> starter,
            Command command,
            Predicate<ConnectionPrincipal> alsoNeeded) {
        QueuedClientCommand operation = QueuedLocalCommand.deferred(replies, starter);
        if (pipeline.enqueue(operation, command)) {
            requireUntilAnswered(operation, command, alsoNeeded);
        }
    }

    /** Like {@link #answerLater}, for work that writes: the client's later commands wait for the reply. */
    public void answerInOrder(Supplier<CompletionStage<Consumer<Reply>>> starter, Command command) {
        pipeline.enqueuePrepared(QueuedLocalCommand.deferred(replies, starter), command);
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

    /**
     * Stops writing straight to the client once the earlier commands are answered, because the client needs a second group.
     *
     * @param receiver gets all further output
     * @param then runs when the earlier replies are flushed, so that another thread may write to the client
     */
    public void redirectReplies(ClientConnection receiver, Runnable then) {
        reply(sink -> {
            replies.redirect(receiver);
            then.run();
        });
    }

    @Override
    public void pause(long nanos) {
        pipeline.pause(nanos);
    }

    // ---- subscriptions and tracking

    /**
     * Queues a command that changes the client's subscriptions. The task makes the change, whose confirmations are sent
     * once the cluster counts the change. The client's later commands wait until then.
     */
    public void changeSubscriptions(Consumer<ClientSubscriptions> task, Command command) {
        if (SingleReplyConnection.includes(connection)) {
            error("ERR '" + command.name() + "' needs a connection to the node's port");
        } else if (context.pubSub().isRemoved() && command.name().matches("[ps]?subscribe")) {
            error("CLUSTERDOWN this node is not a member of the cluster, and gets no messages: use another node");
        } else {
            requireUntilAnswered(subscriptions.change(task, command), command);
        }
    }

    @Override
    public void track(ConnectionSettings settings) {
        using(settings).track(settings.tracking());
    }

    /** Turns tracking on, or off for null, and replies. */
    public void track(RedisSession.@Nullable TrackingOptions options) {
        subscriptions.track(options, caller::principal);
    }

    @Override
    public void reset(ConnectionSettings settings) {
        using(settings).caller.attach(null);
        subscriptions.reset();
    }

    @Override
    public boolean listens() {
        return subscriptions.listens();
    }

    /**
     * Whether the client uses RESP2 and may be subscribed, so that it can't tell replies from pub/sub messages.
     * {@link #isSubscribed} gives the exact answer once the earlier commands have run.
     */
    public boolean mayBeSubscribedInResp2() {
        return listens() && caller.settings().protocol() < 3;
    }

    /** Whether the client uses RESP2 and is subscribed, and none of its unanswered commands can change that. */
    public boolean staysSubscribedInResp2() {
        return mayBeSubscribedInResp2() && subscriptions.staysSubscribed();
    }

    @Override
    public boolean isSubscribed() {
        return replies.subscribes();
    }

    /** Whether the client has a transaction or a subscription, which would be lost with this channel. Thread-safe. */
    public boolean hasConnectionState() {
        return caller.hasAttachment()
                || isSubscribed()
                || subscriptions.counts().monitors();
    }

    // ---- the client

    /** Returns the connection for which this channel was opened. */
    public ClientConnection client() {
        return connection;
    }

    /** Returns the state machine's view of the client. */
    public ConnectionCallerIdentity caller() {
        return caller;
    }

    /** Returns the counters of the client's commands. */
    public ClientCallObserver calls() {
        return calls;
    }

    @Override
    public void recheckPermissions() {
        ConnectionPrincipal user = caller.principal();
        if (user != null && !isPermittedFor(user)) {
            replies.abort();
        }
    }

    /** Whether the user still exists, and may keep this channel's subscriptions and standing requests. State machine thread only. */
    boolean isPermittedFor(ConnectionPrincipal user) {
        return !user.isUserDeleted()
                && subscriptions.arePermittedFor(
                        user, command -> user.mayRun(resolver.lookUp(command).spec(), command))
                && standing.arePermitted();
    }

    @Override
    public RedisSession.Details details() {
        return details(caller.isNoTouch());
    }

    RedisSession.Details details(boolean isNoTouch) {
        ClientSubscriptions.Counts counts = subscriptions.counts();
        RedisCaller.Transaction transaction = caller.transaction();
        return new RedisSession.Details(
                counts.channels(),
                counts.patterns(),
                counts.shardChannels(),
                counts.monitors(),
                isNoTouch,
                transaction == null ? -1 : transaction.queuedCommands(),
                transaction == null ? 0 : transaction.watchedKeys(),
                caller.attachmentBytes(),
                heldBytes());
    }

    /** Whether the client has connected to the port that speaks Redis Cluster. Thread-safe. */
    public boolean isOnClusterPort() {
        return connection.isOnClusterPort();
    }

    /** See {@link ClientConnection#description}. */
    public String description() {
        return connection.description();
    }

    /** See {@link ClientConnection#clusterPortIndex}. Thread-safe. */
    public int clusterPortIndex() {
        return connection.clusterPortIndex();
    }

    /** Returns the Redis Cluster node that the client's port appears as; null for the usual port, and without shards. Thread-safe. */
    public @Nullable RedisClusterNode clusterNode() {
        return context.group().clusterNodeAt(clusterPortIndex());
    }

    /** Returns the Redis version that matches the commands that the cluster has enabled. Thread-safe. */
    public String redisVersion() {
        return RedisHooks.of(context.machine()).redisVersion(runner.startup().versionInUse());
    }

    @Override
    public Machine machine() {
        return context.machine();
    }

    /** Returns the memory of this channel's commands and buffered replies, in bytes. Thread-safe. */
    long heldBytes() {
        return backpressure.reservedBytes();
    }

    long recomputeHeldBytes() {
        return pipeline.recomputeHeldBytes();
    }

    @Override
    public boolean isBusy() {
        return heldBytes() > 0;
    }

    @Override
    public boolean isIdle() {
        return pipeline.isIdle();
    }

    @Override
    public long highestIndexShown() {
        return replies.publishedIndex();
    }

    // ---- blocked commands

    @Override
    public boolean isBlocked() {
        return replies.blockedCommand() != null || replies.blockedAtLeader() != null;
    }

    @Override
    public boolean isBlockedInGroup() {
        return isBlocked();
    }

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
        CommandPosition waiting = replies.blockedCommandAnywhere();
        return waiting == null
                ? CompletableFuture.completedFuture(false)
                : runner.write(InternalLogCommands.unblock(waiting, withError))
                        .thenApply(result -> result.equals(new Result.Int(1)));
    }

    /**
     * Cancels the client's blocked command, so that it does not pop elements that are pushed after the client has left.
     * The connection's thread submits the cancellation, because the state machine thread would submit it later than
     * other clients' pushes.
     */
    private void cancelBlockedCommand() {
        CommandPosition waiting = replies.blockedCommand();
        if (waiting != null && !replies.client.hasCancelled(waiting)) {
            replies.client.markCancelled(waiting);
            runner.cancel(waiting);
        }
        QueuedClientCommand forwarded = replies.blockedAtLeader();
        if (forwarded != null) {
            context.proposer().onClientLeft(forwarded);
        }
    }

    // ---- the connection

    @Override
    public void flush() {
        pipeline.flush();
    }

    @Override
    public void writable() {
        if (!backpressure.isIdle()) {
            runner.wake(replies);
        }
    }

    @Override
    public void inputEnded() {
        replies.client.endInput();
        cancelBlockedCommand();
        runner.wake(replies); // A command of this client may be blocked already.
    }

    @Override
    public void closed() {
        if (!replies.client.isClosed()) {
            pipeline.close();
            caller.attach(null);
            cancelBlockedCommand();
            context.connections().unregister(this);
            runner.execute(subscriptions::unsubscribe);
            if (isExternal) {
                context.counters().connected.decrementAndGet();
            }
            runner.wake(replies);
        }
    }

    /** Returns the part of the connection that belongs to the state machine thread. */
    public ReplyQueue replies() {
        return replies;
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
}
