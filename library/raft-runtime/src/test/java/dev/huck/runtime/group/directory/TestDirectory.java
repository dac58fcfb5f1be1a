package dev.huck.runtime.group.directory;

import dev.huck.raft.api.Command;
import dev.huck.runtime.group.directory.ReplicaRecord.State;
import java.util.List;

/** A directory of groups whose replicas join and leave when the test says so. A replica's store id is its number. */
public final class TestDirectory {
    public static final int LIMIT = 1000;

    private GroupDirectory current = GroupDirectory.EMPTY;

    public GroupDirectory get() {
        return current;
    }

    public void apply(Command command) {
        current = DirectoryUpdater.apply(current, command);
    }

    public GroupRecord group(String name) {
        return current.groups().get(name);
    }

    public ReplicaRecord replica(String name, String node) {
        return group(name).replicaOn(node);
    }

    /** Creates a group that is ready. */
    public void create(String name, int replicas, boolean isPinned, List<String> candidates) {
        apply(DirectoryCommands.create(name, "kind", replicas, isPinned, LIMIT, candidates));
        settle(name);
    }

    public void claim(String name, String node) {
        ReplicaRecord replica = replica(name, node);
        apply(DirectoryCommands.claim(group(name), replica, replica.number(), 77));
    }

    /** Does the work of the group's nodes and leader. */
    public void settle(String name) {
        for (ReplicaRecord replica : group(name).replicas()) {
            if (!group(name).nodes().contains(replica.node())) {
                apply(DirectoryCommands.retire(group(name), replica));
                apply(DirectoryCommands.removed(group(name), replica));
            } else if (replica.state() != State.VOTER) {
                claim(name, replica.node());
                apply(DirectoryCommands.joined(group(name), replica));
            }
        }
    }
}
