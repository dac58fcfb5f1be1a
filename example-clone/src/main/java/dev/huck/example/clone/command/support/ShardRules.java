package dev.huck.example.clone.command.support;

import dev.huck.common.HashSlot;
import dev.huck.example.clone.store.Shard;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.command.KeySpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The limits of a cluster with shards: a command or script uses one slot of database 0. */
public final class ShardRules {
    /** What a script may use of its shard. A script without keys may use all slots of the shard in any case. */
    public enum ScriptScope {
        /** The slot of its keys. */
        SLOT,
        /** That slot, and commands such as {@code KEYS}, which cover the shard. */
        SLOT_AND_KEYSPACE,
        /** All slots of the shard, and those commands. */
        SHARD
    }

    private ShardRules() {}

    /**
     * Refuses a command that could use another database, or keys that its description does not show.
     *
     * @throws CommandException if shards can't run the command
     */
    public static void check(Command command) {
        switch (command.name()) {
            case "move", "swapdb" -> throw notAllowed(command);
            case "select" -> {
                if (command.count() == 1 && command.integer(0) != 0) {
                    throw notAllowed(command);
                }
            }
            case "copy" -> {
                if (valuesOf(command, 2, "db").anyMatch(i -> command.integer(i) != 0)) {
                    throw new CommandException("ERR Copying to another database is not allowed in cluster mode");
                }
            }
            case "sort", "sort_ro" -> {
                checkPatterns(command, "by");
                checkPatterns(command, "get");
                if (command.name().equals("sort")) {
                    checkTargets(command, 1, "store");
                }
            }
            case "georadius", "georadiusbymember" -> {
                checkTargets(command, 4, "store");
                checkTargets(command, 4, "storedist");
            }
            case "import" -> {
                if (command.count() > 1) {
                    throw new CommandException(
                            "ERR this cluster has shards, and each has its own import: use bin/clone import or"
                                    + " follow, with a user who may run INFO and RAFT GROUP USE");
                }
            }
            case "sync", "psync" ->
                throw new CommandException(
                        "ERR each shard has its own data: connect to a shard's own cluster port, or use bin/clone export"
                                + " or follow, which fetch the data of all shards");
            case "shardcheck" -> throw new CommandException("ERR this cluster has shards already");
            default -> {}
        }
    }

    private static CommandException notAllowed(Command command) {
        return new CommandException(
                "ERR " + command.name().toUpperCase(Locale.ROOT) + " is not allowed in cluster mode");
    }

    /** Returns the positions of the arguments that follow a keyword. */
    private static IntStream valuesOf(Command command, int from, String keyword) {
        return IntStream.range(from + 1, command.count()).filter(i -> command.is(i - 1, keyword));
    }

    /** The description shows only the first target, while the command uses the last. */
    private static void checkTargets(Command command, int from, String keyword) {
        if (valuesOf(command, from, keyword)
                .anyMatch(i -> HashSlot.of(command.bytes(i)) != HashSlot.of(command.bytes(0)))) {
            throw new CommandException(HashSlot.CROSS_SLOT_ERROR);
        }
    }

    private static void checkPatterns(Command sort, String keyword) {
        if (valuesOf(sort, 1, keyword).anyMatch(i -> mayLeaveSlot(sort.bytes(i), HashSlot.of(sort.bytes(0))))) {
            throw new CommandException(
                    "ERR " + keyword.toUpperCase(Locale.ROOT) + " option of SORT denied in Cluster mode when"
                            + " keys formed by the pattern may be in different slots.");
        }
    }

    /** A pattern stays in a slot if its hash tag is complete before the wildcard. */
    private static boolean mayLeaveSlot(byte[] pattern, int slot) {
        String text = new String(pattern, StandardCharsets.ISO_8859_1);
        int open = text.indexOf('{');
        int close = open < 0 ? -1 : text.indexOf('}', open);
        int star = text.indexOf('*');
        return star >= 0 && !(close > open + 1 && close < star && HashSlot.of(pattern) == slot);
    }

    /**
     * Refuses a script's command unless it keeps within the script's scope.
     *
     * @param declared the script's keys, which are all in one slot
     */
    public static void checkInScript(
            Shard shard,
            ScriptScope scope,
            List<byte[]> declared,
            CommandSpec spec,
            CommandTips tips,
            Command command) {
        if (tips.coversAllKeys() && scope == ScriptScope.SLOT) {
            throw new CommandException("ERR a script can't run '" + command.name() + "', which concerns all shards");
        }
        check(command);
        boolean mayUseShard = declared.isEmpty() || scope == ScriptScope.SHARD;
        for (KeySpec keys : spec.keySpecs()) {
            for (int place : keys.access().contains("not_key") ? new int[0] : command.keyPlaces(keys)) {
                int slot = HashSlot.of(command.bytes(place));
                if (mayUseShard ? !shard.has(slot) : slot != HashSlot.of(declared.get(0))) {
                    throw new CommandException(
                            "ERR Script attempted to access a non local key in a cluster node: pass its keys"
                                    + " as KEYS, all with the same hash tag");
                }
            }
        }
    }
}
