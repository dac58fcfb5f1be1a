package dev.huck.runtime.connection;

import dev.huck.raft.api.CommandSpec;
import java.util.Set;

/** The commands that set up a connection or show the state of the node and its cluster, and that neither show nor change data. */
final class StatusCommands {
    private static final Set<String> NAMES = Set.of(
            "auth",
            "hello",
            "quit",
            "reset",
            "select",
            "ping",
            "echo",
            "time",
            "info",
            "role",
            "client|setname",
            "client|setinfo",
            "client|getname",
            "client|id",
            "client|info",
            "cluster|info",
            "cluster|myid",
            "cluster|nodes",
            "cluster|slots",
            "cluster|shards",
            "raft|ready",
            "raft|health",
            "raft|canstop",
            "raft|leader",
            "raft|config",
            "raft|info",
            "raft|read",
            "raft|server|list",
            "raft|snapshot|list",
            "raft|version|status",
            "raftleader",
            "raftpeers",
            "raftstate",
            "raftstats");

    private StatusCommands() {}

    static boolean include(CommandLookup lookup) {
        CommandSpec spec = lookup.spec();
        return spec != null
                && (NAMES.contains(spec.name())
                        || spec.name().startsWith("command")
                        || spec.name().startsWith("sentinel"));
    }
}
