package dev.huck.engine.ratis;

import dev.huck.common.HostPort;
import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.MembershipChange.Kind;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.GroupDirectory;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes members, and transfers leadership. Ratis's admin client blocks on each request, so this class has
 * its own thread.
 */
final class RatisMembershipChanger {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long RETRY_NANOS = 200_000_000L;
    private static final long PROMOTION_INTERVAL_NANOS = 20_000_000L;
    private static final Set<Kind> STEPS_WITHOUT_INVITATION = Set.of(Kind.REMOVE, Kind.DEMOTE, Kind.MOVE);

    private final EventThread thread;
    private final Options options;
    private final GroupIdentity folder;
    private final RatisDivision ratis;
    private final RatisAgreedConfiguration agreed;
    private final ProgramSummary program;
    /** The gRPC context of all requests, which {@link #close} cancels. */
    private final Context.CancellableContext requests = Context.ROOT.withCancellation();
    /** Whether the last attempt to join ended while a leader was sending this node its data. */
    private boolean isCatchingUp;

    RatisMembershipChanger(
            EventThread thread,
            Options options,
            GroupIdentity folder,
            RatisDivision ratis,
            RatisAgreedConfiguration agreed,
            ProgramSummary program) {
        this.program = program;
        this.agreed = agreed;
        this.thread = thread;
        this.options = options;
        this.folder = folder;
        this.ratis = ratis;
    }

    void close() {
        requests.close();
        thread.close();
    }

    /** A call to Ratis that blocks until it is answered. */
    private interface BlockingCall<T> {
        T run() throws IOException;
    }

    /** Runs a call that fails when the node closes. A call that went on waiting would keep the node's directory locked. */
    private <T> T runCancellably(BlockingCall<T> work) throws IOException {
        Context previous = requests.attach();
        try {
            return work.run();
        } finally {
            requests.detach(previous);
        }
    }

    private CompletionStage<Void> runAsync(BlockingCall<RaftClientReply> work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                check(runCancellably(work));
                done.complete(null);
            } catch (HuckException e) {
                done.completeExceptionally(e);
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(new HuckException.OutcomeUnknown(
                        "UNKNOWN the change may have taken effect: see RAFT SERVER LIST (" + e.getMessage() + ")"));
            }
        });
        return done;
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException() == null ? new IOException("Ratis has refused it") : reply.getException();
        }
    }

    /** Retries a call until it succeeds, is refused, or the join timeout expires. */
    private <T> T retryUntilJoinTimeout(BlockingCall<T> work) throws IOException {
        long end = System.nanoTime() + options.joinTimeout().toNanos();
        while (true) {
            try {
                return work.run();
            } catch (IOException | RuntimeException e) {
                if (isCatchingUp) {
                    isCatchingUp = false;
                    end = System.nanoTime() + options.joinTimeout().toNanos();
                }
                if (e instanceof HuckException || requests.isCancelled() || System.nanoTime() - end > 0) {
                    throw e;
                }
                LOG.debug("a node can't join yet", e);
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    // ---- this node joins

    /**
     * Joins the cluster at the addresses given by {@code --join}, unless this node is already a member.
     *
     * @param file records the cluster
     * @param failed receives the error if the node can't join
     */
    void join(NodeIdentityFile file, Consumer<Throwable> failed) {
        thread.execute(() -> {
            try {
                retryUntilJoinTimeout(() -> isMember() || runCancellably(() -> requestJoin(file)));
            } catch (HuckException refusal) {
                failed.accept(new HuckException.StartFailed(String.valueOf(refusal.getMessage()), null));
            } catch (IOException | RuntimeException e) {
                failed.accept(new HuckException.StartFailed(
                        "ERR can't join " + options.join().orElse("") + " after " + options.joinTimeout() + ": "
                                + e.getMessage(),
                        new TimeoutException()));
            }
        });
    }

    private boolean isMember() {
        Map<RatisMemberId, Boolean> members = learnerFlags(ratis.members());
        // A new learner's initial configuration holds only itself and no voter.
        return members.containsKey(folder.name()) && members.containsValue(false);
    }

    private boolean requestJoin(NodeIdentityFile file) throws IOException {
        if (ratis.hasLeftCluster()) {
            throw new HuckException.Stopped("ERR Ratis has ended the join, because the leader was silent for an"
                    + " election timeout: start this node again");
        }
        IOException last = new IOException("no member has answered");
        for (String address : options.join().orElse("").split(",")) {
            try {
                GroupInfoReply info = ratis.server().describe(address.strip());
                RaftGroup group = info.getGroup();
                Map<RatisMemberId, Boolean> members = learnerFlags(group.getPeers());
                if (!members.containsValue(false)) {
                    throw new IOException(address + " has not joined a cluster yet: give --join a member's address");
                }
                refuseDuplicateIdOrAddress(folder.name(), members.keySet());
                String conflict = program.conflictWith(ratis.server().askProgram(address.strip(), group.getGroupId()));
                if (conflict != null) {
                    throw new HuckException.Rejected(conflict);
                }
                requireSupportOfVersionInUse(info);
                if (requests.isCancelled()) {
                    // The checks above pass if they get no answer.
                    throw new IOException("the node is closing");
                }
                if (folder.cluster() == null) {
                    file.setCluster(
                            group.getGroupId().getUuid(), options.learner() ? JoinMode.LEARNER : JoinMode.STAGING);
                    ratis.joinCluster(group.getGroupId().getUuid());
                }
                members.putIfAbsent(folder.name(), options.learner() || folder.origin() != JoinMode.JOINED);
                try {
                    check(setConfiguration(group, members));
                } catch (IOException e) {
                    isCatchingUp = ratis.leader() != null;
                    throw e;
                }
                return true;
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    /**
     * Makes a node that has joined as {@link JoinMode#STAGING} a voter, as soon as its state machine has loaded the cluster's
     * state. Ratis itself would only wait for the node's log. Called after {@link #join}.
     */
    void promoteWhenLoaded(NodeIdentityFile file, LongSupplier appliedIndex) {
        thread.schedule(PROMOTION_INTERVAL_NANOS, () -> {
            if (file.origin() != JoinMode.STAGING || requests.isCancelled()) {
                return;
            }
            try {
                if (isMember() && hasAppliedMembers(appliedIndex.getAsLong())) {
                    promoteIfWanted();
                    file.setCluster(file.cluster(), JoinMode.LEARNER);
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("this node can't become a voter yet", e);
                LockSupport.parkNanos(RETRY_NANOS);
            }
            promoteWhenLoaded(file, appliedIndex);
        });
    }

    private boolean hasAppliedMembers(long appliedIndex) {
        return ratis.queryDivision(own -> appliedIndex > own.getRaftConf().getLogEntryIndex())
                .orElse(false);
    }

    private void promoteIfWanted() throws IOException {
        RaftGroup group = group();
        Map<RatisMemberId, Boolean> members = learnerFlags(group.getPeers());
        if (!options.learner()
                && !runCancellably(() -> hasEnoughVoters(group, members))
                && members.replace(folder.name(), true, false)) {
            check(runCancellably(() -> setConfiguration(group, members)));
        }
    }

    /** A cluster with groups promotes this node if it needs another voter, but could never demote it. */
    private boolean hasEnoughVoters(RaftGroup group, Map<RatisMemberId, Boolean> members) throws IOException {
        RaftPeerId leader = ratis.leader();
        if (leader == null) {
            throw new IOException("no leader is known");
        }
        return Collections.frequency(members.values(), false) >= GroupDirectory.MAX_VOTERS
                && ratis.server().hasGroups(RatisMemberId.of(leader).address(), group.getGroupId());
    }

    /** Asks the leader of the given member, because a follower may lag behind. */
    private void requireSupportOfVersionInUse(GroupInfoReply member) throws IOException {
        RoleInfoProto role = member.getRoleInfoProto();
        if (role.getRole() != RaftPeerRole.LEADER
                && role.getFollowerInfo().getLeaderInfo().getId().getId().isEmpty()) {
            throw new IOException("no leader is known");
        }
        RatisMemberId leader = RatisMemberId.of(
                role.getRole() == RaftPeerRole.LEADER
                        ? role.getSelf()
                        : role.getFollowerInfo().getLeaderInfo().getId());
        int inUse = ratis.server()
                .askVersions(leader.address(), member.getGroup().getGroupId(), 1)
                .map(VersionReport::inUse)
                .orElse(0);
        agreed.report(inUse).requireSupport(inUse, "this node");
    }

    private static JoinMode origin(boolean learner) {
        return learner ? JoinMode.LEARNER : JoinMode.JOINED;
    }

    /**
     * Refuses a node with a member's id or address but another store id. Ratis would treat a node that has lost its
     * directory as a new node, and add it beside its old membership.
     */
    private static void refuseDuplicateIdOrAddress(RatisMemberId newcomer, Collection<RatisMemberId> members) {
        for (RatisMemberId member : members) {
            boolean sameId = member.id().equals(newcomer.id());
            if (member.store() != newcomer.store()
                    && (sameId || member.address().equals(newcomer.address()))) {
                throw new HuckException.Rejected(
                        "ERR a member with " + (sameId ? "id " + member.id() : "address " + member.address())
                                + " exists, with another data directory: if that directory is lost, run RAFTREMOVEPEER "
                                + member.id() + " first, then try again");
            }
        }
    }

    // ---- an operator changes the members

    CompletionStage<Void> change(MembershipChange change) {
        return runAsync(() -> {
            if (change.basis().isPresent()) {
                throw RatisUnsupportedFeatures.command("RAFT IF");
            }
            RaftGroup group = group();
            Map<RatisMemberId, Boolean> members = learnerFlags(group.getPeers());
            // An invitation can't be withdrawn, so the steps that need no invitation are validated first.
            change.steps().stream()
                    .filter(step -> STEPS_WITHOUT_INVITATION.contains(step.kind()))
                    .forEach(step -> apply(step, new HashMap<>(members), group));
            change.steps().forEach(step -> apply(step, members, group));
            if (!members.containsValue(false)) {
                throw new HuckException.Rejected("ERR the last voter can't be removed");
            }
            return changeOneVoterAtATime(group, members);
        });
    }

    private RaftClientReply changeOneVoterAtATime(RaftGroup group, Map<RatisMemberId, Boolean> members)
            throws IOException {
        RaftPeerId leader = ratis.leader();
        List<Map<RatisMemberId, Boolean>> steps = SingleVoterChanges.split(
                learnerFlags(group.getPeers()),
                members,
                member -> ratis.responds(member.peer(false)).join(),
                leader == null ? List.of(folder.name()) : List.of(RatisMemberId.of(leader), folder.name()));
        RaftGroup current = group;
        for (Map<RatisMemberId, Boolean> step : steps.subList(0, steps.size() - 1)) {
            check(changeOneVoter(current, step));
            current = RaftGroup.valueOf(
                    group.getGroupId(),
                    step.entrySet().stream()
                            .map(each -> each.getKey().peer(each.getValue()))
                            .toList());
        }
        return changeOneVoter(current, members);
    }

    /**
     * The leader of two voters does not remove itself. If it lost leadership with the final entry in its log alone, it could
     * neither stand for election nor vote for the other voter.
     */
    private RaftClientReply changeOneVoter(RaftGroup group, Map<RatisMemberId, Boolean> members) throws IOException {
        List<RaftPeer> voters = peers(members, false);
        if (voters.size() == 1 && peers(learnerFlags(group.getPeers()), false).size() == 2) {
            check(transfer(group, voters.get(0).getId()));
        }
        return setConfiguration(group, members);
    }

    private void apply(MembershipChange.Step step, Map<RatisMemberId, Boolean> members, RaftGroup before) {
        String name = step.member();
        switch (step.kind()) {
            case ADD_VOTER ->
                members.put(find(name, members).orElseGet(() -> invite(name, false, before, members)), false);
            case ADD_LEARNER ->
                members.putIfAbsent(find(name, members).orElseGet(() -> invite(name, true, before, members)), true);
            case REMOVE -> members.remove(requireMember(name, members));
            case PROMOTE -> members.put(requireMember(name, members), false);
            case DEMOTE ->
                throw RatisUnsupportedFeatures.command(
                        "RAFT DEMOTE; remove the member, and let it join with --learner");
            case MOVE -> throw RatisUnsupportedFeatures.command("RAFT MOVE");
        }
    }

    /**
     * Invites the node at an address, and returns its member id once it has left its own cluster and is ready to be
     * added.
     */
    private RatisMemberId invite(
            String address, boolean learner, RaftGroup group, Map<RatisMemberId, Boolean> planned) {
        if (HostPort.parse(address).filter(HostPort::isComplete).isEmpty()) {
            throw new HuckException.Rejected("ERR invalid address '" + address + "': expected host:port");
        }
        ClusterInvitationHandler.Invitation invitation =
                new ClusterInvitationHandler.Invitation(group.getGroupId().getUuid(), origin(learner));
        try {
            return retryUntilJoinTimeout(() -> {
                GroupInfoReply remoteInfo = ratis.server().describe(address);
                RatisMemberId name =
                        RatisMemberId.of(remoteInfo.getRoleInfoProto().getSelf());
                // Also check the members that this change removes: Ratis would count the responses from one address as
                // those of two voters.
                refuseDuplicateIdOrAddress(name, learnerFlags(group.getPeers()).keySet());
                refuseDuplicateIdOrAddress(name, planned.keySet());
                if (!remoteInfo.getGroup().getGroupId().equals(group.getGroupId())) {
                    int inUse = agreed.versionInUse();
                    ratis.server()
                            .askVersions(address, remoteInfo.getGroup().getGroupId(), inUse)
                            .ifPresent(report -> report.requireSupport(inUse, address));
                    String refusal =
                            ratis.server().invite(address, remoteInfo.getGroup().getGroupId(), invitation);
                    if (refusal.isEmpty()) {
                        throw new IOException("it has not been started again");
                    }
                    throw new HuckException.Rejected(refusal);
                }
                if (learner && remoteInfo.getRoleInfoProto().getRole() != RaftPeerRole.LISTENER) {
                    throw RatisUnsupportedFeatures.command(
                            "a learner that was to be a voter; start it with an empty directory");
                }
                return name;
            });
        } catch (IOException e) {
            throw new HuckException.Rejected("ERR no answer in time from " + address
                    + ": check that a node with the engine 'ratis' runs there, and try again; the members are the same,"
                    + " but that node may have left its own cluster to wait for this one (" + e.getMessage() + ")");
        }
    }

    static Optional<RatisMemberId> find(String idOrAddress, Map<RatisMemberId, Boolean> members) {
        return members.keySet().stream()
                .filter(name -> name.id().equals(idOrAddress) || name.address().equals(idOrAddress))
                .findAny();
    }

    static RatisMemberId requireMember(String idOrAddress, Map<RatisMemberId, Boolean> members) {
        return find(idOrAddress, members).orElseThrow(() -> new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER));
    }

    CompletionStage<Void> transfer(String idOrAddress) {
        return runAsync(() -> {
            RaftGroup group = group();
            Map<RatisMemberId, Boolean> voters = learnerFlags(group.getPeers());
            voters.values().removeIf(learns -> learns);
            RaftPeerId to = idOrAddress.isEmpty()
                    ? ratis.successor()
                    : requireMember(idOrAddress, voters).peerId();
            return transfer(group, to);
        });
    }

    private RaftClientReply transfer(RaftGroup group, @Nullable RaftPeerId to) throws IOException {
        try (RaftClient client = ratis.server().admin(group, ratis.leader())) {
            return client.admin()
                    .transferLeadership(to, 3 * options.electionTimeoutMax().toMillis());
        }
    }

    // ---- Ratis's configuration

    private RaftGroup group() {
        RaftGroupId id = ratis.division()
                .filter(any -> any.getInfo().getLeaderId() != null)
                .map(own -> own.getMemberId().getGroupId())
                .orElseThrow(() -> new HuckException.NotLeader("CLUSTERDOWN no leader is known; nothing was done"));
        return RaftGroup.valueOf(id, ratis.members());
    }

    /** Maps each member to whether it is a learner. */
    static Map<RatisMemberId, Boolean> learnerFlags(Collection<RaftPeer> peers) {
        Map<RatisMemberId, Boolean> members = new HashMap<>();
        peers.forEach(
                peer -> members.put(RatisMemberId.of(peer.getId()), peer.getStartupRole() == RaftPeerRole.LISTENER));
        return members;
    }

    private static List<RaftPeer> peers(Map<RatisMemberId, Boolean> members, boolean learners) {
        return members.keySet().stream()
                .filter(name -> Objects.equals(members.get(name), learners))
                .map(name -> name.peer(learners))
                .toList();
    }

    static SetConfigurationRequest.Arguments compareAndSet(
            Map<RatisMemberId, Boolean> before, Map<RatisMemberId, Boolean> after) {
        return SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(before, false))
                .setListenersInCurrentConf(peers(before, true))
                .setServersInNewConf(peers(after, false))
                .setListenersInNewConf(peers(after, true))
                .build();
    }

    /**
     * Replaces the members by compare-and-set. The change fails if the members differ from those of the given group, so
     * earlier checks against that group remain valid.
     */
    private RaftClientReply setConfiguration(RaftGroup group, Map<RatisMemberId, Boolean> members) throws IOException {
        try (RaftClient client = ratis.server().admin(group, ratis.leader())) {
            return client.admin().setConfiguration(compareAndSet(learnerFlags(group.getPeers()), members));
        }
    }
}
