package dev.huck.runtime.cluster;

import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.cluster.Member.SupportedVersions;

/**
 * The newest versions that a replica offers to its group. During a rolling upgrade they keep a group from getting ahead of the
 * cluster, so that the nodes with the older build can still join that group.
 *
 * @param protocol of the peer protocol
 * @param machine of the state machine's commands; {@link #UNLIMITED} if the other nodes' versions are not known
 */
public record VersionLimit(int protocol, int machine) {
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** The limit of the default group. */
    public static final VersionLimit NONE = new VersionLimit(UNLIMITED, UNLIMITED);

    /** Returns the versions of the member that founds a group. The group begins with the newest of them. */
    public SupportedVersions ofFounder(int protocolMax, VersionRange program) {
        return apply(SupportedVersions.of(protocolMax, program, machine == UNLIMITED ? program.oldest() : machine));
    }

    /** Returns a limit that withdraws none of the given versions. */
    public VersionLimit atLeast(int recordedProtocol, int recordedMachine) {
        return new VersionLimit(Math.max(protocol, recordedProtocol), Math.max(machine, recordedMachine));
    }

    public SupportedVersions apply(SupportedVersions supported) {
        return new SupportedVersions(
                        supported.protocolMin(),
                        Math.min(supported.protocolMax(), Math.max(SupportedVersions.OLDEST_PROTOCOL, protocol)),
                        supported.machineMin(),
                        supported.machineMax())
                .withMachineUpTo(machine);
    }
}
