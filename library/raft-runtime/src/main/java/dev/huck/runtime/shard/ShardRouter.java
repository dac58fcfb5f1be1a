package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.CommandTips.RequestPolicy;
import dev.huck.raft.api.CommandTips.ResponsePolicy;
import dev.huck.raft.api.CommandTips.TransactionRole;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Sharding.CachedScript;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.CommandLookup;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ResolvedCommand;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.group.routing.GroupRoute;
import dev.huck.runtime.group.routing.RouteContext;
import dev.huck.runtime.group.routing.RoutedCommand;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the commands of a client that has selected no group, in a cluster with shards. A command waits for the client's earlier
 * commands in other shards, so all take effect in order. Guarded by the router's lock.
 */
public final class ShardRouter {
    private static final Command PING = Command.of("ping");

    private static final String NOT_IN_TRANSACTION =
            "CROSSSLOT this command concerns all shards, so neither a transaction nor a session can have it";

    private final ShardRoutes routes;
    private final RouteContext context;
    private final ShardedTransaction transaction;
    private final SessionGaps sessionGaps = new SessionGaps();
    private final ScriptSupplier scripts;
    private final GroupChannel home;
    private boolean hasReplayedLog;

    /** Whether the client has sent {@code READONLY}. */
    private boolean readsFromReplicas;

    public ShardRouter(ShardRoutes routes) {
        this.routes = routes;
        this.context = routes.context;
        this.scripts = new ScriptSupplier(routes);
        this.transaction = new ShardedTransaction(routes, scripts);
        this.home = context.home();
    }

    private Sharding sharding() {
        return Objects.requireNonNull(home.machine().sharding(), "the state machine does not support shards");
    }

    /** A subcommand without tips has those of its command. */
    private CommandTips tipsOf(CommandSpec spec, Command command) {
        CommandTips own = home.machine().commands().tips(spec.name());
        if (own.request() == RequestPolicy.ALL_GROUPS
                && command.count() > spec.arity().least()) {
            return CommandTips.NONE;
        }
        return own.equals(CommandTips.NONE) ? home.machine().commands().tips(command.name()) : own;
    }

    /** Resolves a command, which then needs no further lookup or check of permissions on this node. */
    public void route(RoutedCommand request, Command command, CommandLookup lookup) {
        ResolvedCommand resolved = home.using(request.settings()).resolve(command, lookup);
        request.setResolved(resolved);
        CommandSpec spec = resolved.spec();
        try {
            if (transaction.isOpen() && !lookup.hasFlag("never_queued")) {
                routeInTransaction(request, resolved);
            } else if (resolved.refusal() != null
                    || spec == null
                    || !spec.arity().accepts(command.count())
                    || (lookup.isFound() && !lookup.isBuiltIn())
                    || home.staysSubscribedInResp2()) {
                routes.home.add(request); // The channel reports the error.
            } else if (lookup.isBuiltIn()) {
                routeBuiltIn(request, command, spec);
            } else if (spec.keySpecs().isEmpty()) {
                routeWithoutKeys(request, resolved, spec);
            } else {
                request.setResolved(isValidInShards() ? resolved : null);
                routeByKeys(request, resolved, spec);
            }
        } catch (CommandException e) {
            request.fail(ApplicationErrors.message(e));
        }
    }

    /** A shard checks again if the user's rules name groups, or if this node's table of users may be old. */
    private boolean isValidInShards() {
        hasReplayedLog = hasReplayedLog || context.resolver().hasReplayedLog();
        return hasReplayedLog && home.caller().userWithGroupRules() == null;
    }

    /** Refuses a command unless this node serves its one slot, or the command has no keys. */
    private void requireOneSlot(int slot, CommandSpec spec, Command command) {
        String error = slot == CommandSlots.SEVERAL ? HashSlot.CROSS_SLOT_ERROR : redirect(slot, spec);
        if (error != null) {
            throw new CommandException(error);
        }
        sharding().check(command);
    }

    private @Nullable String redirect(int slot, CommandSpec spec) {
        return routes.redirect(slot, readsFromReplicas && !spec.flags().contains("write"));
    }

    private void routeByKeys(RoutedCommand request, ResolvedCommand resolved, CommandSpec spec) {
        Command command = resolved.command();
        if (request.options().minIndex() > 0 || request.settings().reads().minIndex() > 0) {
            throw new CommandException("ERR each shard has its own log, so a read can't wait for an index");
        }
        int slot = CommandSlots.of(spec, command);
        CommandTips tips = home.machine().commands().tips(command.name());
        if (slot == CommandSlots.SEVERAL && !routes.isClusterPort && tips.request() == RequestPolicy.MULTI_SHARD) {
            home.calls().monitor(resolved, 0);
            boolean isWrite = spec.flags().contains("write");
            // A write whose keys come with values stores them; any other deletes.
            new MultiShardCommand(routes, request, command, isWrite)
                    .split(
                            tips,
                            !isWrite || tips.keyStep() == 1 || context.locator().relaxesShards());
        } else if (tips.transaction() == TransactionRole.WATCH && redirect(slot, spec) == null) {
            home.calls().monitor(resolved, 0);
            transaction.watch(request, slot);
        } else {
            requireOneSlot(slot, spec, command);
            home.calls().monitor(resolved, 0);
            int shard = routes.shardOf(slot);
            GroupRoute route = routes.route(shard);
            List<? extends CachedScript> named = scripts.scriptsOf(command);
            boolean mayBlock = spec.flags().contains("blocking");
            Command query = mayBlock ? sharding().positionQuery(command) : null;
            if (!mayBlock) {
                request.markExpectedSoon();
            }
            routes.inOrder(route, () -> {
                scripts.supply(named, shard, request);
                if (query == null) {
                    routes.send(route, request);
                } else {
                    sendWithPositions(route, request, command, query);
                }
            });
        }
    }

    /** Resolves a position such as the {@code $} of {@code XREAD} first, so that a resent command misses no entry. */
    private void sendWithPositions(GroupRoute route, RoutedCommand request, Command command, Command query) {
        routes.gate.close();
        routes.send(route, request.query(query, reply -> {
            Result positions = reply.decode();
            if (positions.isError()) {
                request.answer(reply);
            } else {
                request.replaceCommand(sharding().withPositions(command, positions));
                routes.send(route, request);
            }
            routes.gate.open();
        }));
    }

    private void routeWithoutKeys(RoutedCommand request, ResolvedCommand resolved, CommandSpec spec) {
        Command command = resolved.command();
        CommandTips tips = tipsOf(spec, command);
        if (tips.request() == RequestPolicy.ALL_GROUPS) {
            new MultiShardCommand(routes, request, command, false).sendToAllGroups();
        } else if (sharding().isStatus(command)) {
            new MultiShardCommand(routes, request, command, false).readStatus(sharding());
        } else if (sharding().isShared(command)) {
            changeSharedState(request, command);
        } else if (tips.transaction() == TransactionRole.BEGIN) {
            transaction.multi(request);
        } else if (tips.transaction() == TransactionRole.UNWATCH) {
            transaction.discard(request);
            routes.home.add(request);
        } else if (tips.coversAllKeys() || tips.request() == RequestPolicy.ALL_COPIES) {
            spec.accept(command);
            home.calls().monitor(resolved, 0);
            routeToShards(request, command, tips, spec.flags().contains("write"));
        } else if (routes.isShardPort() && home.machine().commands().takesOver(command)) {
            routes.afterEarlierCommands(() -> routes.send(routes.routeOf(CommandSlots.NONE), request));
        } else {
            sharding().check(command);
            routes.home.add(request);
        }
    }

    private void routeToShards(RoutedCommand request, Command command, CommandTips tips, boolean isWrite) {
        if (tips.request() == RequestPolicy.CURSOR) {
            routes.inOrder(null, () -> startScan(request, command));
            return;
        }
        List<Integer> shards = routes.covered();
        List<? extends CachedScript> named = scripts.scriptsOf(command);
        routes.inOrder(shards.size() == 1 ? routes.route(shards.get(0)) : null, () -> {
            shards.forEach(shard -> scripts.supply(named, shard, request));
            new MultiShardCommand(routes, request, command, isWrite).send(routes.routes(shards), tips.response());
        });
    }

    private void startScan(RoutedCommand request, Command command) {
        try {
            new ShardScan(routes, request, command).start();
        } catch (CommandException e) {
            request.fail(ApplicationErrors.message(e));
        }
    }

    private void routeInTransaction(RoutedCommand request, ResolvedCommand resolved) {
        Command command = resolved.command();
        CommandSpec spec = resolved.lookup().isFound() ? null : resolved.spec();
        TransactionRole role = home.machine().commands().tips(command.name()).transaction();
        switch (role) {
            case BEGIN, WATCH -> routes.home.add(request); // The channel refuses them.
            case COMMIT, DISCARD -> {
                if (resolved.refusal() != null || (role == TransactionRole.DISCARD && command.count() > 0)) {
                    transaction.queue(request, command, CommandSlots.NONE); // The channel refuses it.
                } else if (role == TransactionRole.COMMIT && command.count() == 0) {
                    transaction.exec(request);
                } else {
                    transaction.discard(request);
                    routes.home.add(request);
                }
            }
            case NONE, UNWATCH -> {
                try {
                    if (spec == null) {
                        sharding().check(command); // A transaction may have the node's SELECT.
                    }
                    transaction.queue(request, command, slotInOneShard(spec, command, routes.isShardPort()));
                } catch (CommandException e) {
                    transaction.refuse(request, ApplicationErrors.message(e));
                }
            }
        }
    }

    /**
     * Returns the slot of a command in a transaction or session; none for an invalid command, which a channel refuses.
     *
     * @param isInShardOfPort whether a command without keys runs in the one shard that the client's port stands for
     */
    private int slotInOneShard(@Nullable CommandSpec spec, Command command, boolean isInShardOfPort) {
        if (spec == null || !spec.arity().accepts(command.count())) {
            return CommandSlots.NONE;
        }
        CommandTips tips = tipsOf(spec, command);
        if (sharding().isShared(command)
                || (tips.coversAllKeys() && !isInShardOfPort)
                || tips.request() == RequestPolicy.ALL_GROUPS) {
            throw new CommandException(NOT_IN_TRANSACTION);
        }
        int slot = CommandSlots.of(spec, command);
        requireOneSlot(slot, spec, command);
        return slot;
    }

    private void routeBuiltIn(RoutedCommand request, Command command, CommandSpec spec) {
        MultiShardCommand multiShard = new MultiShardCommand(routes, request, command, false);
        switch (spec.name()) {
            case "info" -> info(request, command);
            case "wait", "waitaof" ->
                multiShard.send(
                        routes.used().isEmpty()
                                ? List.of(routes.routeOf(CommandSlots.NONE))
                                : List.copyOf(routes.used()),
                        ResponsePolicy.AGG_MIN);
            case "save", "bgsave", "raftsnapshot", "config|resetstat" -> multiShard.broadcast();
            case "raft|session|open" -> openSession(request, command);
            // The client relies on a closed session to run no further command, so every shard must answer.
            case "raft|session|close" -> multiShard.send(routes.withHome(routes.all()), ResponsePolicy.AGG_MAX);
            case "raft|session|do" -> routeInSession(request, command);
            case "readonly", "readwrite" -> {
                readsFromReplicas = spec.name().equals("readonly");
                routes.home.add(request);
            }
            case "publish", "spublish" -> routes.afterEarlierCommands(() -> publish(request, command));
            case "raft|index" -> request.fail("ERR each shard has its own log, and so its own index");
            default -> routeToDefaultGroup(request, command, spec);
        }
    }

    /** At a cluster port, the reply counts only the subscribers at that port, as a node of a Redis Cluster does. */
    private void publish(RoutedCommand request, Command command) {
        RedisClusterNode node = routes.clusterNode();
        if (node == null) {
            routes.home.add(request);
            return;
        }
        AtomicReference<@Nullable String> error = new AtomicReference<>();
        routes.home.add(request.answering(reply -> error.set(reply.errorMessage())));
        byte[] channel = command.bytes(0);
        boolean isSharded = command.name().equals("spublish");
        Consumer<Reply> count =
                reply -> reply.integer(home.context().pubSub().subscriptions().countAt(node, channel, isSharded));
        routes.home.add(request.operating(own -> own.answerOnMachineThread(count, PING), reply -> {
            String failure = error.get();
            if (failure == null) {
                request.answer(reply);
            } else {
                request.fail(failure);
            }
        }));
    }

    private void routeToDefaultGroup(RoutedCommand request, Command command, CommandSpec spec) {
        if (command.name().equals("config") || command.name().equals("acl")) {
            runAlone(request, reply -> {
                request.answer(reply);
                routes.gate.open();
            });
        } else if (spec.flags().contains("may_replicate")
                || spec.flags().contains("admin")
                || command.name().equals("cluster")) {
            routes.afterEarlierCommands(() -> routes.home.add(request));
        } else {
            routes.home.add(request);
        }
    }

    /** Opens a session in the default group, and then under the same id in all shards. */
    private void openSession(RoutedCommand request, Command command) {
        routes.gather(request, List.of(routes.home), part -> command, opened -> {
            if (opened.get(0).decode() instanceof Result.Int id) {
                // A shard that is down has no session, and later tells the client to open another one.
                Command share = Command.of("raft", "session", "share", id.value());
                routes.gather(
                        request, routes.routes(routes.all()), part -> share, all -> request.answer(opened.get(0)));
            } else {
                request.answer(opened.get(0));
            }
        });
    }

    private void routeInSession(RoutedCommand request, Command command) {
        request.setResolved(null);
        Command carried = SessionTag.carried(command);
        CommandSpec spec = home.machine().commands().spec(carried);
        int slot = slotInOneShard(spec, carried, false);
        // A command without keys goes to the same shard from every node, so that the shard recognizes a repetition.
        int shard = HashSlot.shardOf(Math.max(slot, 0), routes.count());
        Command skip = sessionGaps.skipBefore(SessionTag.parse(command), shard);
        List<? extends CachedScript> named =
                spec != null && spec.arity().accepts(carried.count()) ? scripts.scriptsOf(carried) : List.of();
        GroupRoute route = routes.route(shard);
        routes.inOrder(route, () -> {
            if (skip != null) {
                routes.sendUnseen(route, request, skip);
            }
            scripts.supply(named, shard, request);
            routes.send(route, request);
        });
    }

    /** Runs a command in the default group after all earlier commands. The receiver of the reply opens the gate. */
    private void runAlone(RoutedCommand request, Consumer<RecordedOutput> onAnswer) {
        routes.afterEarlierCommands(() -> {
            routes.gate.close();
            routes.home.add(request.answering(onAnswer));
        });
    }

    /** Answers once all shards have the change, so that any later command of any client finds it. */
    private void changeSharedState(RoutedCommand request, Command command) {
        runAlone(request, reply -> {
            String error = reply.errorMessage();
            RedisClusterNode node = routes.clusterNode();
            if (error != null && (node == null || !error.startsWith("ERR "))) {
                request.answer(reply);
                routes.gate.open();
                return;
            }
            context.locator()
                    .awaitSharedState()
                    .whenComplete((synced, failure) -> routes.gate.open(() -> {
                        Result repeated = node != null ? sharding().replyOfMaster(command, error, node.shard()) : null;
                        if (repeated == null && (error != null || failure == null)) {
                            request.answer(reply);
                            return;
                        }
                        if (repeated != null && failure == null) {
                            request.answer(to -> MultiShardCommand.write(repeated, to));
                        } else {
                            request.fail(
                                    "UNKNOWN the change is recorded, but a shard that is busy or has no leader gets it only later");
                        }
                    }));
        });
    }

    /** A shard that can't be reached is left out, because operators need {@code INFO} most during an outage. */
    private void info(RoutedCommand request, Command command) {
        List<Integer> covered = ShardedInfo.needsShards(command) ? routes.covered() : List.of();
        List<GroupRoute> groups = routes.withHome(covered);
        boolean hasMemoryLimit = sharding().memorySharing() != null
                && !RedisHooks.of(home.machine())
                        .settings()
                        .getOrDefault("maxmemory", "0")
                        .equals("0");
        routes.gather(request, groups, part -> command, replies -> {
            Result own = replies.get(0).decode();
            if (own.isError()) {
                request.answer(replies.get(0));
                return;
            }
            List<String> shards = textsOf(replies.subList(1, replies.size()));
            ShardedInfo info = new ShardedInfo(own.asString());
            info.addShards(shards);
            if (hasMemoryLimit) {
                info.setUsedMemory(context.locator().shardBytes());
            }
            info.setShardCounts(routes.count(), groups.size() - 1 - shards.size());
            // A fence belongs to the whole cluster, so a cluster port has the other shards confirm it too.
            List<Integer> others = info.hasFence()
                    ? routes.all().stream()
                            .filter(shard -> !covered.contains(shard))
                            .toList()
                    : List.of();
            routes.gather(request, routes.routes(others), part -> ShardedInfo.FENCE_QUERY, more -> {
                info.setFence(textsOf(more), routes.count() + 1);
                request.answer(reply -> reply.verbatim(info.text()));
            });
        });
    }

    private static List<String> textsOf(List<RecordedOutput> replies) {
        return replies.stream()
                .map(RecordedOutput::decode)
                .filter(text -> !text.isError())
                .map(Result::asString)
                .toList();
    }

    /**
     * Brings the shards' tracking up to date before the client's next command. A shard otherwise does so before its next command, but a
     * client that listens to prefixes may send none.
     */
    public void track(RoutedCommand request) {
        RedisSession.TrackingOptions tracking = request.settings().tracking();
        List<GroupRoute> tracked = tracking == null || tracking.prefixes().isEmpty()
                ? List.copyOf(routes.used())
                : routes.routes(routes.covered());
        routes.gate.close();
        routes.gather(request.asOwner(), tracked, part -> PING, replies -> {
            if (tracking != null && replies.stream().anyMatch(reply -> reply.errorMessage() != null)) {
                context.output().disconnect(); // The client would miss invalidations.
            }
            routes.gate.open();
        });
    }

    /** Ends the transaction, as {@code RESET} does. */
    public void reset(RoutedCommand request) {
        readsFromReplicas = false;
        transaction.discard(request);
    }

    /** Refuses a command for a shard that the client has selected, if its keys belong to another shard. */
    public @Nullable String refusal(int shard, Command command) {
        if (PartTag.isTagged(command)) {
            return "ERR only nodes send RAFT PART";
        }
        CommandSpec spec = home.machine().commands().spec(command);
        int slot = spec == null ? CommandSlots.NONE : CommandSlots.of(spec, command);
        if (slot == CommandSlots.NONE || (slot >= 0 && HashSlot.shardOf(slot, routes.count()) == shard)) {
            return null;
        }
        return "CROSSSLOT the keys must be in one slot of the selected shard; in the group 'default', the node finds the shard";
    }
}
