package dev.huck.runtime.group;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.CommandLookup;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupRouter;
import dev.huck.runtime.connection.RefusedSelection;
import dev.huck.runtime.connection.SingleReplyConnection;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.LocalGroupConnection;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.routing.ClientOutput;
import dev.huck.runtime.group.routing.CommandGate;
import dev.huck.runtime.group.routing.GroupLocator;
import dev.huck.runtime.group.routing.GroupRoute;
import dev.huck.runtime.group.routing.RouteContext;
import dev.huck.runtime.group.routing.RoutedCommand;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.shard.ShardRouter;
import dev.huck.runtime.shard.ShardRoutes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a client that has selected a group to that group, and the node's commands to the default group.
 * Connection's thread only, unless stated otherwise.
 */
final class ConnectionRouter implements GroupRouter {

    private static final String BUSY =
            "BUSY too many commands are in progress on this node (--memory-budget); nothing was done, try again";

    private final ClientSession session;
    private final ClientOutput output;
    private final RouteContext context;
    private final GroupRoute homeRoute;

    /** The routes to other groups that may still have unanswered commands. */
    private final List<GroupRoute> routes = new ArrayList<>();
    /** The latest route to each group that the client has selected. */
    private final Map<String, GroupRoute> latestRoutes = new HashMap<>();

    private final CommandGate gate;
    private final ShardRoutes shardRoutes;
    private final ShardRouter shards;

    private volatile GroupRoute selected;

    /** The route of the last {@link #useGroup}, while earlier commands delay its selection. */
    private @Nullable GroupRoute upcoming;

    /** Whether the client's last choice of another group was refused; see {@link RefusedSelection}. */
    private boolean isSelectionRefused;

    /** Whether the client has sent a subscription command, which may still be delayed or on its way to another node. */
    private volatile boolean listens;

    /**
     * Begins to route. Commands wait until the session's first channel has answered those that it has already received.
     *
     * @param group the group that the client has selected without a command
     */
    ConnectionRouter(ClientSession session, GroupLocator locator, String group) {
        GroupChannel channel = session.home();
        ClientConnection client = channel.client();
        this.session = session;
        this.output = new ClientOutput(channel, locator.replyTimer());
        this.context = new RouteContext(
                output,
                locator,
                new ClientDescription(client.remote(), session.isTrusted(), SingleReplyConnection.includes(client)),
                channel);
        this.homeRoute = new GroupRoute(context, Groups.DEFAULT, 0);
        this.selected = homeRoute;
        this.gate = new CommandGate(output.lock);
        gate.close();
        this.shardRoutes = new ShardRoutes(context, homeRoute, gate);
        this.shards = new ShardRouter(shardRoutes);
        output.lock.run(() -> homeRoute.connectHome(() -> gate.open(output::start)));
        if (!group.equals(Groups.DEFAULT)) {
            useGroup(group);
        }
    }

    @Override
    public void useGroup(String group) {
        output.lock.run(() -> {
            GroupRoute route = group.equals(Groups.DEFAULT) ? homeRoute : GroupRoute.toName(context, group);
            upcoming = route;
            gate.run(() -> shardRoutes.afterEarlierCommands(() -> {
                upcoming = route.equals(upcoming) ? null : upcoming;
                isSelectionRefused = false;
                // A client that only renews its login keeps its watched keys and its subscriptions.
                if (!group.equals(selected.name())) {
                    use(route);
                }
            }));
        });
    }

    // ---- commands

    @Override
    public void submit(Command command, CommandLookup lookup, ReadOptions options, ConnectionSettings settings) {
        output.lock.run(() -> {
            RoutedCommand request = reserve(command, null, options, settings);
            if (request == null) {
                String group = lookup.selectedGroup();
                if (group != null) {
                    gate.run(() -> onSelectionRefused(group));
                }
                return;
            }
            boolean isQueued = session.isInTransaction();
            session.updateTransaction(command, selected.prototype(), gate.isClosed(), isSharded());
            if (!isQueued && LocalGroupConnection.changesSubscriptions(command)) {
                listens = true;
            }
            boolean mayBeSubscribed = listens; // A later RESET may clear the field while this command is delayed.
            if (gate.isClosed()) {
                gate.run(() -> route(request, command, lookup, isQueued, mayBeSubscribed));
            } else {
                route(request, command, lookup, isQueued, mayBeSubscribed);
            }
        });
    }

    /** Reserves the place of a reply, and memory. Returns null if the command is refused or the client has left. */
    private @Nullable RoutedCommand reserve(
            @Nullable Command command,
            @Nullable Consumer<GroupChannel> operation,
            ReadOptions options,
            ConnectionSettings settings) {
        if (output.isEnding()) {
            return null;
        }
        RoutedCommand request = new RoutedCommand(command, operation, options, settings, output.batchTime(context));
        if (output.add(request)) {
            return request;
        }
        request.fail(BUSY);
        if (session.isInTransaction()) {
            output.disconnect(); // The transaction would run without this command.
        }
        return null;
    }

    private void route(
            RoutedCommand request, Command command, CommandLookup lookup, boolean isQueued, boolean mayBeSubscribed) {
        String group = isQueued ? null : lookup.selectedGroup();
        if (group != null) {
            // Commands for a shard must not be overtaken through the route that the selection opens.
            shardRoutes.afterEarlierCommands(() -> select(request, group));
        } else if (isSelectionRefused && RefusedSelection.concernsGroup(command, lookup)) {
            request.fail(RefusedSelection.GROUP_ERROR);
        } else if (isSharded()) {
            shards.route(request, command, lookup);
        } else if (!isQueued && (lookup.translation() != null || isForDefaultGroup(command, mayBeSubscribed))) {
            homeRoute.add(request);
        } else {
            int shard = context.locator().directory().shards().shardOf(selected.name());
            String refusal = shard < 0 ? null : shards.refusal(shard, command);
            if (shard < 0) {
                selected.add(request);
            } else if (refusal == null) {
                shardRoutes.send(selected, request);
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

    private boolean isForDefaultGroup(Command command, boolean mayBeSubscribed) {
        // A subscriber's PING has another reply, which only the subscriber's group knows.
        return NodeCommands.includes(command, selected.prototype())
                && !(mayBeSubscribed && command.name().equals("ping"));
    }

    /** Lets the default group check the permission and the name. Later commands wait for the outcome. */
    private void select(RoutedCommand request, String group) {
        if (request.settings().database() != 0) {
            request.fail("ERR a group can only be selected in database 0: send SELECT 0 first");
            onSelectionRefused(group);
            return;
        }
        gate.close();
        homeRoute.add(request.answering(reply -> {
            request.answer(reply);
            if (reply.errorMessage() == null) {
                GroupRecord found = context.locator().directory().group(group);
                use(new GroupRoute(context, group, found == null ? GroupRoute.UNRESOLVED : found.id()));
            } else {
                onSelectionRefused(group);
            }
            gate.open();
        }));
    }

    private void onSelectionRefused(String group) {
        isSelectionRefused = !group.equals(selected.name());
    }

    /** Returns the route of the group that the client's login has named last, or else that of the selected group. */
    private GroupRoute chosen() {
        return upcoming == null ? selected : upcoming;
    }

    private void use(GroupRoute route) {
        String group = route.name();
        session.onGroupSelected(group);
        isSelectionRefused = false;
        routes.forEach(GroupRoute::closeWhenIdle);
        routes.removeIf(GroupRoute::isIdle);
        selected = group.equals(Groups.DEFAULT) ? homeRoute : route;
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

    private void inOrder(Runnable task) {
        output.lock.run(() -> gate.run(task));
    }

    // ---- the transport's commands

    @Override
    public void answer(Consumer<GroupChannel> operation, ConnectionSettings settings) {
        answer(operation, settings, UnaryOperator.identity());
    }

    /** The reply still passes the default group's channel, which may delay it after a wrong password. */
    @Override
    public void reply(Consumer<ReplySink> respond, ConnectionSettings settings) {
        RecordedOutput reply = RecordedOutput.EMPTY.writtenBy(client -> respond.accept(client.replies()));
        answer(channel -> {}, settings, request -> request.answering(empty -> request.answer(reply)));
    }

    private void answer(
            Consumer<GroupChannel> operation, ConnectionSettings settings, UnaryOperator<RoutedCommand> adapt) {
        output.lock.run(() -> {
            RoutedCommand request = reserve(null, operation, ReadOptions.DEFAULT, settings);
            if (request != null) {
                gate.run(() -> homeRoute.add(adapt.apply(request)));
            }
        });
    }

    /** An empty reply follows that of the command. It passes no channel, so that both are written together. */
    @Override
    public void observeReply(ReplyObserver observer, ConnectionSettings settings) {
        output.lock.run(() -> {
            RoutedCommand request = reserve(null, null, ReadOptions.DEFAULT, settings);
            if (request != null) {
                gate.run(() -> {
                    observer.onGroup(selected.name());
                    request.answer(RecordedOutput.EMPTY.writtenBy(
                            client -> observer.onReply(client.replies().lastError())));
                });
            }
        });
    }

    @Override
    public void pause(long nanos) {
        output.lock.run(() -> {
            context.home().pause(nanos);
            homeRoute.flushLater();
        });
    }

    @Override
    public boolean usesShards() {
        return output.lock.call(() -> (chosen().equals(homeRoute) && shardRoutes.count() > 0)
                || context.locator().directory().shards().shardOf(chosen().name()) >= 0);
    }

    /** Each group turns tracking on before its next command. A client that listens to prefixes sends no command. */
    @Override
    public void track(ConnectionSettings settings) {
        RoutedCommand request = RoutedCommand.tracking(settings, context.now());
        inOrder(() -> {
            routes.forEach(route -> route.add(request));
            if (isSharded()) {
                shards.track(request);
            }
        });
        if (settings.tracking() == null || context.home().machine().reportsKeys()) {
            answer(channel -> channel.track(settings), settings);
        } else {
            reply(ReplySink::ok, settings);
        }
    }

    @Override
    public void reset(ConnectionSettings settings) {
        answer(channel -> channel.reset(settings), settings);
        listens = false;
        RoutedCommand request = RoutedCommand.tracking(settings, context.now());
        // RESET selects the default group, so it waits for a selected shard's commands, as any other selection does.
        inOrder(() -> shardRoutes.afterEarlierCommands(() -> {
            use(homeRoute);
            shards.reset(request);
            shards.track(request);
        }));
    }

    @Override
    public @Nullable Machine machine() {
        return output.lock.call(() -> chosen().prototype());
    }

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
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

    @Override
    public boolean listens() {
        return listens || context.home().listens();
    }

    @Override
    public boolean isSubscribed() {
        return context.home().isSubscribed() || (listens && selected.hasState());
    }

    @Override
    public boolean isBlocked() {
        return context.home().isBlocked()
                || selected.mayBeBlocked()
                || shardRoutes.used().stream().anyMatch(GroupRoute::mayBeBlocked);
    }

    @Override
    public boolean isBusy() {
        return context.home().isBusy() || !output.backpressure.isIdle();
    }

    @Override
    public long highestIndexShown() {
        return isSharded() ? 0 : selected.seenIndex();
    }

    // ---- the connection

    @Override
    public void flush() {
        output.endBatch();
        output.backpressure.pauseIfFull();
    }

    @Override
    public void writable() {
        context.home().writable();
        output.writable();
    }

    /** Does not wait for the delayed commands, because those may wait for the blocked command that must be cancelled. */
    @Override
    public void inputEnded() {
        output.lock.run(() -> {
            output.inputEnded();
            homeRoute.inputEnded();
            shardRoutes.used().forEach(GroupRoute::inputEnded);
            routes.forEach(GroupRoute::inputEnded);
        });
    }

    @Override
    public void closed() {
        output.lock.run(() -> {
            output.closed();
            // The routes fail the remaining commands, which releases their memory.
            homeRoute.close();
            List.copyOf(shardRoutes.used()).forEach(GroupRoute::close);
            routes.forEach(GroupRoute::close);
            // Only one command can wait for earlier commands, so those must have failed before the delayed ones run.
            gate.flush();
        });
        flush();
    }
}
