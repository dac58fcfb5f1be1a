package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.junit.jupiter.api.Test;

class RatisAgreedConfigurationTest {
    private static final RatisMemberId SELF = new RatisMemberId(1, "127.0.0.1:7481", "one");

    private static final RatisMemberId OTHER = new RatisMemberId(2, "127.0.0.1:7482", "two");
    private static final VersionRange PROGRAM = new VersionRange(1, 2);
    private static final SupportedVersions NEW = SupportedVersions.of(0, PROGRAM);
    private static final Map<Long, VersionReport> REPORTED = Map.of(2L, new VersionReport(NEW, 1));

    /** Returns the configuration that a leader writes to the log after the given one. */
    private static Configuration next(Configuration agreed, Map<Long, VersionReport> reports, boolean isChanging) {
        // Ratis has no public implementation of its configuration.
        RaftConfiguration peers = (RaftConfiguration) Proxy.newProxyInstance(
                RaftConfiguration.class.getClassLoader(),
                new Class<?>[] {RaftConfiguration.class},
                (proxy, method, role) ->
                        role[0] == RaftPeerRole.FOLLOWER ? List.of(SELF.peer(false), OTHER.peer(false)) : List.of());
        return new RatisAgreedConfiguration(
                        Options.builder().build(), 1, PROGRAM, (all, announced) -> all, PROGRAM::newest, agreed)
                .nextConfiguration(peers, reports, isChanging);
    }

    /** Returns a configuration in which both members claim to support version 2. */
    private static Configuration recorded(int protocol, int inUse) {
        SupportedVersions versions = new SupportedVersions(1, protocol, 1, 2);
        List<Member> members = List.of(
                new Member(1, SELF.id(), SELF.address(), Member.VotingStatus.VOTER, versions),
                new Member(2, OTHER.id(), OTHER.address(), Member.VotingStatus.VOTER, versions));
        return new Configuration(1, members, Configuration.Settings.DEFAULT, inUse);
    }

    @Test
    void newClusterGetsTheNewestVersions() {
        Configuration first = next(Configuration.EMPTY, Map.of(), false);
        assertEquals(SupportedVersions.NEWEST_PROTOCOL, first.protocol());
        assertEquals(2, first.machine());
    }

    @Test
    void versionsRiseOnceAllMembersHaveReported() {
        Configuration raised = next(recorded(3, 1), REPORTED, false);
        assertEquals(SupportedVersions.NEWEST_PROTOCOL, raised.protocol());
        assertEquals(2, raised.machine());
    }

    @Test
    void recordOfASilentMemberRaisesNothing() {
        Configuration next = next(recorded(3, 1), Map.of(), false);
        assertEquals(3, next.protocol());
        assertEquals(1, next.machine());
    }

    @Test
    void memberOfTheThirdReleaseKeepsVersionsFromRising() {
        Map<Long, VersionReport> reports = Map.of(2L, VersionReport.parse("supported"));
        Configuration next = next(recorded(3, 1), reports, false);
        assertEquals(3, next.protocol());
        assertEquals(1, next.machine());
        assertEquals(
                4,
                next(recorded(SupportedVersions.NEWEST_PROTOCOL + 1, 1), reports, false)
                        .protocol());
    }

    @Test
    void versionDoesNotRiseWhileANodeJoins() {
        assertEquals(1, next(recorded(3, 1), REPORTED, true).machine());
    }

    @Test
    void versionIsNeverLowered() {
        Map<Long, VersionReport> older = Map.of(2L, new VersionReport(SupportedVersions.CURRENT, 1));
        assertEquals(2, next(recorded(3, 2), older, false).machine());
    }
}
