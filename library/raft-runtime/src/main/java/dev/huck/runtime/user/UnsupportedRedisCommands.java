package dev.huck.runtime.user;

import dev.huck.raft.api.Command;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The commands of Redis that make no sense in Huck, each with advice on what to use instead. */
public final class UnsupportedRedisCommands {
    private static final Map<String, String> ADVICE = new HashMap<>();

    static {
        add(
                "Raft does the replication; start a node with --join to add it, and use RAFT TRANSFER to change the"
                        + " leader",
                "replicaof slaveof failover cluster|failover cluster|replicate");
        add(
                "RAFT commands show and change the membership; see RAFT HELP",
                "cluster|meet cluster|forget cluster|reset cluster|saveconfig cluster|bumpepoch"
                        + " cluster|set-config-epoch cluster|count-failure-reports");
        add(
                "slots never move between shards; see --shards and RAFT GROUP HELP",
                "cluster|addslots cluster|addslotsrange cluster|delslots cluster|delslotsrange cluster|flushslots"
                        + " cluster|setslot restore-asking");
        add("a log entry can't wait for another server; use DUMP and RESTORE", "migrate");
        add("Huck can't run Redis's modules; write a state machine instead", "module|load module|loadex module|unload");
        add("Huck has none of Redis's internals; see INFO and RAFT INFO", "debug pfdebug pfselftest");
        add("a script runs on every node and can't be paused; use redis.log", "script|debug");
        add("the JVM manages the memory; see INFO memory", "memory|malloc-stats memory|purge");
    }

    private UnsupportedRedisCommands() {}

    private static void add(String advice, String names) {
        Arrays.stream(names.split(" ", -1)).forEach(name -> ADVICE.put(name, advice));
    }

    /** Whether a name, such as {@code cluster|meet}, is that of an unsupported command. */
    static boolean contains(String name) {
        return ADVICE.containsKey(name);
    }

    /**
     * Adds advice to the error for an unknown command or subcommand that Redis has. The first words stay, because
     * clients recognize a missing command by them.
     */
    public static String explain(Command command, String error) {
        boolean isSubcommand = error.startsWith("ERR unknown subcommand") && command.count() > 0;
        if (!isSubcommand && !error.startsWith("ERR unknown command")) {
            return error;
        }
        String word = isSubcommand ? command.string(0).toLowerCase(Locale.ROOT) : command.name();
        String advice = ADVICE.get(isSubcommand ? command.name() + "|" + word : word);
        return advice == null
                ? error
                : "ERR unknown " + (isSubcommand ? "subcommand '" : "command '") + word + "': " + advice;
    }
}
