package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.CommandTips.ResponsePolicy;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.group.routing.GroupRoute;
import dev.huck.runtime.group.routing.RoutedCommand;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends one command of a client to several groups, and merges their replies.
 *
 * @param isWrite whether a part that succeeds has an effect, so that a partial failure has an unknown outcome
 */
record MultiShardCommand(ShardRoutes routes, RoutedCommand request, Command command, boolean isWrite) {
    /**
     * Sends each shard its own keys, with their values.
     *
     * @param mayBeTorn whether the keys may belong to several shards
     */
    void split(CommandTips tips, boolean mayBeTorn) {
        if (command.count() % tips.keyStep() != 0) {
            throw CommandException.wrongNumberOfArguments(command);
        }
        List<Integer> shardOfKey = new ArrayList<>();
        Map<Integer, List<byte[]>> arguments = new TreeMap<>();
        for (int key = 0; key < command.count(); key += tips.keyStep()) {
            int shard = HashSlot.shardOf(HashSlot.of(command.bytes(key)), routes.count());
            shardOfKey.add(shard);
            List<byte[]> own = arguments.computeIfAbsent(shard, none -> new ArrayList<>());
            IntStream.range(key, key + tips.keyStep()).mapToObj(command::bytes).forEach(own::add);
        }
        List<Integer> shards = List.copyOf(arguments.keySet());
        if (shards.size() > 1 && !mayBeTorn) {
            throw new CommandException(
                    "CROSSSLOT the keys belong to several shards, so other clients could see half of this write:"
                            + " give the keys one {hash tag}, write them one by one, or start the nodes with --relaxed-shards");
        }
        List<List<byte[]>> parts = List.copyOf(arguments.values());
        Function<List<Result>, Result> merge = results -> tips.response() == ResponsePolicy.DEFAULT
                ? inOrderOfKeys(shardOfKey, shards, results)
                : merge(tips.response(), results);
        routes.inOrder(
                shards.size() == 1 ? routes.route(shards.get(0)) : null,
                () -> gather(
                        routes.routes(shards),
                        part -> Command.of(command.name(), parts.get(part).toArray()),
                        replies -> answer(replies, merge)));
    }

    private static Result inOrderOfKeys(List<Integer> shardOfKey, List<Integer> shards, List<Result> results) {
        List<Iterator<Result>> values =
                results.stream().map(each -> elements(each).iterator()).toList();
        return new Result.Array(shardOfKey.stream()
                .map(shard ->
                        values.get(Collections.binarySearch(shards, shard)).next())
                .toList());
    }

    /** Sends the whole command to each of the groups. */
    void send(List<GroupRoute> groups, ResponsePolicy policy) {
        gather(groups, part -> command, replies -> answer(replies, results -> merge(policy, results)));
    }

    private void gather(List<GroupRoute> groups, IntFunction<Command> parts, Consumer<List<RecordedOutput>> then) {
        PartTag tag = isWrite ? routes.newPartTag(request, groups.size()) : null;
        routes.gather(request, groups, tag == null ? parts : part -> tag.wrap(parts.apply(part)), then);
    }

    /** Runs a command such as {@code SAVE} in the default group and the port's shards, and answers as the default group does. */
    void broadcast() {
        routes.gather(
                request,
                routes.withHome(routes.covered()),
                part -> command,
                replies -> answer(replies, results -> results.get(0)));
    }

    /** Runs a change of the whole cluster in every group, whichever port the client has, and answers as the default group does. */
    void sendToAllGroups() {
        List<GroupRoute> groups = routes.withHome(routes.all());
        routes.gather(request, groups, part -> command, replies -> {
            List<Integer> failed = IntStream.range(0, replies.size())
                    .filter(i -> replies.get(i).errorMessage() != null)
                    .boxed()
                    .toList();
            if (failed.isEmpty() || failed.size() == replies.size()) {
                answer(replies, results -> results.get(0));
                return;
            }
            request.fail("UNKNOWN the command has taken effect in some groups only, so send it again; it has failed in "
                    + failed.stream().map(i -> groups.get(i).name()).collect(Collectors.joining(", ")) + ": "
                    + replies.get(failed.get(0)).errorMessage());
        });
    }

    /** Asks every group, and lets the state machine combine their replies. */
    void readStatus(Sharding sharding) {
        routes.gather(request, routes.withHome(routes.all()), part -> command, replies -> {
            List<Result> results = replies.stream().map(RecordedOutput::decode).toList();
            if (!(results.get(0) instanceof Result.Array own)) {
                request.answer(replies.get(0));
                return;
            }
            Map<String, Result> fields = sharding.mergeStatus(own, results.subList(1, results.size()));
            request.answer(reply -> {
                reply.map(fields.size());
                fields.forEach((name, value) -> {
                    reply.text(name);
                    write(value, reply);
                });
            });
        });
    }

    private void answer(List<RecordedOutput> replies, Function<List<Result>, Result> merge) {
        List<String> errors = replies.stream()
                .map(RecordedOutput::errorMessage)
                .filter(Objects::nonNull)
                .toList();
        if (!errors.isEmpty()) {
            boolean isPartial = isWrite && errors.size() < replies.size();
            request.fail(errors.stream()
                    .filter(error -> error.startsWith("UNKNOWN "))
                    .findAny()
                    .orElse((isPartial ? "UNKNOWN the command has taken effect in some shards only: " : "")
                            + errors.get(0)));
            return;
        }
        try {
            Result merged =
                    merge.apply(replies.stream().map(RecordedOutput::decode).toList());
            request.answer(reply -> write(merged, reply));
        } catch (RuntimeException e) {
            request.fail("UNKNOWN the shards' replies to '" + command.name() + "' do not fit its response_policy");
        }
    }

    private Result merge(ResponsePolicy policy, List<Result> results) {
        return switch (policy) {
            case DEFAULT ->
                new Result.Array(results.stream()
                        .flatMap(each -> elements(each).stream())
                        .toList());
            case ALL_SUCCEEDED -> new Result.Simple("OK");
            case AGG_SUM -> aggregate(results, Long::sum);
            case AGG_MIN -> aggregate(results, Math::min);
            case AGG_MAX -> aggregate(results, Math::max);
            case RANDOM -> {
                List<Result> found = results.stream()
                        .filter(each -> !(each instanceof Result.Nil))
                        .toList();
                long random = Long.reverse(request.since() * 0x9E3779B97F4A7C15L);
                yield found.isEmpty() ? new Result.Nil() : found.get(Math.floorMod(random, found.size()));
            }
        };
    }

    /** Combines some integers, or each element of some arrays. */
    private static Result aggregate(List<Result> results, LongBinaryOperator operator) {
        if (!results.isEmpty() && results.get(0) instanceof Result.Array first) {
            return new Result.Array(IntStream.range(0, first.elements().size())
                    .mapToObj(i -> aggregate(
                            results.stream().map(each -> elements(each).get(i)).toList(), operator))
                    .toList());
        }
        return new Result.Int(
                results.stream().mapToLong(Result::asLong).reduce(operator).orElse(0));
    }

    static List<Result> elements(Result array) {
        return ((Result.Array) array).elements();
    }

    static void write(Result result, Reply reply) {
        if (result instanceof Result.Array array) {
            reply.array(array.elements().size());
            array.elements().forEach(element -> write(element, reply));
        } else if (result instanceof Result.Bulk bulk) {
            reply.bulk(bulk.bytes());
        } else if (result instanceof Result.Int integer) {
            reply.integer(integer.value());
        } else if (result instanceof Result.Simple simple) {
            reply.simple(simple.text());
        } else if (result instanceof Result.Decimal decimal) {
            reply.decimal(decimal.value());
        } else if (result instanceof Result.Bool bool) {
            reply.bool(bool.value());
        } else if (result instanceof Result.Error error) {
            reply.error(error.message());
        } else {
            reply.nil();
        }
    }
}
