package dev.huck.runtime.group;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.process.ProcessResources;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that an engine needs to start a replica of a group.
 *
 * @param environment has the replica's folder and identity. Close it when the replica has stopped
 * @param options name no cluster to join: the founder creates the group, and other replicas wait for an invitation
 * @param machine creates the group's state machines
 * @param group connects the replica's server to its node
 * @param unclaimedIn the group if the directory shows that the replica has never been a member; otherwise null
 */
public record ReplicaSetup(
        NodeEnvironment environment,
        Options options,
        Supplier<? extends Machine> machine,
        ProcessResources node,
        GroupContext group,
        @Nullable KnownGroup unclaimedIn) {

    /**
     * What the directory knows of a group.
     *
     * @param clusterId 0 until the founder has claimed one
     * @param term the term of the last leader that has reported to the directory
     */
    public record KnownGroup(long id, long clusterId, long term) {
        static KnownGroup of(GroupRecord record) {
            return new KnownGroup(
                    record.id(), record.clusterId(), record.leader().term());
        }
    }
}
