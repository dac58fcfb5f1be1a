package dev.huck.runtime.cluster;

import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.Role;
import java.util.OptionalLong;

/**
 * A member of the cluster. The core identifies members by store id alone, so a node that comes back with an empty disk
 * is a different member, even under the same node id.
 *
 * @param storeId random id of the data directory; never 0
 * @param nodeId the node's name
 * @param address host:port at which the member is reached
 * @param votingStatus whether and how the member counts in elections and commits
 */
public record Member(
        long storeId, String nodeId, String address, VotingStatus votingStatus, SupportedVersions versions) {

    /** Maximum characters of an address: a DNS name has at most 253, followed by a port. */
    public static final int MAX_ADDRESS_LENGTH = 300;

    /**
     * Whether a member counts in the quorums of a configuration. A joint configuration has two quorums, the old and the
     * new.
     */
    public enum VotingStatus {
        /** The member is in no quorum, and is not promoted automatically. */
        LEARNER,
        /** The member is in no quorum yet; the leader promotes it when it has caught up. */
        JOINING,
        /** The member is in the quorum, and in both quorums of a joint configuration. */
        VOTER,
        /** The member is only in the new quorum of a joint configuration. */
        INCOMING,
        /**
         * The member is only in the old quorum of a joint configuration, and is removed when the joint configuration
         * ends.
         */
        OUTGOING,
        /**
         * The member is only in the old quorum of a joint configuration, and becomes a learner when the joint
         * configuration ends.
         */
        DEMOTED,
        /**
         * The member is in no quorum yet; it belongs to a planned change that begins when all such members have caught
         * up.
         */
        AWAITED,
        /** The member is in the quorum until the planned change begins, and then becomes {@code OUTGOING}. */
        LEAVING,
        /** The member is in the quorum until the planned change begins, and then becomes {@code DEMOTED}. */
        RETREATING;

        /**
         * @return whether a member with this status counts in both the old and the new quorum
         */
        boolean votesInBoth() {
            return this == VOTER || this == LEAVING || this == RETREATING;
        }
    }

    /**
     * The protocol and state machine versions that a member supports, so that a leader sends only messages and commands
     * that all members understand.
     *
     * @param protocolMin oldest version of the peer protocol
     * @param protocolMax newest version of the peer protocol
     * @param machineMin oldest version of the state machine's commands and snapshots
     * @param machineMax newest version of the state machine's commands and snapshots
     */
    public record SupportedVersions(int protocolMin, int protocolMax, int machineMin, int machineMax) {

        /** The peer protocol of Huck 1.0. No node speaks an older one, but a stored configuration may name it. */
        public static final int OLDEST_PROTOCOL = 6;

        /** The peer protocol of Huck 2.0. */
        public static final int NEWEST_PROTOCOL = 7;

        /** The versions that this build supports, for a state machine that declares no versions of its own. */
        public static final SupportedVersions CURRENT = new SupportedVersions(OLDEST_PROTOCOL, NEWEST_PROTOCOL, 1, 1);

        /**
         * Returns the versions that a node supports, regardless of the versions in use.
         *
         * @param protocolMax newest protocol version that it may announce; 0 for the newest that this build knows
         * @param machine the state machine's versions
         */
        public static SupportedVersions of(int protocolMax, VersionRange machine) {
            return of(protocolMax, machine, machine.newest());
        }

        /**
         * Returns the versions that a node announces to the cluster.
         *
         * @param protocolMax newest protocol version that it may announce; 0 for the newest that this build knows
         * @param machine the state machine's versions
         * @param inUse the version of the state machine's commands in use. A node that is restricted to a
         *     protocol may have to be downgraded to an older build, so it keeps this version from rising too. That
         *     includes the newest protocol, which an older build may speak too
         */
        public static SupportedVersions of(int protocolMax, VersionRange machine, int inUse) {
            boolean mayDowngrade = holdsVersions(protocolMax);
            return new SupportedVersions(
                    OLDEST_PROTOCOL,
                    protocolUpTo(protocolMax),
                    machine.oldest(),
                    mayDowngrade ? Math.max(machine.oldest(), Math.min(inUse, machine.newest())) : machine.newest());
        }

        /** Returns the newest protocol of a node with this {@code Options.protocolMax}. */
        public static int protocolUpTo(int protocolMax) {
            return holdsVersions(protocolMax) ? protocolMax : NEWEST_PROTOCOL;
        }

        /** Whether a node with this {@code Options.protocolMax} keeps the versions in use from rising. */
        public static boolean holdsVersions(int protocolMax) {
            return protocolMax != 0 && protocolMax <= NEWEST_PROTOCOL;
        }

        /** Returns these versions without those of the state machine above a limit; the oldest one always stays. */
        public SupportedVersions withMachineUpTo(int limit) {
            return new SupportedVersions(
                    protocolMin, protocolMax, machineMin, Math.max(machineMin, Math.min(machineMax, limit)));
        }
    }

    /** Checks that the member has a store id, a node id and an address. */
    public Member {
        if (storeId == 0 || nodeId.isEmpty() || address.isEmpty()) {
            throw new IllegalArgumentException("a member needs a store id, a node id and an address");
        }
    }

    /**
     * Whether the member counts in the new quorum, which is the only quorum outside a joint configuration.
     *
     * @return true for a voter, including an incoming one
     */
    public boolean votesInNew() {
        return votingStatus.votesInBoth() || votingStatus == VotingStatus.INCOMING;
    }

    /**
     * Whether the member counts in the old quorum, which was the only quorum before the joint configuration began.
     *
     * @return true for a voter, including one that is outgoing or demoted
     */
    public boolean votesInOld() {
        return votingStatus.votesInBoth()
                || votingStatus == VotingStatus.OUTGOING
                || votingStatus == VotingStatus.DEMOTED;
    }

    /** Returns a copy of this member with another voting status. */
    public Member withVotingStatus(VotingStatus votingStatus) {
        return new Member(storeId, nodeId, address, votingStatus, versions);
    }

    /**
     * Returns a copy of this member with another address and other supported versions.
     *
     * @param newAddress host:port
     * @param newVersions the versions that the member supports now
     */
    public Member at(String newAddress, SupportedVersions newVersions) {
        return new Member(storeId, nodeId, newAddress, votingStatus, newVersions);
    }

    /** Returns a copy of this member that offers no newer version of the state machine's commands than the limit. */
    public Member withMachineUpTo(int limit) {
        return at(address, versions.withMachineUpTo(limit));
    }

    /**
     * Converts the member to its description in the public API.
     *
     * @param appliedIndex the last entry that its state machine has applied, if that is known
     */
    public MemberInfo describe(OptionalLong appliedIndex) {
        return new MemberInfo(
                nodeId,
                storeId,
                address,
                switch (votingStatus) {
                    case LEARNER -> dev.huck.raft.api.admin.Voting.LEARNER;
                    case JOINING, AWAITED -> dev.huck.raft.api.admin.Voting.JOINING;
                    case VOTER -> dev.huck.raft.api.admin.Voting.VOTER;
                    case LEAVING -> dev.huck.raft.api.admin.Voting.LEAVING;
                    case RETREATING -> dev.huck.raft.api.admin.Voting.RETREATING;
                    case INCOMING -> dev.huck.raft.api.admin.Voting.INCOMING;
                    case OUTGOING -> dev.huck.raft.api.admin.Voting.OUTGOING;
                    case DEMOTED -> dev.huck.raft.api.admin.Voting.DEMOTED;
                },
                new MemberInfo.Versions(versions.protocolMin(), versions.protocolMax()),
                new MemberInfo.Versions(versions.machineMin(), versions.machineMax()),
                appliedIndex);
    }

    /** Returns the name of a Raft role as the Go library Finn spells it in replies. */
    public static String roleName(Role role) {
        return switch (role) {
            case FOLLOWER -> "Follower";
            case CANDIDATE -> "Candidate";
            case LEADER -> "Leader";
            case LEARNER -> "Learner";
            case SHUTDOWN -> "Shutdown";
        };
    }
}
