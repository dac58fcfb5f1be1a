package dev.huck.raft.core.group.shard;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.core.model.group.GroupDirectory;
import java.util.List;

/**
 * Protects a client that lists or counts the keys of all masters, at a port that stands for all shards that its node leads. The client
 * would miss a shard whose new master it does not know, or has already scanned. So its command fails once after such a change,
 * which makes clients read the topology again. Guarded by the router's lock.
 */
final class MasterChangeGuard {
    private static final String CHANGED =
            "CLUSTERDOWN shards have changed their master, so this command could miss keys:"
                    + " read the topology again, and start over";

    private final ShardRoutes routes;

    /** The id of each shard's leader, as the client may know it. */
    private List<String> known = List.of();

    MasterChangeGuard(ShardRoutes routes) {
        this.routes = routes;
        onTopologyRead();
    }

    /** Assumes that the client knows the current masters. */
    void onTopologyRead() {
        known = routes.isClusterPort ? leaders() : List.of();
    }

    private List<String> leaders() {
        GroupDirectory directory = routes.context.locator().directory();
        return routes.all().stream()
                .map(directory::shard)
                .map(group -> group == null ? "" : group.leader().node())
                .toList();
    }

    /**
     * @param isContinuation whether the command continues a scan
     * @throws CommandException if the command could miss keys
     */
    void check(boolean isContinuation) {
        if (!routes.isClusterPort || routes.isShardPort()) {
            return;
        }
        List<String> before = known;
        onTopologyRead();
        if (known.contains("") || !routes.context.resolver().hasReplayedLog()) {
            throw new CommandException("CLUSTERDOWN this node does not know the masters of all shards yet; try again");
        } else if (!before.contains("") && !(isContinuation ? before.equals(known) : before.containsAll(known))) {
            throw new CommandException(CHANGED);
        }
    }
}
