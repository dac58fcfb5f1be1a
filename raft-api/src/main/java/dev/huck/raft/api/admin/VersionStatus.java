package dev.huck.raft.api.admin;

import java.util.List;

/**
 * The versions that a cluster uses, and those that it could use; see {@link dev.huck.raft.api.Options#holdVersion}. A node that does not
 * respond, or runs an earlier release, counts with the versions that it has announced last.
 *
 * @param inUse the default group's version of the state machine's commands; see {@link dev.huck.raft.api.Machine#versions}
 * @param supported the newest such version that all nodes support
 * @param protocolInUse the version of the peer protocol
 * @param protocolSupported the newest version of the peer protocol that all nodes support
 * @param heldBy the ids of the responding nodes that keep the versions from rising
 * @param groupsBehind the names of the groups that don't use the newest versions of some node's program, or have not
 *     recorded its {@linkplain dev.huck.raft.api.SchemaAware schema}; empty once an upgrade is complete
 */
public record VersionStatus(
        int inUse,
        int supported,
        int protocolInUse,
        int protocolSupported,
        List<String> heldBy,
        List<String> groupsBehind) {
    /** The status of a node that belongs to no cluster. All its versions are 0. */
    public static final VersionStatus UNKNOWN = new VersionStatus(0, 0, 0, 0, List.of(), List.of());

    /** Makes immutable copies of the lists. */
    public VersionStatus {
        heldBy = List.copyOf(heldBy);
        groupsBehind = List.copyOf(groupsBehind);
    }

    /**
     * Whether the versions stay as they are after an upgrade.
     *
     * @return true if any node holds them
     */
    public boolean isHeld() {
        return !heldBy.isEmpty();
    }
}
