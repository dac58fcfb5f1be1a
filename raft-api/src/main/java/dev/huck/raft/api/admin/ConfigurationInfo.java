package dev.huck.raft.api.admin;

/**
 * The cluster configuration that a node uses. As usual in Raft, it takes effect as soon as it is in the node's log,
 * before it is committed.
 *
 * @param index log index of the configuration entry, for {@link MembershipChange.Builder#basedOn}; 0 if there is none
 *     yet
 * @param committed whether that entry is known to be committed
 * @param joint whether this is a joint configuration, which needs two majorities
 * @param planned whether a membership change is waiting for members to catch up
 * @param protocol the newest version of the peer protocol that all members support
 * @param machine the command version in use; see {@link dev.huck.raft.api.Machine#versions}
 */
public record ConfigurationInfo(
        long index, boolean committed, boolean joint, boolean planned, int protocol, int machine) {}
