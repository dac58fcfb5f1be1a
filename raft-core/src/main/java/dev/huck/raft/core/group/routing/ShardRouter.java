package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.internal.HashSlot;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.engine.reply.ReplyCodec;
import dev.huck.raft.core.model.entry.SessionTag;
import dev.huck.raft.core.server.connection.CommandLookup;
import dev.huck.raft.core.server.connection.GroupChannel;
import dev.huck.raft.core.server.connection.ResolvedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the commands of a client that has selected no group, in a cluster with shards. Commands take effect in order within a
 * shard. Messages and changes of shared state also follow all earlier commands. Guarded by the {@link RouterLock}.
 */
final class ShardRouter {
    private static final Command PING = Command.of("ping");

    private static final String NOT_IN_TRANSACTION =
            "CROSSSLOT this command concerns all shards, so neither a transaction nor a session can have it";

    private final ShardRoutes routes;
    private final RouteContext context;
    private final MultiShardCommands multiShard;
    private final ShardedTransaction transaction;
    private final SessionGaps sessionGaps = new SessionGaps();
    private final GroupChannel home;
    private boolean hasReplayedLog;

    ShardRouter(ShardRoutes routes) {
        this.routes = routes;
        this.context = routes.context;
        this.multiShard = new MultiShardCommands(routes);
        this.transaction = new ShardedTransaction(routes);
        this.home = context.home();
    }

    private Machine machine() {
        return context.home().context().machine();
    }

    private Sharding sharding() {
        return Objects.requireNonNull(machine().sharding(), "the state machine does not support shards");
    }

    /** Resolves a command, which then needs no further lookup or check of permissions on this node. */
    void route(RoutedCommand unresolved, Command command) {
        ResolvedCommand resolved = home.using(unresolved.settings()).resolve(command);
        RoutedCommand request = unresolved.resolvedAs(resolved);
        CommandLookup lookup = resolved.lookup();
        CommandSpec spec = resolved.spec();
        try {
            if (transaction.isOpen() && !lookup.hasFlag("never_queued")) {
                routeInTransaction(request, resolved);
            } else if (resolved.refusal() != null
                    || spec == null
                    || !spec.arity().accepts(command.count())
                    || (lookup.isFound() && !lookup.isBuiltIn())
                    || (home.mayBeSubscribedInResp2() && home.isSubscribed())) {
                routes.home.add(request); // The channel reports the error.
            } else if (lookup.isBuiltIn()) {
                routeBuiltIn(request, command, spec);
            } else if (spec.keySpecs().isEmpty()) {
                routeWithoutKeys(request, resolved, spec);
            } else {
                routeByKeys(isValidInShards() ? request : unresolved, resolved, spec);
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

    private static void refuseIf(@Nullable String error) {
        if (error != null) {
            throw new CommandException(error);
        }
    }

    /** Returns the one slot of a command, or {@link CommandSlots#NONE}. */
    private int requireOneSlot(CommandSpec spec, Command command) {
        int slot = CommandSlots.of(spec, command);
        refuseIf(slot == CommandSlots.SEVERAL ? HashSlot.CROSS_SLOT_ERROR : routes.redirect(slot));
        sharding().check(command);
        return slot;
    }

    private void routeByKeys(RoutedCommand request, ResolvedCommand resolved, CommandSpec spec) {
        Command command = resolved.command();
        if (request.options().minIndex() > 0 || request.settings().reads().minIndex() > 0) {
            throw new CommandException("ERR each shard has its own log, so a read can't wait for an index");
        }
        home.calls().monitor(resolved, 0);
        int slot = CommandSlots.of(spec, command);
        if (slot == CommandSlots.SEVERAL && !routes.isClusterPort && multiShard.split(request, command)) {
            return;
        }
        if (command.name().equals("watch") && routes.redirect(slot) == null) {
            transaction.watch(request, slot);
            return;
        }
        refuseIf(slot == CommandSlots.SEVERAL ? HashSlot.CROSS_SLOT_ERROR : routes.redirect(slot));
        sharding().check(command);
        routes.send(routes.routeOf(slot), request);
    }

    private void routeWithoutKeys(RoutedCommand request, ResolvedCommand resolved, CommandSpec spec) {
        Command command = resolved.command();
        boolean isScriptExists = spec.name().equals("script|exists");
        if (spec.name().equals("import|end") && command.count() == 1) {
            multiShard.broadcast(request, command);
        } else if (sharding().isShared(command)) {
            changeSharedState(request);
        } else if (command.name().equals("multi")) {
            transaction.multi(request);
        } else if (command.name().equals("unwatch")) {
            transaction.discard(request);
            routes.home.add(request);
        } else if (isScriptExists || MultiShardCommands.coversAllShards(command)) {
            spec.accept(command);
            home.calls().monitor(resolved, 0);
            if (isScriptExists) {
                multiShard.scriptExists(request, command);
            } else {
                multiShard.cover(request, command);
            }
        } else {
            sharding().check(command);
            routes.home.add(request);
        }
    }

    private void routeInTransaction(RoutedCommand request, ResolvedCommand resolved) {
        Command command = resolved.command();
        CommandSpec spec = resolved.lookup().isFound() ? null : resolved.spec();
        switch (command.name()) {
            case "multi", "watch" -> routes.home.add(request); // The channel refuses them.
            case "exec", "discard" -> {
                boolean isRefused = resolved.refusal() != null;
                if (command.name().equals("exec") && command.count() == 0 && !isRefused) {
                    transaction.exec(request);
                } else if (!isRefused && (command.name().equals("exec") || command.count() == 0)) {
                    transaction.discard(request);
                    routes.home.add(request);
                } else {
                    transaction.queue(request, command, CommandSlots.NONE); // The channel refuses it.
                }
            }
            default -> {
                try {
                    boolean isValid = spec != null && spec.arity().accepts(command.count());
                    if (spec == null) {
                        sharding().check(command); // A transaction may have the node's SELECT.
                    }
                    transaction.queue(
                            request,
                            command,
                            spec != null && isValid ? requireOneShard(spec, command) : CommandSlots.NONE);
                } catch (CommandException e) {
                    transaction.refuse(request, ApplicationErrors.message(e));
                }
            }
        }
    }

    private int requireOneShard(CommandSpec spec, Command command) {
        if (sharding().isShared(command) || MultiShardCommands.coversAllShards(command)) {
            throw new CommandException(NOT_IN_TRANSACTION);
        }
        return requireOneSlot(spec, command);
    }

    private void routeBuiltIn(RoutedCommand request, Command command, CommandSpec spec) {
        Runnable action =
                switch (spec.name()) {
                    case "info" -> () -> info(request, command);
                    case "wait", "waitaof" -> () -> multiShard.countAcknowledgements(request, command);
                    case "save", "bgsave", "raftsnapshot", "config|resetstat" ->
                        () -> multiShard.broadcast(request, command);
                    case "raft|session|open" -> () -> multiShard.openSession(request, command);
                    case "raft|session|close" -> () -> multiShard.closeSession(request, command);
                    case "raft|session|do" -> () -> routeInSession(request.resolvedAs(null), command);
                    case "raft|index" -> () -> request.fail("ERR each shard has its own log, and so its own index");
                    default -> null;
                };
        if (action != null) {
            action.run();
        } else if (command.name().equals("config") || command.name().equals("acl")) {
            runAlone(request, reply -> {
                request.onAnswer().accept(reply);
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

    private void routeInSession(RoutedCommand request, Command command) {
        Command carried = SessionTag.carried(command);
        CommandSpec spec = machine().commands().spec(carried);
        boolean isValid = spec != null && spec.arity().accepts(carried.count());
        int slot = spec != null && isValid ? requireOneShard(spec, carried) : CommandSlots.NONE;
        // A command without keys goes to the same shard from every node, so that the shard recognizes a repetition.
        int shard = HashSlot.shardOf(Math.max(slot, 0), routes.count());
        Command skip = sessionGaps.skipBefore(SessionTag.parse(command), shard);
        if (skip != null) {
            routes.sendUnseen(routes.route(shard), request, skip);
        }
        routes.send(routes.route(shard), request);
    }

    /** Runs a command in the default group after all earlier commands. The receiver of the reply opens the gate. */
    private void runAlone(RoutedCommand request, Consumer<ReplyMerger.Item> onAnswer) {
        routes.afterEarlierCommands(() -> {
            routes.gate.close();
            routes.home.add(request.answering(onAnswer));
        });
    }

    /** Answers once all shards have the change, so that any later command of any client finds it. */
    private void changeSharedState(RoutedCommand request) {
        runAlone(request, reply -> {
            if (ReplyCodec.errorOf(reply.output().bytes()) != null) {
                request.onAnswer().accept(reply);
                routes.gate.open();
                return;
            }
            context.locator()
                    .shards()
                    .awaitSharedState()
                    .thenAccept(isSynced -> routes.gate.open(() -> {
                        if (isSynced) {
                            request.onAnswer().accept(reply);
                        } else {
                            context.output().consume(reply);
                            request.fail(
                                    "UNKNOWN the change is recorded, but a shard that is busy or has no leader gets it only later");
                        }
                    }));
        });
    }

    /** A shard that can't be reached is left out, because operators need {@code INFO} most during an outage. */
    private void info(RoutedCommand request, Command command) {
        List<ShardRoutes.Part> parts = new ArrayList<>(List.of(new ShardRoutes.Part(routes.home, command)));
        parts.addAll(routes.parts(ShardedInfo.needsShards(command) ? routes.covered() : List.of(), command));
        boolean hasMemoryLimit =
                !machine().settings().getOrDefault("maxmemory", "0").equals("0");
        routes.gather(request, parts, replies -> {
            List<Result> texts = replies.stream().map(RecordedOutput::decode).toList();
            if (texts.get(0).isError()) {
                request.answer(replies.get(0));
                return;
            }
            List<String> shards = texts.stream()
                    .skip(1)
                    .filter(text -> !text.isError())
                    .map(Result::asString)
                    .toList();
            ShardedInfo info = new ShardedInfo(texts.get(0).asString());
            info.addShards(shards, hasMemoryLimit && !shards.isEmpty());
            info.describeNode(routes.count(), parts.size() - 1 - shards.size(), routes.isClusterPort);
            request.answer(reply -> reply.verbatim(info.text()));
        });
    }

    /**
     * Brings the shards' tracking up to date before the client's next command. A shard otherwise does so before its next command, but a
     * client that listens to prefixes may send none.
     */
    void track(RoutedCommand request) {
        TrackingOptions tracking = request.settings().tracking();
        List<GroupRoute> tracked = tracking == null || tracking.prefixes().isEmpty()
                ? List.copyOf(routes.used())
                : routes.covered().stream().map(routes::route).toList();
        routes.gate.close();
        routes.gather(
                request.asOwner(),
                tracked.stream().map(route -> new ShardRoutes.Part(route, PING)).toList(),
                replies -> {
                    if (tracking != null
                            && replies.stream().anyMatch(reply -> ReplyCodec.errorOf(reply.bytes()) != null)) {
                        context.output().disconnect(); // The client would miss invalidations.
                    }
                    routes.gate.open();
                });
    }

    /** Ends the transaction, as {@code RESET} does. */
    void reset(RoutedCommand request) {
        transaction.discard(request);
    }

    /** Refuses a command for a shard that the client has selected, if its keys belong to another shard. */
    @Nullable
    String refusal(int shard, Command command) {
        CommandSpec spec = machine().commands().spec(command);
        int slot = spec == null ? CommandSlots.NONE : CommandSlots.of(spec, command);
        if (slot == CommandSlots.NONE || (slot >= 0 && HashSlot.shardOf(slot, routes.count()) == shard)) {
            return null;
        }
        return "CROSSSLOT the keys must be in one slot of the selected shard; in the group 'default', the node finds the shard";
    }
}
