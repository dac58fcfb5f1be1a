package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.HashSlot;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** The commands that are split among shards, or cover all shards. Each is atomic only within a shard. */
final class MultiShardCommands {
    private final ShardRoutes routes;

    MultiShardCommands(ShardRoutes routes) {
        this.routes = routes;
    }

    /** Whether a command without keys concerns the keys of all shards. */
    static boolean coversAllShards(Command command) {
        return switch (command.name()) {
            case "dbsize", "keys", "scan", "randomkey", "flushall", "flushdb" -> true;
            default -> false;
        };
    }

    /** Splits a command whose keys are in several slots; returns false if the command must be atomic. */
    boolean split(RoutedCommand request, Command command) {
        int step = command.name().equals("mset") ? 2 : 1;
        BiConsumer<List<Result>, Reply> respond;
        Map<Integer, List<Integer>> places = new TreeMap<>();
        switch (command.name()) {
            case "mget" -> respond = (results, reply) -> values(places.values(), results, command.count(), reply);
            case "mset" -> respond = (results, reply) -> reply.ok();
            case "del", "unlink", "exists", "touch" -> respond = MultiShardCommands::sum;
            default -> {
                return false;
            }
        }
        if (command.count() % step != 0) {
            request.fail(ApplicationErrors.message(CommandException.wrongNumberOfArguments(command)));
            return true;
        }
        for (int key = 0; key < command.count(); key += step) {
            int shard = HashSlot.shardOf(HashSlot.of(command.bytes(key)), routes.count());
            IntStream.range(key, key + step).forEach(places.computeIfAbsent(shard, none -> new ArrayList<>())::add);
        }
        List<ShardRoutes.Part> parts = new ArrayList<>();
        places.forEach((shard, arguments) -> parts.add(new ShardRoutes.Part(
                routes.route(shard),
                Command.of(
                        command.name(), arguments.stream().map(command::bytes).toArray()))));
        routes.merge(request, parts, Set.of("mset", "del", "unlink").contains(command.name()), respond);
        return true;
    }

    private static void values(Collection<List<Integer>> places, List<Result> results, int count, Reply reply) {
        Result[] values = new Result[count];
        int part = 0;
        for (List<Integer> keys : places) {
            List<Result> found = elements(results.get(part++));
            for (int i = 0; i < keys.size(); i++) {
                values[keys.get(i)] = found.get(i);
            }
        }
        bulks(Arrays.asList(values), reply);
    }

    /** Runs a command for which {@link #coversAllShards} is true. */
    void cover(RoutedCommand request, Command command) {
        List<ShardRoutes.Part> parts =
                command.name().equals("scan") ? List.of() : routes.parts(routes.covered(), command);
        switch (command.name()) {
            case "scan" -> new ShardScan(routes, request, command).start();
            case "dbsize" -> routes.merge(request, parts, false, MultiShardCommands::sum);
            case "keys" ->
                routes.merge(
                        request,
                        parts,
                        false,
                        (results, reply) -> bulks(
                                results.stream()
                                        .flatMap(keys -> elements(keys).stream())
                                        .toList(),
                                reply));
            case "randomkey" ->
                routes.merge(request, parts, false, (results, reply) -> {
                    List<Result> keys = results.stream()
                            .filter(Result.Bulk.class::isInstance)
                            .toList();
                    long random = Long.reverse(request.since() * 0x9E3779B97F4A7C15L);
                    bulk(keys.isEmpty() ? new Result.Nil() : keys.get(Math.floorMod(random, keys.size())), reply);
                });
            default -> routes.merge(request, parts, true, (results, reply) -> reply.ok());
        }
    }

    /** A script exists if every shard can run it. */
    void scriptExists(RoutedCommand request, Command command) {
        routes.merge(request, routes.parts(routes.all(), command), false, MultiShardCommands::minimum);
    }

    /** Answers {@code WAIT} or {@code WAITAOF} with the lowest counts of the shards that the client has used. */
    void countAcknowledgements(RoutedCommand request, Command command) {
        List<GroupRoute> used =
                routes.used().isEmpty() ? List.of(routes.routeOf(CommandSlots.NONE)) : List.copyOf(routes.used());
        routes.merge(
                request,
                used.stream().map(route -> new ShardRoutes.Part(route, command)).toList(),
                false,
                MultiShardCommands::minimum);
    }

    /** Runs a command such as {@code SAVE} in the default group and the shards, and answers as the default group does. */
    void broadcast(RoutedCommand request, Command command) {
        List<ShardRoutes.Part> parts = new ArrayList<>(List.of(new ShardRoutes.Part(routes.home, command)));
        parts.addAll(routes.parts(routes.covered(), command));
        routes.merge(
                request,
                parts,
                false,
                (results, reply) -> reply.simple(results.get(0).asString()));
    }

    /** Opens a session in the default group, and then under the same id in all shards. */
    void openSession(RoutedCommand request, Command command) {
        routes.gather(request, List.of(new ShardRoutes.Part(routes.home, command)), opened -> {
            if (!(opened.get(0).decode() instanceof Result.Int id)) {
                request.answer(opened.get(0));
                return;
            }
            // A shard that is down has no session, and later tells the client to open another one.
            routes.gather(
                    request,
                    routes.parts(routes.all(), Command.of("raft", "session", "share", id.value())),
                    all -> request.answer(opened.get(0)));
        });
    }

    /** The client relies on a closed session to run no further command, so every shard must answer. */
    void closeSession(RoutedCommand request, Command command) {
        List<ShardRoutes.Part> parts = new ArrayList<>(routes.parts(routes.all(), command));
        parts.add(new ShardRoutes.Part(routes.home, command));
        routes.merge(
                request,
                parts,
                false,
                (results, reply) -> reply.integer(
                        results.stream().mapToLong(Result::asLong).max().orElse(0)));
    }

    private static void sum(List<Result> results, Reply reply) {
        reply.integer(results.stream().mapToLong(Result::asLong).sum());
    }

    /** Writes the lowest of some integers, or of each element of some arrays. */
    private static void minimum(List<Result> results, Reply reply) {
        if (results.get(0) instanceof Result.Array first) {
            reply.array(first.elements().size());
            IntStream.range(0, first.elements().size())
                    .forEach(i -> minimum(
                            results.stream().map(each -> elements(each).get(i)).toList(), reply));
        } else {
            reply.integer(results.stream().mapToLong(Result::asLong).min().orElse(0));
        }
    }

    static List<Result> elements(Result array) {
        return ((Result.Array) array).elements();
    }

    static void bulks(List<Result> values, Reply reply) {
        reply.array(values.size());
        values.forEach(value -> bulk(value, reply));
    }

    private static void bulk(Result value, Reply reply) {
        reply.value(value instanceof Result.Bulk bulk ? bulk.bytes() : null);
    }
}
