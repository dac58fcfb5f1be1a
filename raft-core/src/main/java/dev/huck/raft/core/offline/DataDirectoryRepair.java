package dev.huck.raft.core.offline;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.core.replica.recovery.OfflineRecovery;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.disk.LogFolder;
import dev.huck.runtime.storage.NodeFile;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs damage in a stopped node's directory in the same way as the node's next start would.
 *
 * @param isOpened whether the log can be opened and its end is known
 */
record DataDirectoryRepair(OfflineNodeDirectory node, boolean isOpened, List<NodeDirectory.Damage> damages)
        implements NodeDirectory.Change {

    private static boolean isLogDamage(NodeDirectory.Damage damage) {
        return damage.file().equals(LogFolder.NAME);
    }

    private NodeDirectory.@Nullable Damage firstLogDamage() {
        return damages.stream()
                .filter(DataDirectoryRepair::isLogDamage)
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<String> steps() {
        List<String> steps = new ArrayList<>();
        for (NodeDirectory.Damage damage : damages) {
            if (damage.file().equals("node")) {
                steps.add("Rewrite the damaged copy in the file node from the intact one.");
            } else if (damage.file().equals(DataDirectoryScan.SALVAGED_TAIL)) {
                steps.add("Rename the damaged file remnant to remnant.bad, and mark this node as recovering, because it"
                        + " may have lost entries that it acknowledged.");
            } else if (damage.file().equals(DataDirectoryScan.LOG_FILES)) {
                steps.add("Rewrite the log's files with all intact entries.");
            } else if (!isLogDamage(damage)) {
                steps.add("Keep " + damage.file() + " as " + damage.file() + ".bad, and use the previous snapshot.");
            }
        }
        NodeDirectory.Damage first = firstLogDamage();
        if (first != null && canTruncateAt(first)) {
            steps.add("Truncate the log before entry " + first.index()
                    + ", and save the intact entries after it in the file remnant.");
        } else if (first != null) {
            steps.add("Mark this node as recovering, because it may have lost entries that it acknowledged, rename the"
                    + " log to log.bad, and start an empty one after the newest intact snapshot.");
        }
        return steps;
    }

    /**
     * Whether the log can be truncated at the damage, keeping its intact entries: the damaged index and the log's end
     * must be known.
     */
    private boolean canTruncateAt(NodeDirectory.Damage first) {
        return first.index() > 0 && isOpened;
    }

    @Override
    public List<String> losses() {
        NodeDirectory.Damage first = firstLogDamage();
        if (first == null) {
            return List.of();
        }
        return List.of(
                canTruncateAt(first)
                        ? "Damaged entries that no snapshot here covers. The node gets them back from other nodes that"
                                + " have them, and does not lead until then."
                        : "Entries that no snapshot here covers. The node gets them again from its cluster's leader,"
                                + " and until then neither votes nor counts towards a commit.");
    }

    @Override
    public List<String> carryOut() {
        return node.change(environment -> {
            try (NodeFile file = NodeFile.open(environment.disk());
                    StartupLogRecovery log = OfflineRecovery.open(environment, file)) {
                return log.events().stream().map(DataDirectoryRepair::describe).toList();
            }
        });
    }

    private static String describe(NodeEvent event) {
        if (event instanceof NodeEvent.LogSetAside setAside) {
            return "The damaged log is kept as " + setAside.name() + ".";
        }
        return event instanceof NodeEvent.LogDamaged damaged
                ? damaged.lost() + " entries are lost here. When the node runs, it gets them back from the others."
                : event.toString();
    }
}
