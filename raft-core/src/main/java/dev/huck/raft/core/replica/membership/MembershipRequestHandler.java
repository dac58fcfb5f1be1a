package dev.huck.raft.core.replica.membership;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.JoinMessage.ConfirmJoin;
import dev.huck.runtime.message.JoinMessage.JoinInvitation;
import dev.huck.runtime.message.JoinMessage.JoinReply;
import dev.huck.runtime.message.JoinMessage.JoinRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Handles, on the leader, requests to add, update and remove members. A new node sends its own join request, because
 * only that node knows its store id. If an operator adds nodes by address, the leader invites those nodes to send a
 * join request. Runs only on the event-loop thread.
 */
public final class MembershipRequestHandler {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private static final long INVITE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerMessenger peers;
    private final Member self;
    private final Consumer<RaftEvent> core;
    private final BatchExecutor eventLoop;
    private final LongPredicate isResponsive;
    private final BooleanSupplier hasGroups;
    private final Map<Long, Consumer<RaftEffect.MembershipChangeEnded>> changes = new HashMap<>();
    /** Pending requests by the address of an invited node. */
    private final Map<String, MembershipChangeRequest> invited = new HashMap<>();
    /** The store ids of joining nodes, which repeat their requests while they receive the data. */
    private final Set<Long> admitting = new HashSet<>();

    private final ProgramSummary program;
    private long lastRequestId;

    /**
     * @param self this node's description of itself
     * @param core passes an event to the consensus core, within the current event-loop iteration
     * @param isResponsive tells whether a member responds to this node as its leader
     * @param hasGroups tells whether this is the default group of a cluster with further groups
     * @param program this node's program
     */
    public MembershipRequestHandler(
            PeerMessenger peers,
            Member self,
            Consumer<RaftEvent> core,
            BatchExecutor eventLoop,
            LongPredicate isResponsive,
            BooleanSupplier hasGroups,
            ProgramSummary program) {
        this.program = program;
        this.peers = peers;
        this.self = self;
        this.core = core;
        this.eventLoop = eventLoop;
        this.isResponsive = isResponsive;
        this.hasGroups = hasGroups;
    }

    // ---- requests by nodes

    /**
     * Handles a node's request to join, or a member's announcement of its current address.
     *
     * @param cluster the sender's cluster id; 0 for none
     */
    public void onJoinRequest(JoinRequest request, long cluster, RaftStatusView view) {
        Member newcomer = request.member();
        if (newcomer.storeId() == self.storeId()) {
            return; // This leader's own announcement to unresponsive members has been forwarded back to it.
        }
        if (cluster != 0 && peers.clusterId() != 0 && cluster != peers.clusterId()) {
            // The node would become a member here while following another cluster's leader. For example, it may belong
            // to the cluster from which force-config split this one off.
            reply(
                    newcomer,
                    false,
                    "ERR the node at " + newcomer.address()
                            + " belongs to another cluster: to join this one, it must be"
                            + " started with an empty directory and --join");
            return;
        }
        Member existing = view.configuration().member(newcomer.storeId());
        // The sender may be a member although this node's log does not list it, as the log may be lost or behind.
        boolean isOfThisCluster = cluster != 0 && cluster == peers.clusterId();
        if (isOfThisCluster) {
            peers.recordAddress(newcomer);
        }
        if (view.leader() != self.storeId()) {
            JoinRequest forwarded = new JoinRequest(newcomer, true, request.readmit());
            if (!request.forwarded() && peers.addressOf(view.leader()) != null) {
                peers.send(view.leader(), forwarded);
                return;
            }
            if (!request.forwarded() && isOfThisCluster) {
                // All nodes may have moved at once, and learn the new addresses only from these messages. This node may
                // be the only one whose new address the others were given, so it forwards the message to all of them.
                CoverageMark.UNLISTED_NODE_ADDRESS_RELAYED.reachIf(
                        existing == null && !view.configuration().members().isEmpty());
                CoverageMark.ADDRESS_RELAYED_WITHOUT_LOG.reachIf(
                        view.configuration().members().isEmpty());
                Set<Long> others = new TreeSet<>(peers.knownStoreIds());
                view.configuration().members().forEach(member -> others.add(member.storeId()));
                for (long other : others) {
                    if (other != self.storeId() && other != newcomer.storeId()) {
                        peers.send(other, forwarded);
                    }
                }
            }
            reply(newcomer, false, "CLUSTERDOWN no leader is known at the moment");
            return;
        }
        if (newcomer.votingStatus() == VotingStatus.VOTER
                && existing != null
                && existing.equals(newcomer.withVotingStatus(existing.votingStatus()))) {
            // The member had only lost contact with the leader; its configuration entry is correct.
            reply(newcomer, true, self.address());
            return;
        }
        if (newcomer.votingStatus() == VotingStatus.VOTER && existing == null) {
            // The sender announces its address, which is not a request to rejoin: it was removed and does not know that
            // yet.
            CoverageMark.REMOVED_MEMBER_ANNOUNCES.reach();
            reply(
                    newcomer,
                    false,
                    "ERR the node at " + newcomer.address()
                            + " is no longer a member: it was removed. Stop it; to add it"
                            + " again, empty its directory and start it with --join");
            return;
        }
        LogPosition basis = new LogPosition(view.configuration().index(), view.term());
        if (!request.basis().equals(basis)) {
            peers.send(newcomer.address(), 0, new ConfirmJoin(newcomer.storeId(), basis, program.encode()));
            return;
        }
        if (existing != null && newcomer.votingStatus() != VotingStatus.VOTER) {
            // A repeated request to join is no announcement, so it offers no newer version.
            newcomer = newcomer.withMachineUpTo(existing.versions().machineMax());
        }
        List<Member> conflictingMembers = conflictingMembers(newcomer, view.configuration());
        if (!conflictingMembers.isEmpty()) {
            if (request.readmit()) {
                readmit(newcomer, conflictingMembers, view.configuration());
            } else if (existing != null && existing.nodeId().equals(newcomer.nodeId())) {
                updateAddresses(newcomer, view.configuration());
            } else {
                refuseConflict(newcomer, conflictingMembers.get(0));
            }
            return;
        }
        MembershipChangeRequest invitation = invited.get(newcomer.address());
        if (invitation != null) {
            invitation.onIdentityReceived(newcomer);
            submitIfReady(invitation, view.configuration());
            return;
        }
        if (existing == null && admitting.add(newcomer.storeId())) {
            LOG.info("received add peer request from {}", newcomer.address());
        }
        admit(newcomer, step(newcomer, view.configuration()));
    }

    /** Returns other members with the same id or address as the new node. */
    private static List<Member> conflictingMembers(Member newcomer, Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> member.storeId() != newcomer.storeId()
                        && (member.nodeId().equals(newcomer.nodeId())
                                || member.address().equals(newcomer.address())))
                .toList();
    }

    /**
     * Moves a member to an address at which the configuration lists another member, and moves that member, too. Members
     * that have exchanged their addresses can't be moved one at a time, because no two members may share an address.
     */
    private void updateAddresses(Member moved, Configuration configuration) {
        Map<String, Member> listed = new HashMap<>();
        configuration.without(moved.storeId()).members().forEach(member -> listed.put(member.address(), member));
        List<ConfigurationChange.Step> steps = new ArrayList<>(List.of(step(moved, configuration)));
        Member displaced = listed.remove(moved.address());
        while (displaced != null) {
            String address = peers.lastKnownAddressOf(displaced.storeId());
            if (address == null || address.equals(displaced.address())) {
                reply(moved, false, SelfRegistration.addressConflict(displaced));
                return;
            }
            CoverageMark.ADDRESSES_EXCHANGED.reach();
            steps.add(new ConfigurationChange.Update(displaced.storeId(), address, displaced.versions()));
            displaced = listed.remove(address);
        }
        admit(moved, steps.toArray(ConfigurationChange.Step[]::new));
    }

    private void refuseConflict(Member newcomer, Member existing) {
        String name = existing.nodeId().equals(newcomer.nodeId())
                ? "id " + existing.nodeId()
                : "address " + existing.address();
        String error =
                "ERR a member with " + name + " exists, with another data directory: if that directory is lost, run"
                        + " RAFTREMOVEPEER " + existing.nodeId() + " first, or start this node with --readmit";
        reply(newcomer, false, error);
        // Also fail an operator's pending request to add this node.
        onInvitationDeclined(new JoinReply(newcomer.storeId(), false, error), newcomer.address());
    }

    /**
     * Replaces a member whose directory is lost. The lost member is removed first, in a separate change: a cluster that
     * does not count a dead member tolerates as many further failures as before, and if the new node never catches up,
     * the result is no worse than a removal. A member that still responds is not replaced.
     */
    private void readmit(Member newcomer, List<Member> conflictingMembers, Configuration configuration) {
        Member lost = conflictingMembers.get(0);
        if (conflictingMembers.size() > 1) {
            reply(
                    newcomer,
                    false,
                    "ERR this node has the id or address of member " + lost.nodeId() + " at " + lost.address()
                            + " and also"
                            + " that of " + conflictingMembers.get(1).nodeId() + " at "
                            + conflictingMembers.get(1).address()
                            + ": one node can't replace two. Choose another id or address");
            return;
        }
        if (isResponsive.test(lost.storeId())) {
            reply(
                    newcomer,
                    false,
                    "BUSY member " + lost.nodeId() + " at " + lost.address()
                            + " responds, or did until a moment ago, from another data directory: stop that node, if it"
                            + " is not lost");
            return;
        }
        if (!configuration.without(lost.storeId()).with(newcomer).isCompatibleWith(newcomer)) {
            reply(newcomer, false, incompatibility(newcomer.address()));
            return;
        }
        change(ConfigurationChange.of(new ConfigurationChange.Remove(lost.storeId())), ended -> {
            HuckException problem = toException(ended, lost.nodeId());
            if (problem == null) {
                CoverageMark.MEMBER_READMITTED.reach();
                LOG.warn(
                        "member {} did not respond and was removed for good (store {}): the node at {} takes its"
                                + " place, with an empty directory",
                        lost.nodeId(),
                        Long.toHexString(lost.storeId()),
                        newcomer.address());
                // The next change must start in a later event-loop iteration.
                admitting.add(newcomer.storeId());
                eventLoop.execute(() -> admit(newcomer, step(newcomer, configuration.without(lost.storeId()))));
            } else {
                reply(newcomer, false, String.valueOf(problem.getMessage()));
            }
        });
    }

    private void admit(Member newcomer, ConfigurationChange.Step... steps) {
        change(ConfigurationChange.of(steps), ended -> {
            HuckException problem = toException(ended, newcomer.address());
            if (admitting.remove(newcomer.storeId()) && problem == null) {
                LOG.info("node {} added successfully", newcomer.address());
            }
            reply(newcomer, problem == null, problem == null ? self.address() : String.valueOf(problem.getMessage()));
        });
    }

    /**
     * Chooses the change for a join request: a new or still joining node is added, and any other member only has its
     * address and versions updated.
     */
    private ConfigurationChange.Step step(Member newcomer, Configuration configuration) {
        Member existing = configuration.member(newcomer.storeId());
        if (existing == null && hasEnoughVoters(configuration.with(newcomer), newcomer)) {
            return new ConfigurationChange.Add(newcomer.withVotingStatus(VotingStatus.LEARNER));
        }
        CoverageMark.AWAITED_NODE_MOVES.reachIf(existing != null
                && existing.votingStatus() == VotingStatus.AWAITED
                && !existing.address().equals(newcomer.address()));
        boolean isJoining = existing == null
                || existing.votingStatus() == VotingStatus.JOINING
                || existing.votingStatus() == VotingStatus.AWAITED;
        return isJoining
                ? new ConfigurationChange.Add(newcomer)
                : new ConfigurationChange.Update(newcomer.storeId(), newcomer.address(), newcomer.versions());
    }

    /** A cluster with groups chooses its voters, and promotes the newcomer if it needs that node. */
    private boolean hasEnoughVoters(Configuration joined, Member newcomer) {
        long voters = joined.members().stream()
                .filter(member -> !member.equals(newcomer) && member.votingStatus() != VotingStatus.LEARNER)
                .count();
        return voters >= GroupDirectory.MAX_VOTERS && hasGroups.getAsBoolean();
    }

    private void reply(Member newcomer, boolean accepted, String message) {
        peers.send(newcomer.address(), 0, new JoinReply(newcomer.storeId(), accepted, message));
    }

    /** Fails the operator's request if an invited node refuses to join. */
    public void onInvitationDeclined(JoinReply reply, String sender) {
        MembershipChangeRequest invitation = invited.get(sender);
        if (invitation != null && !reply.accepted()) {
            withdrawInvitations(invitation);
            invitation.complete(new HuckException.Rejected(reply.message()));
        }
    }

    // ---- requests by operators

    /**
     * Changes the membership. New nodes are invited first, and the change continues once all of them have sent their
     * identity.
     */
    public void change(
            MembershipChange change, RaftStatusView view, long timeoutNanos, CompletableFuture<Void> future) {
        if (view.leader() != self.storeId()) {
            future.completeExceptionally(notLeaderError(view));
            return;
        }
        Configuration configuration = view.configuration();
        if (change.basis().isPresent() && change.basis().getAsLong() != configuration.index()) {
            future.completeExceptionally(toException(
                    new RaftEffect.MembershipChangeEnded(0, RejectionReason.CONFIGURATION_CHANGED, true, List.of()),
                    ""));
            return;
        }
        MembershipChangeRequest request = new MembershipChangeRequest(change, configuration, future);
        HuckException wrong = request.validate();
        if (wrong != null) {
            future.completeExceptionally(wrong);
            return;
        }
        for (String address : List.copyOf(request.awaitedAddresses())) {
            MembershipChangeRequest before = invited.put(address, request);
            if (before != null) {
                withdrawInvitations(before);
                invited.put(address, request);
                before.complete(new HuckException.Busy("BUSY a newer request for " + address + " replaced this one"));
            }
        }
        submitIfReady(request, configuration);
        invite(request);
        eventLoop.thread().schedule(timeoutNanos, () -> {
            if (!future.isDone()) {
                boolean begun = !withdrawInvitations(request);
                request.complete(new HuckException.OutcomeUnknown(
                        begun
                                ? "UNKNOWN not all new nodes have caught up in time; they still may: see RAFT"
                                        + " CONFIG, and remove one of them to cancel the change"
                                : "UNKNOWN no answer in time from " + String.join(", ", request.awaitedAddresses())
                                        + ": check that a node without a cluster runs there; it may"
                                        + " still join"));
            }
        });
    }

    private void invite(MembershipChangeRequest request) {
        if (!request.future.isDone() && !request.awaitedAddresses().isEmpty()) {
            for (String address : request.awaitedAddresses()) {
                peers.send(address, 0, new JoinInvitation(self.address(), request.wantsLearner(address)));
            }
            eventLoop.thread().schedule(INVITE_INTERVAL_NANOS, () -> invite(request));
        }
    }

    /** Withdraws the invitations of a request; returns whether there were any. */
    private boolean withdrawInvitations(MembershipChangeRequest request) {
        return invited.values().removeIf(other -> other == request);
    }

    private void submitIfReady(MembershipChangeRequest request, Configuration configuration) {
        if (!request.awaitedAddresses().isEmpty() || request.future.isDone()) {
            return;
        }
        withdrawInvitations(request);
        ConfigurationChange resolved;
        try {
            resolved = request.resolve(configuration);
        } catch (HuckException.Rejected unknown) {
            request.complete(unknown);
            return;
        }
        change(resolved, ended -> {
            HuckException problem = toException(ended, names(request.change));
            for (Member newcomer : request.newcomers()) {
                if (problem == null) {
                    LOG.info("node {} added successfully", newcomer.address());
                }
                reply(
                        newcomer,
                        problem == null,
                        problem == null ? self.address() : String.valueOf(problem.getMessage()));
            }
            request.complete(problem);
        });
    }

    private static String names(MembershipChange change) {
        return String.join(
                ", ", change.steps().stream().map(MembershipChange.Step::member).toList());
    }

    /** Submits a membership change to the consensus core. */
    public void change(ConfigurationChange change, Consumer<RaftEffect.MembershipChangeEnded> then) {
        changes.put(++lastRequestId, then);
        core.accept(new RaftEvent.ChangeMembers(lastRequestId, change));
    }

    /** Handles the consensus core's result of a membership change. */
    public void onChangeResult(RaftEffect.MembershipChangeEnded changed) {
        Consumer<RaftEffect.MembershipChangeEnded> then = changes.remove(changed.request());
        if (then != null) {
            then.accept(changed);
        }
    }

    private static @Nullable HuckException toException(RaftEffect.MembershipChangeEnded ended, String who) {
        if (!ended.outcomeKnown()) {
            return new HuckException.OutcomeUnknown(
                    "UNKNOWN leadership was lost during the membership change: see RAFTPEERS at the new leader");
        }
        RejectionReason rejection = ended.reason();
        if (rejection == null) {
            return null;
        }
        return switch (rejection) {
            case NOT_LEADER, TRANSFERRING -> new HuckException.NotLeader("CLUSTERDOWN this node does not lead");
            case CHANGE_IN_PROGRESS, BUSY ->
                new HuckException.Busy("BUSY another membership change is in progress; try again");
            case UNKNOWN_MEMBER -> new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER);
            case LAST_VOTER ->
                new HuckException.Rejected("ERR " + who + " is the last voter; a cluster needs at least one");
            case CONFIGURATION_CHANGED ->
                new HuckException.Rejected(
                        "ERR the configuration has changed meanwhile: see RAFT CONFIG and decide again");
            case NAME_TAKEN -> new HuckException.Rejected("ERR another member has the id or the address of " + who);
            case INCOMPATIBLE -> new HuckException.Rejected(incompatibility(who));
            case SUPERSEDED -> new HuckException.Rejected("ERR a later membership change reverted this one");
            case UNFIT_VOTERS ->
                new HuckException.Busy("BUSY too few of the resulting voters are available: "
                        + ended.unfit().stream().map(Member::nodeId).collect(Collectors.joining(", "))
                        + " does not respond or is recovering. Wait until it runs and has caught"
                        + " up, and try again; or change those members first");
        };
    }

    private static String incompatibility(String who) {
        return "ERR " + who
                + " does not support the protocol and machine versions that the cluster uses (see RAFT CONFIG): "
                + Configuration.UNSUPPORTED_VERSION_ADVICE;
    }

    /** Fails all requests that still wait for invited nodes. */
    public void stop(HuckException problem) {
        invited.values().forEach(request -> request.complete(problem));
        invited.clear();
    }

    public HuckException notLeaderError(RaftStatusView view) {
        Configuration configuration = view.configuration();
        if (!configuration.members().isEmpty() && configuration.member(self.storeId()) == null) {
            return new HuckException.NotLeader("CLUSTERDOWN this node is not a member of its cluster: ask one of "
                    + SelfRegistration.addresses(configuration) + ". If it was removed, stop it");
        }
        String leader = view.leader() == 0 ? null : peers.addressOf(view.leader());
        return new HuckException.NotLeader(
                leader == null ? "CLUSTERDOWN no leader is known at the moment; try again" : "TRY " + leader);
    }
}
