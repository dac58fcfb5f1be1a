package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.IntSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's configuration in the form that the state machine expects. Ratis's configuration holds only the members,
 * so the leader writes log entries with the settings, the members' versions and the version in use.
 */
final class RatisAgreedConfiguration {
    /** A node from before this protocol reports no versions. */
    private static final int UNREPORTED_PROTOCOL = 4;

    private static final Logger LOG = LoggerFactory.getLogger(RatisAgreedConfiguration.class);

    private final Set<Long> oldNodes = ConcurrentHashMap.newKeySet();

    private final Options options;
    private final long self;
    private final VersionRange machine;
    private final BinaryOperator<SupportedVersions> offer;
    private final IntSupplier versionOfFounder;

    /** The configuration as of the newest entry that was passed to the state machine. */
    private volatile Configuration configuration;

    /** The version that the log's last configuration had at the start; 0 if there was none. */
    private volatile int versionAtStart;

    private volatile boolean hasVersionRisen;

    /**
     * @param offer returns the versions that this node may offer, given those that it supports and those announced
     * @param versionOfFounder returns the version with which a new group begins
     */
    RatisAgreedConfiguration(
            Options options,
            long self,
            VersionRange machine,
            BinaryOperator<SupportedVersions> offer,
            IntSupplier versionOfFounder,
            Configuration configuration) {
        this.options = options;
        this.self = self;
        this.machine = machine;
        this.offer = offer;
        this.versionOfFounder = versionOfFounder;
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
        if (!configuration.members().isEmpty() && newer.machine() > configuration.machine()) {
            hasVersionRisen = true;
        }
        configuration = newer;
    }

    /** Whether the version in use has risen since the snapshot from which this node started. */
    boolean hasVersionRisen() {
        return hasVersionRisen;
    }

    /** Returns the version in use, also while the log is being replayed; 0 if this node has no configuration yet. */
    int versionInUse() {
        Configuration known = configuration;
        return Math.max(versionAtStart, known.members().isEmpty() ? 0 : known.machine());
    }

    /** Returns this node's versions, in a cluster that uses the given version of the state machine's commands. */
    VersionReport report(int inUse) {
        Member recorded = configuration.member(self);
        int announced =
                Math.max(inUse, recorded == null ? 0 : recorded.versions().machineMax());
        int protocol = recorded == null ? 0 : recorded.versions().protocolMax();
        return new VersionReport(offer.apply(supported(inUse), assumed(protocol, announced)), versionInUse());
    }

    private SupportedVersions supported(int inUse) {
        return SupportedVersions.of(options.protocolMax(), machine, inUse);
    }

    /**
     * Refuses to start with a state machine that does not support the version in use.
     *
     * @param logged the last configuration in the log after the snapshot; null if there is none
     */
    void requireSupportAtStart(@Nullable Configuration logged) {
        versionAtStart = logged == null ? 0 : logged.machine();
        (logged == null ? configuration : logged).requireSupport(machine);
    }

    /**
     * Returns the configuration that the leader must write to the log; equal to the current configuration if nothing
     * has changed. The version in use rises only if all members have just reported, because a leader of an earlier
     * release records its own versions for every member.
     *
     * @param reports the other members' latest answers, by store id
     * @param isChanging whether a node that is not among the members is joining or leaving
     */
    Configuration nextConfiguration(RaftConfiguration peers, Map<Long, VersionReport> reports, boolean isChanging) {
        Configuration before = configuration;
        boolean first = before.members().isEmpty();
        int inUse = first ? versionOfFounder.getAsInt() : before.machine();
        boolean mayRaise = !isChanging;
        List<Member> members = new ArrayList<>();
        for (Member member : members(peers)) {
            VersionReport report = member.storeId() == self ? report(inUse) : reports.get(member.storeId());
            SupportedVersions versions = report == null ? null : report.supported();
            if (report != null && (versions == null || versions.protocolMax() < SupportedVersions.OLDEST_PROTOCOL)) {
                warnOfOldNode(member);
            }
            if (versions == null) {
                mayRaise = false;
                versions = report == null
                        ? member.versions()
                        : assumed(Math.min(member.versions().protocolMax(), UNREPORTED_PROTOCOL), inUse);
            }
            members.add(member.at(member.address(), versions));
        }
        Configuration next = new Configuration(
                before.index(), members, first ? Configuration.Settings.of(options) : before.settings(), inUse);
        return mayRaise ? next.withRaisedMachineVersion(machine.newest()) : next;
    }

    /** Converts the peers of Ratis's configuration to Huck's members, with the versions that the log records. */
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
        Member recorded = agreed.member(name.store());
        SupportedVersions versions;
        if (recorded != null) {
            versions = recorded.versions();
        } else if (name.store() == self || agreed.members().isEmpty()) {
            versions = supported(agreed.machine());
        } else {
            versions = assumed(agreed.protocol(), agreed.machine());
        }
        return new Member(name.store(), name.id(), name.address(), part, versions);
    }

    /** Returns the versions of a member that has not reported any. */
    private static SupportedVersions assumed(int protocol, int inUse) {
        return new SupportedVersions(1, protocol, inUse, inUse);
    }

    private void warnOfOldNode(Member member) {
        if (oldNodes.add(member.storeId())) {
            LOG.error(
                    "node {} runs a release from before Huck 1.0, or is held below protocol 6, and may not understand this"
                            + " one: stop all nodes before you upgrade them, or upgrade the cluster to 1.0.0 first",
                    member.nodeId());
        }
    }
}
