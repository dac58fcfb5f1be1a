package dev.huck.example.clone.command.memory;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import java.util.Set;

/** Knows the writes that a node accepts however full its heap is, because they add nothing worth counting to the data. */
public final class FreeingCommands {
    private static final Set<String> NAMES = Set.of(
            "blmpop",
            "blpop",
            "brpop",
            "bzmpop",
            "bzpopmax",
            "bzpopmin",
            "del",
            "delex",
            "delifeq",
            "flushall",
            "flushdb",
            "getdel",
            "hdel",
            "hgetdel",
            "hpersist",
            "lmpop",
            "lpop",
            "lrem",
            "ltrim",
            "persist",
            "pop-claimed",
            "pop-delivered",
            "pop-undelivered",
            "rpop",
            "spop",
            "srem",
            "swapdb",
            "unlink",
            "xack",
            "xackdel",
            "xdel",
            "xdelex",
            "xtrim",
            "zmpop",
            "zpopmax",
            "zpopmin",
            "zrem",
            "zremrangebylex",
            "zremrangebyrank",
            "zremrangebyscore",
            "function|delete",
            "function|flush",
            "script|exists",
            "script|flush",
            "xgroup|delconsumer",
            "xgroup|destroy");

    private FreeingCommands() {}

    /** Whether a command that carries no other is such a write, or is no write at all. */
    public static boolean includes(CommandTable commands, Command command) {
        CommandSpec spec = commands.spec(command);
        return spec == null
                || NAMES.contains(spec.name())
                || (spec.flags().contains("readonly") && !spec.name().startsWith("eval")) // EVAL_RO caches its script.
                || spec.flags().contains("frees_memory");
    }
}
