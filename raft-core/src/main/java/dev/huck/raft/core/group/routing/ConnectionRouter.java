package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.reply.ReplyCodec;
import dev.huck.raft.core.group.connection.ClientDescription;
import dev.huck.raft.core.group.connection.LocalGroupConnection;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.model.group.GroupRecord;
import dev.huck.raft.core.server.command.ReadConsistencyCommands;
import dev.huck.raft.core.server.connection.ClientHandler;
import dev.huck.raft.core.server.connection.ConnectionSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a client that has selected a group to that group, and the node's commands to the default group.
 * Connection's thread only, unless stated otherwise.
 */
final class ConnectionRouter {
    private static final int COMMAND_OVERHEAD_BYTES = 256;

    private static final String BUSY =
            "BUSY too many commands are in progress on this node (--memory-budget); nothing was done, try again";

    private final ClientConnection client;
    private final ClientOutput output;
    private final RouteContext context;
    private final GroupRoute homeRoute;
    private final LocalGroupConnection home;

    /** The routes to other groups that may still have unanswered commands. */
    private final List<GroupRoute> routes = new ArrayList<>();
    /** The latest route to each group that the client has selected. */
    private final Map<String, GroupRoute> latestRoutes = new HashMap<>();

    private final CommandGate gate;
    private final ShardRoutes shardRoutes;
    private final ShardRouter shards;

    private volatile GroupRoute selected;

    // The state of the connection after the client's last command, which may still be delayed.
    private ConnectionSettings settings;
    private @Nullable TrackingOptions tracking;
    private boolean isInTransaction;
    private volatile boolean listens;

    /** Begins to route. Commands wait until the handler has answered those that it has already received. */
    ConnectionRouter(
            SwitchableConnection connection,
            ClientHandler handler,
            GroupLocator locator,
            @Nullable TrackingOptions tracking) {
        this.client = connection.client();
        this.tracking = tracking;
        this.settings = handler.settings(client.name(), client.protocol());
        this.output = new ClientOutput(connection, handler.context().budget());
        this.context = new RouteContext(
                output,
                locator,
                new ClientDescription(client.remote(), settings.login() == null, connection.isSingleReply()),
                handler);
        this.homeRoute = new GroupRoute(context, Groups.DEFAULT, 0);
        this.selected = homeRoute;
        this.gate = new CommandGate(output.lock);
        gate.close();
        this.shardRoutes = new ShardRoutes(context, homeRoute, gate);
        this.home = homeRoute.connectHome(
                handler, recording -> handler.reply(sink -> connection.switchAfterFlush(recording, gate::open)));
        this.shards = new ShardRouter(shardRoutes, home::handler);
        output.touch(home);
    }

    // ---- commands

    void submit(Command command, ReadOptions options) {
        output.lock.run(() -> {
            RoutedCommand request = reserve(command, null, options);
            if (request == null) {
                return;
            }
            boolean isQueued = isInTransaction;
            observe(command);
            gate.run(() -> route(request, command, isQueued));
        });
    }

    /** Reserves the place of a reply, and memory. Returns null if the command is refused or the client has left. */
    private @Nullable RoutedCommand reserve(
            @Nullable Command command, @Nullable Consumer<ClientHandler> operation, ReadOptions options) {
        if (output.isEnding()) {
            return null;
        }
        if (settings.protocol() != client.protocol() || !settings.name().equals(client.name())) {
            settings = home.handler(settings).settings(client.name(), client.protocol());
        }
        long bytes = command == null ? 0 : COMMAND_OVERHEAD_BYTES + (long) command.encodedLength();
        boolean fits = output.backpressure.tryReserve(bytes);
        output.backpressure.begin(1);
        ReplyMerger.Slot slot = output.merger.reserve(fits ? bytes : 0);
        RoutedCommand request =
                new RoutedCommand(command, operation, options, settings, tracking, slot, context.now(), slot::answer);
        if (!fits) {
            request.fail(BUSY);
            if (isInTransaction) {
                output.disconnect(); // The transaction would run without this command.
            }
        }
        return fits ? request : null;
    }

    /** Follows the state that the transport asks about before the command has run. */
    private void observe(Command command) {
        switch (command.name()) {
            case "multi" -> {
                Machine machine = selected.prototype();
                isInTransaction |= command.count() == 0
                        && (gate.isClosed()
                                || machine == null
                                || machine.commands().contains("multi"))
                        && (!isSharded() || home.handler(settings).refusal(command) == null);
            }
            case "exec", "discard" -> isInTransaction = false;
            case "raft" -> observeReadOptions(command);
            default -> {
                if (!isInTransaction && LocalGroupConnection.changesSubscriptions(command)) {
                    listens = true;
                }
            }
        }
    }

    private void observeReadOptions(Command command) {
        if (isInTransaction || command.count() < 2 || !command.is(0, "read")) {
            return;
        }
        try {
            ReadOptions reads = ReadConsistencyCommands.options(command);
            if (home.handler(settings).refusal(command) == null) {
                change(handler -> handler.setReadOptions(reads));
            }
        } catch (CommandException invalid) {
            // The handler reports the error.
        }
    }

    private void route(RoutedCommand request, Command command, boolean isQueued) {
        String group = isQueued ? null : NodeCommands.selectedGroup(command, context.home());
        if (group != null) {
            // Commands for a shard must not be overtaken through the route that the selection opens.
            shardRoutes.afterEarlierCommands(() -> select(request, group));
        } else if (isSharded()) {
            shards.route(request, command);
        } else if (!isQueued && isForDefaultGroup(command)) {
            homeRoute.add(request);
        } else {
            int shard = context.locator().directory().shards().shardOf(selected.name());
            String refusal = shard < 0 ? null : shards.refusal(shard, command);
            if (refusal == null) {
                selected.add(request);
            } else {
                request.fail(refusal);
                if (isQueued) {
                    output.disconnect(); // The transaction would run without this command.
                }
            }
        }
    }

    /** Whether commands go to the shards of their keys. */
    private boolean isSharded() {
        return selected.equals(homeRoute) && shardRoutes.count() > 0;
    }

    private boolean isForDefaultGroup(Command command) {
        // A subscriber's PING has another reply, which only the subscriber's group knows.
        return (NodeCommands.includes(command, selected.prototype())
                        && !(listens && command.name().equals("ping")))
                || context.home().context().commands().groupCommand(command.name()) != null;
    }

    /** Lets the default group check the permission and the name. Later commands wait for the outcome. */
    private void select(RoutedCommand request, String group) {
        if (request.settings().database() != 0) {
            request.fail("ERR a group can only be selected in database 0: send SELECT 0 first");
            return;
        }
        gate.close();
        homeRoute.add(request.answering(reply -> {
            request.onAnswer().accept(reply);
            if (ReplyCodec.errorOf(reply.output().bytes()) == null) {
                GroupRecord found = context.locator().directory().group(group);
                use(group, found == null ? GroupRoute.UNRESOLVED : found.id());
            }
            gate.open();
        }));
    }

    private void use(String group, long id) {
        context.home().onGroupSelected(group);
        routes.forEach(GroupRoute::closeWhenIdle);
        routes.removeIf(GroupRoute::isIdle);
        selected = group.equals(Groups.DEFAULT) ? homeRoute : new GroupRoute(context, group, id);
        if (!selected.equals(homeRoute)) {
            routes.add(selected);
            GroupRoute previous = latestRoutes.put(group, selected);
            if (previous != null) {
                selected.follow(previous);
            } else {
                GroupDirectory directory = context.locator().directory();
                latestRoutes.keySet().removeIf(name -> !name.equals(group) && directory.group(name) == null);
            }
        }
    }

    /** Selects a group without a command, for a new client. */
    void select(String group) {
        inOrder(() -> use(group, GroupRoute.UNRESOLVED));
    }

    private void inOrder(Runnable task) {
        output.lock.run(() -> gate.run(task));
    }

    // ---- the transport's commands

    /**
     * Lets the default group's handler answer, in order with the client's commands.
     *
     * @param writer writes the reply instead of the handler; null for none
     */
    void answer(Consumer<ClientHandler> operation, @Nullable Consumer<ReplySink> writer) {
        output.lock.run(() -> {
            RoutedCommand request = reserve(null, operation, ReadOptions.DEFAULT);
            if (request != null) {
                inOrder(() -> homeRoute.add(
                        writer == null
                                ? request
                                : request.answering(empty -> {
                                    output.consume(empty);
                                    request.onAnswer()
                                            .accept(ReplyMerger.Item.of(
                                                    connection -> writer.accept(connection.replies())));
                                })));
            }
        });
    }

    /** Asks the default group's handler, as of the client's last command. */
    <T extends @Nullable Object> T ask(Function<ClientHandler, T> question) {
        return output.lock.call(() -> question.apply(home.handler(settings)));
    }

    /** Changes the connection's settings through the default group's handler. */
    <T extends @Nullable Object> T update(Function<ClientHandler, T> change) {
        return output.lock.call(() -> {
            ClientHandler handler = home.handler(settings);
            T result = change.apply(handler);
            settings = handler.settings(client.name(), client.protocol());
            home.handler(settings);
            output.touch(home);
            return result;
        });
    }

    void change(Consumer<ClientHandler> change) {
        update(handler -> {
            change.accept(handler);
            return true;
        });
    }

    boolean selectDatabase(int database) {
        if (database != 0 && output.lock.call(this::isShardedOrShard)) {
            throw new CommandException("ERR SELECT is not allowed in cluster mode");
        }
        return output.lock.call(() -> {
            Machine machine = selected.prototype();
            boolean exists = database == 0 || (database > 0 && machine != null && database < machine.databases());
            if (exists) {
                settings = settings.withDatabase(database);
                home.handler(settings);
            }
            return exists;
        });
    }

    private boolean isShardedOrShard() {
        return isSharded() || context.locator().directory().shards().shardOf(selected.name()) >= 0;
    }

    boolean track(@Nullable TrackingOptions options) {
        return output.lock.call(() -> {
            Machine machine = selected.prototype();
            if (options != null && (machine == null || !machine.reportsKeys())) {
                answer(handler -> handler.error(ClientHandler.NO_TRACKING_ERROR), null);
                return false;
            }
            tracking = options;
            // Each group turns tracking on before its next command. A client that listens to prefixes sends no command.
            RoutedCommand request = new RoutedCommand(
                    null, null, ReadOptions.DEFAULT, settings, options, null, context.now(), ignored -> {});
            inOrder(() -> {
                routes.forEach(route -> route.add(request));
                if (isSharded()) {
                    shards.track(request);
                }
            });
            if (options == null || context.home().context().machine().reportsKeys()) {
                answer(handler -> handler.track(options), null);
            } else {
                answer(handler -> handler.reply(ReplySink::ok), null);
            }
            return true;
        });
    }

    /** Returns the connection to its initial state, in the default group. */
    void reset() {
        output.lock.run(() -> {
            answer(ClientHandler::reset, null);
            settings = home.handler(settings).initialSettings();
            tracking = null;
            isInTransaction = false;
            listens = false;
            RoutedCommand request = new RoutedCommand(
                    null, null, ReadOptions.DEFAULT, settings, null, null, context.now(), ignored -> {});
            inOrder(() -> {
                use(Groups.DEFAULT, 0);
                shards.reset(request);
                shards.track(request);
            });
        });
    }

    /** Returns a state machine of the selected group's kind; null if the kind is unknown. */
    @Nullable
    Machine selectedMachine() {
        return output.lock.call(() -> selected.prototype());
    }

    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Ends the client's blocked command, and returns a stage that tells whether one was blocked. Thread-safe. */
    CompletionStage<Boolean> unblock(boolean withError) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        output.lock.post(() -> shardRoutes.used().stream()
                .filter(GroupRoute::mayBeBlocked)
                .findFirst()
                .orElse(selected)
                .unblock(withError)
                .thenAccept(result::complete));
        return result;
    }

    // ---- state for any thread

    boolean listens() {
        return listens;
    }

    boolean isSubscribed() {
        return listens && selected.hasState();
    }

    boolean isBlocked() {
        return selected.mayBeBlocked() || shardRoutes.used().stream().anyMatch(GroupRoute::mayBeBlocked);
    }

    boolean isBusy() {
        return !output.backpressure.isIdle();
    }

    long highestIndexShown() {
        return isSharded() ? 0 : selected.seenIndex();
    }

    // ---- the connection

    void flush() {
        output.lock.post(() -> {});
        output.backpressure.pauseIfFull();
    }

    void writable() {
        output.writable();
    }

    void inputEnded() {
        output.lock.run(shardRoutes::inputEnded);
        inOrder(() -> {
            homeRoute.inputEnded();
            routes.forEach(GroupRoute::inputEnded);
        });
    }

    void closed() {
        output.lock.run(() -> {
            output.closed();
            // The routes fail the remaining commands, which releases their memory.
            gate.flush();
            homeRoute.close();
            List.copyOf(shardRoutes.used()).forEach(GroupRoute::close);
            routes.forEach(GroupRoute::close);
        });
        flush();
    }
}
