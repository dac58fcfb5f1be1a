package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.replica.recovery.LocalClusterSettings;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The cluster's configuration in the form that the state machine expects. Ratis's configuration holds only the members,
 * so after each change the leader writes a log entry with the remaining settings.
 */
final class RatisAgreedConfiguration {
    private final Options options;
    private final long self;
    private final VersionRange machine;

    /** The configuration as of the newest entry that was passed to the state machine. */
    private volatile Configuration configuration;

    RatisAgreedConfiguration(Options options, long self, VersionRange machine, Configuration configuration) {
        this.options = options;
        this.self = self;
        this.machine = machine;
        this.configuration = configuration;
    }

    Configuration configuration() {
        return configuration;
    }

    /**
     * Whether the agreed configuration lists this node. Until it does, this node may not know the cluster's settings.
     */
    boolean isMember() {
        return configuration.member(self) != null;
    }

    void onCommitted(Configuration newer) {
        configuration = newer;
    }

    /**
     * Returns the configuration that the leader must write to the log; equal to the current configuration if nothing
     * has changed.
     */
    Configuration nextConfiguration(RaftConfiguration members) {
        Configuration before = configuration;
        boolean first = before.members().isEmpty();
        // The protocol and the state machine's command version rise only when a backup is restored, because no node
        // knows which versions the other members support.
        return new Configuration(
                before.index(),
                members(members),
                first ? LocalClusterSettings.of(options) : before.settings(),
                first ? machine.newest() : before.machine());
    }

    /** Converts the peers of Ratis's configuration to Huck's members. */
    List<Member> members(RaftConfiguration of) {
        List<Member> members = new ArrayList<>();
        of.getCurrentPeers(RaftPeerRole.FOLLOWER).forEach(peer -> members.add(member(peer, Member.VotingStatus.VOTER)));
        of.getCurrentPeers(RaftPeerRole.LISTENER)
                .forEach(peer -> members.add(member(peer, Member.VotingStatus.LEARNER)));
        return members;
    }

    private Member member(RaftPeer peer, Member.VotingStatus part) {
        RatisMemberId name = RatisMemberId.of(peer.getId());
        Configuration agreed = configuration;
        int protocol = agreed.members().isEmpty() ? 0 : agreed.protocol();
        return new Member(
                name.store(), name.id(), name.address(), part, Member.SupportedVersions.of(protocol, machine));
    }
}
