package dev.huck.raft.core.group;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.model.group.GroupRecord;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.server.connection.GroupContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that an engine needs to start a replica of a group.
 *
 * @param environment has the replica's folder and identity. Close it when the replica has stopped
 * @param options name no cluster to join: the founder creates the group, and other replicas wait for an invitation
 * @param machine creates the group's state machines
 * @param group connects the replica's server to its node
 * @param unclaimedIn the group's record if the directory shows that the replica has never been a member; otherwise null
 */
public record ReplicaSetup(
        NodeEnvironment environment,
        Options options,
        Supplier<? extends Machine> machine,
        ProcessResources node,
        GroupContext group,
        @Nullable GroupRecord unclaimedIn) {}
