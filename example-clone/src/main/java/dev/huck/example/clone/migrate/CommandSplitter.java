package dev.huck.example.clone.migrate;

import dev.huck.common.HashSlot;
import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the commands of one source to the groups of the cluster, and refuses those that would make the copy differ from the
 * source. Group 0 is the default group, which has the functions; shard N is group N + 1.
 */
final class CommandSplitter {
    /** The commands that treat each key independently, and their number of arguments for each key. */
    private static final Map<String, Integer> SPLITTABLE = Map.of("del", 1, "unlink", 1, "mset", 2, "msetnx", 2);

    private static final Set<String> FLUSHES = Set.of("flushall", "flushdb");

    private final CommandTable commands;
    private final int shards;
    private final @Nullable IntConsumer usedSlots;
    private final String advice;

    /** The slots that a flush of the source empties. */
    private int firstSlot;

    private int lastSlot = HashSlot.COUNT - 1;

    /**
     * Creates a splitter for one source.
     *
     * @param commands supplies the clone's commands, whose descriptions tell where the keys are
     * @param shards the number of shards; 0 for none
     * @param usedSlots receives the slot of each key if there are several sources; null for the only source
     * @param advice the end of each error message
     */
    CommandSplitter(Supplier<CommandTable> commands, int shards, @Nullable IntConsumer usedSlots, String advice) {
        this.advice = advice;
        this.commands = shards == 0 && usedSlots == null ? CommandTable.EMPTY : commands.get();
        this.shards = shards;
        this.usedSlots = usedSlots;
    }

    /** Limits flushes to the slots of one shard of the source, and returns this splitter. */
    CommandSplitter ofShard(int shard, int shardsOfSource) {
        firstSlot = HashSlot.firstOf(shard, shardsOfSource);
        lastSlot = HashSlot.firstOf(shard + 1, shardsOfSource) - 1;
        return this;
    }

    /** Returns the command that applies a flush to a group with the given slots. */
    private Command flushOf(Command flush, int first, int last) {
        return firstSlot <= first && last <= lastSlot
                ? flush
                : Command.of(RedisImportCommands.FLUSH_SLOTS, firstSlot, lastSlot);
    }

    /** Returns the commands for each group that is concerned, in their order. */
    SortedMap<Integer, List<DatabaseCommand>> split(List<DatabaseCommand> all) {
        SortedMap<Integer, List<DatabaseCommand>> parts = new TreeMap<>();
        if (shards == 0 && usedSlots == null) {
            parts.put(
                    0,
                    all.stream()
                            .map(each -> FLUSHES.contains(each.command().name())
                                    ? new DatabaseCommand(
                                            each.database(), flushOf(each.command(), 0, HashSlot.COUNT - 1))
                                    : each)
                            .toList());
            return parts;
        }
        for (DatabaseCommand each : all) {
            split(each.database(), each.command())
                    .forEach((group, command) -> parts.computeIfAbsent(group, none -> new ArrayList<>())
                            .add(new DatabaseCommand(shards == 0 ? each.database() : 0, command)));
        }
        return parts;
    }

    /** Names two keys in different slots, if a cluster with shards would refuse these commands as one transaction. */
    Optional<String> keysInTwoSlots(List<DatabaseCommand> transaction) {
        List<byte[]> keys = shards == 0
                ? List.of()
                : transaction.stream()
                        .map(DatabaseCommand::command)
                        .flatMap(command ->
                                Stream.ofNullable(commands.spec(command)).flatMap(spec -> keysOf(spec, command)))
                        .toList();
        return keys.stream()
                .filter(key -> HashSlot.of(key) != HashSlot.of(keys.get(0)))
                .findFirst()
                .map(other -> "'" + RdbFile.text(keys.get(0)) + "' and '" + RdbFile.text(other) + "'");
    }

    private static Stream<byte[]> keysOf(CommandSpec spec, Command command) {
        return spec.keySpecs().stream()
                .filter(keys -> !keys.access().contains("not_key"))
                .flatMap(keys -> Arrays.stream(command.keyPlaces(keys)).mapToObj(command::bytes));
    }

    private Map<Integer, Command> split(int database, Command command) {
        switch (command.name()) {
            case "function", "script" -> {
                return Map.of(0, command);
            }
            case "publish", "spublish" -> {
                return Map.of(groupOf(HashSlot.of(command.bytes(0))), command);
            }
            default -> {}
        }
        CommandSpec spec = commands.spec(command);
        if (spec == null || !spec.arity().accepts(command.count())) {
            throw refusal(command, "which Huck lacks");
        }
        int[] slots = keysOf(spec, command).mapToInt(HashSlot::of).toArray();
        if (usedSlots != null) {
            if (slots.length == 0) {
                throw refusal(command, "which would also act on the keys of the other masters");
            }
            Arrays.stream(slots).forEach(usedSlots);
        }
        return shards == 0 ? Map.of(0, command) : splitAmongShards(database, command, slots);
    }

    private Map<Integer, Command> splitAmongShards(int database, Command command, int[] slots) {
        Map<Integer, Command> parts = new TreeMap<>();
        if (FLUSHES.contains(command.name())) {
            boolean coversKeys = database == 0 || command.name().equals("flushall");
            for (int shard = HashSlot.shardOf(firstSlot, shards);
                    coversKeys && shard <= HashSlot.shardOf(lastSlot, shards);
                    shard++) {
                parts.put(
                        shard + 1,
                        flushOf(command, HashSlot.firstOf(shard, shards), HashSlot.firstOf(shard + 1, shards) - 1));
            }
            return parts;
        } else if (database != 0) {
            throw refusal(command, "in database " + database + ", but a cluster with shards has only database 0");
        }
        try {
            ShardRules.check(command);
        } catch (CommandException e) {
            throw refusal(command, "which a cluster with shards refuses (" + e.getMessage() + ")");
        }
        Integer width = SPLITTABLE.get(command.name());
        if (slots.length == 0) {
            throw refusal(command, "which names no key, and so belongs to no shard");
        } else if (Arrays.stream(slots).allMatch(slot -> slot == slots[0])) {
            return Map.of(groupOf(slots[0]), command);
        } else if (width == null) {
            throw refusal(
                    command,
                    "with keys in several slots, which a cluster with shards refuses: give such keys the same"
                            + " hash tag, or use a cluster without shards");
        }
        Map<Integer, List<byte[]>> words = new TreeMap<>();
        for (int at = 0; at < slots.length * width; at++) {
            words.computeIfAbsent(groupOf(slots[at / width]), none -> new ArrayList<>())
                    .add(command.bytes(at));
        }
        // A server replicates MSETNX only if it has set all keys.
        String name = command.name().equals("msetnx") ? "mset" : command.name();
        words.forEach((group, own) -> parts.put(group, Command.of(name, own.toArray())));
        return parts;
    }

    private int groupOf(int slot) {
        return shards == 0 ? 0 : 1 + HashSlot.shardOf(slot, shards);
    }

    private MigrationException refusal(Command command, String why) {
        String first = command.count() == 0 ? "" : " " + RdbFile.text(command.bytes(0));
        return new MigrationException("the source has the command '"
                + RdbFile.text(command.name().getBytes(StandardCharsets.UTF_8)) + first + "', " + why + advice);
    }
}
