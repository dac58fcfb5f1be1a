package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.NodeAttributes;

/**
 * Records this node's {@link NodeAttributes} in the directory. A cluster that uses none of them records nothing. Used on the
 * thread for groups.
 */
public final class NodeRegistration {

    private final Options options;
    private final DirectoryClient directory;
    private final BackgroundStep step;

    public NodeRegistration(Options options, DirectoryClient directory, Runnable wake) {
        this.options = options;
        this.directory = directory;
        this.step = new BackgroundStep(directory, wake);
    }

    /** Whether a node has attributes that matter even in a cluster with one group. */
    public static boolean isNeeded(Options options) {
        return options.zone().isPresent() || options.leaderPriority() != NodeAttributes.DEFAULT.leaderPriority();
    }

    public void reconcile(GroupDirectory current, NodeStatus home) {
        String self = home.id();
        NodeAttributes wanted = new NodeAttributes(
                options.zone().orElse(""), options.leaderPriority(), options.learner() && current.isInUse());
        // The placement waits for each node to say whether it has a zone, and whether it may be promoted.
        boolean isAwaited =
                current.hasZones() || current.choosesVoters(home.members().size());
        boolean isRecorded =
                wanted.equals(current.attributesOf(self)) && (current.nodes().containsKey(self) || !isAwaited);
        if (isRecorded || !step.isIdle()) {
            return;
        }
        step.start(directory.write(DirectoryCommands.node(self, wanted)));
    }
}
