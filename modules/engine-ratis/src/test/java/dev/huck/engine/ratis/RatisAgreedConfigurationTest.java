package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.Member;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.junit.jupiter.api.Test;

class RatisAgreedConfigurationTest {
    private static final RatisMemberId SELF = new RatisMemberId(1, "127.0.0.1:7481", "one");

    /** Returns the protocol that a leader with this build writes to the log after the given configuration. */
    private static int nextProtocol(Configuration agreed) {
        // Ratis has no public implementation of its configuration.
        RaftConfiguration peers = (RaftConfiguration) Proxy.newProxyInstance(
                RaftConfiguration.class.getClassLoader(),
                new Class<?>[] {RaftConfiguration.class},
                (proxy, method, role) -> role[0] == RaftPeerRole.FOLLOWER ? List.of(SELF.peer(false)) : List.of());
        return new RatisAgreedConfiguration(Options.builder().build(), 1, new VersionRange(1, 1), agreed)
                .nextConfiguration(peers)
                .protocol();
    }

    @Test
    void newClusterGetsTheNewestProtocol() {
        assertEquals(Member.SupportedVersions.NEWEST_PROTOCOL, nextProtocol(Configuration.EMPTY));
    }

    @Test
    void clusterThatMayContainAnOlderBuildKeepsItsProtocol() {
        Member old = new Member(
                1, SELF.id(), SELF.address(), Member.VotingStatus.VOTER, new Member.SupportedVersions(1, 3, 1, 1));
        assertEquals(3, nextProtocol(new Configuration(1, List.of(old), Configuration.Settings.DEFAULT)));
    }
}
