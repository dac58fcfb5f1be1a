package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.core.boot.OwnSettings;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * What the members have agreed on, as the machine wants to know it. Ratis's configuration has members only, so the leader writes
 * an entry with the rest after each change.
 */
final class Agreed {
    private final Options options;
    private final long self;
    private final VersionRange machine;

    /** As of the newest entry that was handed to the machine. */
    private volatile Configuration configuration;

    Agreed(Options options, long self, VersionRange machine, Configuration configuration) {
        this.options = options;
        this.self = self;
        this.machine = machine;
        this.configuration = configuration;
    }

    Configuration configuration() {
        return configuration;
    }

    /** Whether this node is a member there. Before that, it may not know yet what has been agreed on. */
    boolean isMember() {
        return configuration.member(self) != null;
    }

    void committed(Configuration newer) {
        configuration = newer;
    }

    /** Returns what the leader has to write; equal to what it was if nothing. */
    Configuration next(RaftConfiguration members) {
        Configuration before = configuration;
        boolean first = before.members().isEmpty();
        // The version of the machine's commands only rises with a Backup, as nobody knows what other members
        // understand.
        return new Configuration(
                before.index(),
                members(members),
                first ? OwnSettings.of(options) : before.settings(),
                first ? machine.newest() : before.machine());
    }

    /** The members in Ratis's configuration. */
    List<Member> members(RaftConfiguration of) {
        List<Member> members = new ArrayList<>();
        of.getCurrentPeers(RaftPeerRole.FOLLOWER).forEach(peer -> members.add(member(peer, Member.Part.VOTER)));
        of.getCurrentPeers(RaftPeerRole.LISTENER).forEach(peer -> members.add(member(peer, Member.Part.LEARNER)));
        return members;
    }

    private Member member(RaftPeer peer, Member.Part part) {
        MemberName name = MemberName.of(peer.getId());
        return new Member(name.store(), name.id(), name.address(), part, Member.Versions.of(0, machine));
    }
}
