package dev.huck.runtime.shard;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeChooser;
import dev.huck.runtime.group.directory.ShardTable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the shards of a new cluster, and gives them more replicas as nodes join. Pure. */
public final class ShardPlanner {
    private static final int REPLICAS = 3;

    private ShardPlanner() {}

    /**
     * Returns the next change; null if none is needed or possible now.
     *
     * @param candidates the ids of the nodes that respond, and may get shards
     * @param limit the maximum number of replicas on one node
     */
    public static @Nullable Command next(GroupDirectory directory, List<String> candidates, int limit) {
        Map<String, Integer> counts = directory.replicaCounts();
        List<String> nodes = candidates.stream()
                .filter(node -> !directory.drained().contains(node) && counts.getOrDefault(node, 0) < limit)
                .sorted(Comparator.comparing(node -> counts.getOrDefault(node, 0)))
                .toList();
        for (int shard = 0; shard < directory.shards().count() && !nodes.isEmpty(); shard++) {
            GroupRecord group = directory.group(ShardTable.groupOf(shard));
            if (group == null) {
                return DirectoryCommands.create(
                        ShardTable.groupOf(shard),
                        Groups.DEFAULT,
                        Math.min(REPLICAS, nodes.size()),
                        false,
                        limit,
                        nodes);
            }
            if (group.isReady()
                    && !group.isRestoring()
                    && !group.placement().isPinned()
                    && group.nodes().size() < REPLICAS
                    && !group.nodes().containsAll(nodes)) {
                return DirectoryCommands.move(
                        group, new NodeChooser(directory, group.name()).extend(group.nodes(), nodes, REPLICAS));
            }
        }
        return null;
    }
}
