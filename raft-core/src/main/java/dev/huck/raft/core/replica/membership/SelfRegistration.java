package dev.huck.raft.core.replica.membership;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.peer.ClusterContactAddresses;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import dev.huck.runtime.process.VersionHold;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps this node's entry in the cluster configuration up to date. A new node asks to join, because only the node
 * itself knows its store id. If the configuration has an outdated address or outdated versions for this node, the node
 * announces the current values until the entry is corrected. Runs only on the event-loop thread.
 */
public final class SelfRegistration {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String REFUSAL_PREFIX = "ERR ";
    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long NO_TIMEOUT = Long.MAX_VALUE / 2;

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final PeerMessenger peers;
    /** This node, with all versions that it supports. */
    private final Member self;

    private final ProgramSummary program;
    private final Host host;
    private final AnnouncedVersions versions;

    private @Nullable ClusterContactAddresses joining;
    /** The members' addresses from {@code --join} or {@code --discover}; null if neither option is given. */
    private @Nullable ClusterContactAddresses joinAddresses;

    /** Whether this node was started with {@code --expect}, to bootstrap a cluster with other nodes. */
    private boolean wasBootstrapped;

    private boolean readmit;
    /** The last join request or announcement that this node sent; null once a new configuration lists this node. */
    private @Nullable JoinRequest request;

    private String lastAnswer = "no answer";
    private int requestCount;
    /** The number of join requests sent when the first refusal arrived; 0 if there was no refusal. */
    private int refusedAfter;
    /** Whether the cluster has added this node. The configuration entry may not have reached this node yet. */
    private boolean isAccepted;
    /** Whether a leader has confirmed that the entry which adds this node is committed. */
    private boolean wasAdded;
    /** Whether any configuration has listed this node since it started. */
    private boolean wasInConfiguration;
    /** Whether this node knew no members when it started. */
    private boolean hasStartedEmpty;

    private long joinTimeoutNanos;
    private long joinDeadline;
    private long retry = MIN_RETRY_NANOS;
    private boolean announcing;
    private int nextMemberIndex;
    private boolean stopped;

    /** The node that registers itself. */
    public interface Host {
        RaftStatusView status();

        /** Called only while this node is the leader. */
        void propose(ConfigurationChange change);

        void stop(Throwable failure);

        /** Sets the newest version of the state machine's commands that this node, as leader, may put into use. */
        void offer(int machineMax);

        /** Whether the node has replayed its logs, so that it may announce a newer version of the state machine. */
        boolean hasReplayed();
    }

    public SelfRegistration(
            NodeEnvironment environment,
            EventThread thread,
            PeerMessenger peers,
            Member self,
            VersionHold hold,
            ProgramSummary program,
            Host host) {
        this.program = program;
        this.environment = environment;
        this.thread = thread;
        this.peers = peers;
        this.self = self;
        this.host = host;
        this.versions = new AnnouncedVersions(environment, self, hold, host);
    }

    /** Asks to join a cluster, or announces this node's address and versions, if either is needed. */
    public void start(Options options) {
        Configuration configuration = host.status().configuration();
        joinAddresses = contacts(options, options.join().filter(address -> !address.equals(self.address())));
        wasBootstrapped = options.expect() > 0;
        hasStartedEmpty = configuration.members().isEmpty();
        thread.schedule(MAX_RETRY_NANOS, this::checkPeriodically);
        if (configuration.member(self.storeId()) != null) {
            announce();
        } else if (!configuration.members().isEmpty() && environment.replica() == null) {
            LOG.warn(
                    "this node is not a member in its newest configuration ({}): waiting to hear from one of the"
                            + " members. If it was removed, empty its directory and start it with --join",
                    addresses(configuration));
        } else if (options.join().isPresent() || options.discover().isPresent()) {
            joining = contacts(options, options.join());
            readmit = options.readmit();
            // Nodes that bootstrap a cluster together can't know when the others will start, so they have no timeout.
            joinTimeoutNanos =
                    options.expect() > 0 ? NO_TIMEOUT : options.joinTimeout().toNanos();
            joinDeadline = environment.nanoTime() + joinTimeoutNanos;
            LOG.info(
                    "joining the cluster at {}{}",
                    joining,
                    joinTimeoutNanos == NO_TIMEOUT
                            ? ""
                            : ", for at most " + options.joinTimeout().toMillis() + " ms");
            askToJoin();
        } else if (environment.replica() == null) {
            LOG.warn(
                    "this node has never joined a cluster and waits to be invited to one: start it with --join and"
                            + " the address of a member, or run RAFTADDPEER {} at the leader; to create a new cluster,"
                            + " empty {}",
                    self.address(),
                    options.directory().toAbsolutePath());
        }
    }

    private @Nullable ClusterContactAddresses contacts(Options options, Optional<String> addresses) {
        return addresses.isPresent() || options.discover().isPresent()
                ? peers.contacts(addresses.orElse(""), thread)
                : null;
    }

    static String addresses(Configuration configuration) {
        return configuration.members().stream().map(Member::address).collect(Collectors.joining(", "));
    }

    /** Returns the error for a moved node whose address can't be recorded before another member has moved. */
    static String addressConflict(Member displaced) {
        return REFUSAL_PREFIX + "the configuration keeps this node's old address while it lists member "
                + displaced.nodeId() + " at " + displaced.address() + ": start " + displaced.nodeId()
                + " at another address, or remove it if it is lost";
    }

    // ---- joining

    /**
     * Repeats the join request with growing pauses until the cluster accepts or refuses this node, or the join timeout
     * expires. Only a committed configuration counts: an uncommitted one may be lost together with its leader, and then
     * no other node knows this node.
     */
    private void askToJoin() {
        ClusterContactAddresses contacts = joining;
        if (contacts == null) {
            return;
        }
        RaftStatusView seen = host.status();
        boolean isInConfiguration = seen.configuration().member(self.storeId()) != null;
        if (isInConfiguration && seen.configuration().index() <= seen.commitIndex()) {
            joined();
            return;
        }
        if (!isInConfiguration && wasInConfiguration && wasAdded) {
            joining = null; // An operator has removed this node since the last check.
            return;
        }
        if (!isInConfiguration && seen.leader() != 0) {
            // A leader sends only to members. The entry that lists this node follows a snapshot of any size.
            joinDeadline = environment.nanoTime() + joinTimeoutNanos;
        } else if (!isInConfiguration && environment.nanoTime() - joinDeadline > 0) {
            joining = null;
            host.stop(new HuckException.StartFailed(
                    "ERR could not join the cluster at " + contacts + ": "
                            + (!contacts.isUnresolved()
                                    ? lastAnswer
                                    : contacts.addresses().isEmpty()
                                            ? "none was found"
                                            : "unknown host name or own address")
                            + ". Check that a member runs there and that it can reach " + self.address()
                            + ", and that this node has the cluster's password (--auth-file) and peer secret, if any",
                    new TimeoutException()));
            return;
        }
        requestCount++;
        JoinRequest joinRequest = request(new JoinRequest(newcomer(), false, readmit));
        contacts.withNextAddress(target -> peers.send(target, 0, joinRequest));
        thread.schedule(nextRetry(), this::askToJoin);
    }

    /**
     * Returns this node as it asks to join. It names all versions of the state machine's commands that it supports,
     * because it does not know yet which one is in use.
     */
    private Member newcomer() {
        VersionLimit limit = new VersionLimit(environment.versionLimit().protocol(), VersionLimit.UNLIMITED);
        return self.at(self.address(), limit.apply(self.versions()));
    }

    private JoinRequest request(JoinRequest next) {
        request = next;
        return next;
    }

    /** Answers a leader that asks whether this node's join request is still valid. */
    public void confirm(ConfirmJoin question, String leader) {
        CoverageMark.JOIN_OF_LOST_DIRECTORY_NOT_CONFIRMED.reachIf(question.storeId() != self.storeId());
        JoinRequest joinRequest = request;
        if (joinRequest == null || question.storeId() != self.storeId()) {
            return;
        }
        String conflict = program.conflictWith(ProgramSummary.parse(question.program()));
        if (conflict == null) {
            peers.send(
                    leader, 0, new JoinRequest(joinRequest.member(), false, joinRequest.readmit(), question.basis()));
        } else {
            joining = null;
            host.stop(new HuckException.StartFailed(conflict, null));
        }
    }

    private void joined() {
        joining = null;
        LOG.info(
                environment.replica() == null
                        ? "this node has joined the cluster: {}"
                        : "this replica has joined its group: {}",
                addresses(host.status().configuration()));
    }

    private long nextRetry() {
        retry = Math.min(MAX_RETRY_NANOS, retry * 3 / 2);
        return retry;
    }

    /** Handles the cluster's reply to a join request. */
    public void onJoinReply(JoinReply reply) {
        if (reply.storeId() != self.storeId()) {
            return;
        }
        wasAdded |= reply.accepted();
        // A leader sends messages only to members, so a known leader implies acceptance.
        isAccepted |= reply.accepted() || host.status().leader() != 0;
        if (reply.accepted() || (joining != null && isAccepted)) {
            CoverageMark.LATE_REFUSAL_IGNORED.reachIf(reply.message().startsWith(REFUSAL_PREFIX));
            return; // A refusal that arrives after acceptance is stale: it answers an earlier start of this node.
        }
        if (joining != null) {
            // Only an error about the request itself is final. After other errors, such as a lost leader (UNKNOWN), the
            // request is repeated.
            if (reply.message().startsWith(REFUSAL_PREFIX) && (refusedAfter == 0 || refusedAfter == requestCount)) {
                CoverageMark.REFUSAL_ASKED_AGAIN.reach();
                refusedAfter = requestCount; // The refusal may answer an earlier start of this node, so ask once more.
            } else if (reply.message().startsWith(REFUSAL_PREFIX)) {
                joining = null;
                host.stop(new HuckException.StartFailed(
                        "ERR the cluster refused this node: " + reply.message().substring(REFUSAL_PREFIX.length()),
                        null));
            } else if (!lastAnswer.equals(reply.message())) {
                lastAnswer = reply.message();
                LOG.info("the cluster at {} can't accept this node yet: {}; retrying", joining, lastAnswer);
            }
        } else if (announcing && reply.message().startsWith(REFUSAL_PREFIX)) {
            warnOfRefusal(reply.message());
        }
    }

    private void warnOfRefusal(String error) {
        if (!lastAnswer.equals(error)) {
            lastAnswer = error;
            LOG.warn("the leader has refused this node's announcement: {}", error.substring(REFUSAL_PREFIX.length()));
        }
    }

    public void onInvitation(JoinInvitation invitation, long cluster) {
        // A removed node that still has its directory may return to the same cluster.
        boolean free = peers.clusterId() == 0 || peers.clusterId() == cluster;
        peers.send(
                invitation.leaderAddress(),
                0,
                free
                        ? request(new JoinRequest(
                                invitation.learner()
                                        ? newcomer().withVotingStatus(Member.VotingStatus.LEARNER)
                                        : newcomer(),
                                false,
                                false))
                        : new JoinReply(
                                self.storeId(),
                                false,
                                "ERR the node at " + self.address()
                                        + " belongs to another cluster, and keeps its data; to join this one, it"
                                        + " must be started with an empty directory and --join"));
    }

    /** Whether this node has started without a configuration, and no configuration has listed it since. */
    public boolean isJoining() {
        return hasStartedEmpty && !wasInConfiguration;
    }

    // ---- as a member

    /** Called when the cluster configuration has changed; starts announcing if this node's entry is outdated. */
    public void configurationChanged(Configuration configuration) {
        if (configuration.member(self.storeId()) != null) {
            request = null;
            wasInConfiguration = true;
            announce();
        }
    }

    /**
     * Announces this node until its configuration entry is correct, because messages may be lost and a correcting log
     * entry may be truncated.
     */
    private void announce() {
        versions.offer(host.status().configuration());
        if (isMemberEntryOutdated()) {
            startAnnouncing();
        }
    }

    private void startAnnouncing() {
        if (!announcing) {
            announcing = true;
            retry = MIN_RETRY_NANOS;
            // Deferred, because the consensus core's effects are still being executed.
            thread.execute(this::announceOnce);
        }
    }

    private boolean isMemberEntryOutdated() {
        return versions.isOutdatedIn(host.status().configuration());
    }

    /**
     * Checks periodically whether this node must announce itself. Most nodes find their leader before the first check.
     */
    private void checkPeriodically() {
        if (!stopped) {
            if (needsLeader()) {
                startAnnouncing();
            } else {
                announceToMissingNodes();
                locateSilentMembers();
            }
            thread.schedule(MAX_RETRY_NANOS, this::checkPeriodically);
        }
    }

    /**
     * Announces this node at the join addresses, for two kinds of node. Members that moved at the same time as all
     * others may still look for the cluster at its old addresses; one of them may be at a join address, and forwards
     * the announcement. And nodes that should have taken part in the bootstrap may have started late, and know no
     * member.
     */
    private void announceToMissingNodes() {
        RaftStatusView seen = host.status();
        boolean callsMembers = seen.leader() == self.storeId() && !seen.silent().isEmpty();
        List<Member> members = seen.configuration().members();
        boolean callsLateStarters = wasBootstrapped && seen.configuration().member(self.storeId()) != null;
        if (joinAddresses != null && (callsMembers || callsLateStarters)) {
            CoverageMark.LEADER_SEEKS_SILENT_MEMBERS.reachIf(callsMembers);
            joinAddresses.withNextAddress(target -> {
                if (callsMembers
                        || members.stream().noneMatch(member -> member.address().equals(target))) {
                    peers.send(
                            target,
                            0,
                            new JoinRequest(
                                    versions.announced(seen.configuration())
                                            .withVotingStatus(Member.VotingStatus.VOTER),
                                    false,
                                    false));
                }
            });
        }
    }

    /**
     * Lets the leader of a group also send to the addresses that the default group has for silent members. A replica
     * that has moved before it received a configuration knows no member to which it could announce itself.
     */
    private void locateSilentMembers() {
        RaftStatusView seen = host.status();
        for (Member member : seen.configuration().members()) {
            String moved = seen.silent().contains(member.storeId()) ? environment.addressOf(member.nodeId()) : null;
            if (moved != null && !moved.equals(member.address())) {
                CoverageMark.GROUP_MOVED_REPLICA_LOCATED.reach();
                peers.recordAddress(member.at(moved, member.versions()));
            }
        }
    }

    /**
     * Whether this node has no leader and should announce itself. A leader may be unable to reach it: all nodes may
     * have moved at once; its address may be only in an uncommitted entry of its own log; or it moved before its log
     * reached the entry with its address. A node whose log says that it was removed stays silent unless it has join
     * addresses, in which case it may have been added again. An announcement is not a request to join.
     */
    private boolean needsLeader() {
        RaftStatusView seen = host.status();
        return seen.leader() == 0
                && !seen.configuration().members().isEmpty()
                && (!seen.removed() || joinAddresses != null);
    }

    private void announceOnce() {
        RaftStatusView seen = host.status();
        Member announced = versions.offer(seen.configuration());
        if (stopped || !(isMemberEntryOutdated() || needsLeader())) {
            announcing = false;
            return;
        }
        if (!AnnouncedVersions.isOutdated(seen.configuration().member(self.storeId()), announced) && !needsLeader()) {
            retry = MIN_RETRY_NANOS;
            thread.schedule(MIN_RETRY_NANOS, this::announceOnce);
            return;
        }
        if (seen.leader() == self.storeId()) {
            for (Member other : seen.configuration().members()) {
                if (other.address().equals(self.address()) && seen.silent().contains(other.storeId())) {
                    warnOfRefusal(addressConflict(other));
                }
            }
            host.propose(ConfigurationChange.of(
                    new ConfigurationChange.Update(self.storeId(), self.address(), announced.versions())));
        } else {
            // The announcement names this node as a voter, which a join request never does. So the leader can't mistake
            // a removed node's announcement for a request to rejoin.
            JoinRequest announcement = request(
                    joining != null
                            ? new JoinRequest(newcomer(), false, readmit)
                            : new JoinRequest(announced.withVotingStatus(Member.VotingStatus.VOTER), false, false));
            if (seen.leader() != 0) {
                peers.send(seen.leader(), announcement);
            } else {
                CoverageMark.UNLISTED_NODE_SEEKS_LEADER.reachIf(
                        !seen.removed() && seen.configuration().member(self.storeId()) == null);
                CoverageMark.REMOVED_NODE_SEEKS_LEADER.reachIf(seen.removed());
                CoverageMark.MOVED_LEARNER_SEEKS_LEADER.reachIf(
                        isMemberEntryOutdated() && !seen.configuration().isVoter(self.storeId()));
                announceToNext(seen.configuration(), announcement);
            }
        }
        thread.schedule(nextRetry(), this::announceOnce);
    }

    /** Sends the announcement to the next member and to the next join address; the receivers forward it. */
    private void announceToNext(Configuration configuration, JoinRequest announcement) {
        List<Member> others = configuration.members().stream()
                .filter(member -> member.storeId() != self.storeId())
                .toList();
        if (!others.isEmpty()) {
            Member next = others.get(nextMemberIndex++ % others.size());
            peers.send(next.storeId(), announcement);
            // A replica has no join addresses, but its node knows where the other nodes have moved.
            String moved = environment.addressOf(next.nodeId());
            if (moved != null && !moved.equals(next.address())) {
                peers.send(moved, 0, announcement);
            }
        }
        if (joinAddresses != null) {
            joinAddresses.withNextAddress(target -> peers.send(target, 0, announcement));
        }
    }

    public void stop() {
        joining = null;
        stopped = true;
    }
}
