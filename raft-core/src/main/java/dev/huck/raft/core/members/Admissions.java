package dev.huck.raft.core.members;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.Invitation;
import dev.huck.raft.core.message.Admission.JoinReply;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.watch.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles, on the leader, requests to add, update and remove members. A new node sends its own join request, because
 * only that node knows its store id. If an operator adds nodes by address, the leader invites those nodes to send a
 * join request. Runs only on the event-loop thread.
 */
public final class Admissions {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    /** The first version of the peer protocol in which nodes confirm their requests. */
    private static final int CONFIRMS = 3;

    private static final long INVITE_AGAIN = TimeUnit.SECONDS.toNanos(1);

    private final Stage stage;
    private final Peers peers;
    private final Member self;
    private final Consumer<Event> core;
    private final Consumer<Runnable> turns;
    private final LongPredicate answers;
    private final Map<Long, Consumer<Effect.Changed>> changes = new HashMap<>();
    /** Pending requests by the address of an invited node. */
    private final Map<String, ChangeRequest> invited = new HashMap<>();

    private long requests;

    /**
     * @param self this node's description of itself
     * @param core passes an event to the consensus core, within the current event-loop iteration
     * @param turns runs a task in a later event-loop iteration
     * @param answers tells whether a member responds to this node as its leader
     */
    public Admissions(
            Stage stage,
            Peers peers,
            Member self,
            Consumer<Event> core,
            Consumer<Runnable> turns,
            LongPredicate answers) {
        this.stage = stage;
        this.peers = peers;
        this.self = self;
        this.core = core;
        this.turns = turns;
        this.answers = answers;
    }

    // ---- requests by nodes

    /**
     * Handles a node's request to join, or a member's announcement of its current address.
     *
     * @param cluster the sender's cluster id; 0 for none
     */
    public void requested(JoinRequest request, long cluster, View view) {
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
        Member there = view.configuration().member(newcomer.storeId());
        // The sender may be a member although this node's log does not list it, as the log may be lost or behind.
        boolean isOfThisCluster = cluster != 0 && cluster == peers.clusterId();
        if (isOfThisCluster) {
            peers.met(newcomer);
        }
        if (view.leader() != self.storeId()) {
            JoinRequest passedOn = new JoinRequest(newcomer, true, request.readmit());
            if (!request.passedOn() && peers.addressOf(view.leader()) != null) {
                peers.send(view.leader(), passedOn);
                return;
            }
            if (!request.passedOn() && isOfThisCluster) {
                // All nodes may have moved at once, and learn the new addresses only from these messages. This node may
                // be the only one whose new address the others were given, so it forwards the message to all of them.
                Set<Long> others = new TreeSet<>(peers.heard());
                view.configuration().members().forEach(member -> others.add(member.storeId()));
                for (long other : others) {
                    if (other != self.storeId() && other != newcomer.storeId()) {
                        peers.send(other, passedOn);
                    }
                }
            }
            reply(newcomer, false, "CLUSTERDOWN no leader is known at the moment");
            return;
        }
        if (newcomer.part() == Part.VOTER && there != null && there.equals(newcomer.as(there.part()))) {
            reply(newcomer, true, self.address()); // The member had only lost contact with the leader; its configuration entry is correct.
            return;
        }
        if (newcomer.part() == Part.VOTER && there == null) {
            // The sender announces its address, which is not a request to rejoin: it was removed and does not know that
            // yet.
            reply(
                    newcomer,
                    false,
                    "ERR the node at " + newcomer.address()
                            + " is no longer a member: it was removed. Stop it; to add it"
                            + " again, empty its directory and start it with --join");
            return;
        }
        LogPosition basis = new LogPosition(view.configuration().index(), view.term());
        boolean canConfirm =
                Math.min(newcomer.versions().protocolMax(), self.versions().protocolMax()) >= CONFIRMS;
        if (canConfirm && !request.basis().equals(basis)) {
            peers.send(newcomer.address(), 0, new Confirm(newcomer.storeId(), basis));
            return;
        }
        List<Member> namesakes = namesakes(newcomer, view.configuration());
        if (!namesakes.isEmpty()) {
            if (request.readmit()) {
                readmit(newcomer, namesakes);
            } else {
                refuseNamesake(newcomer, namesakes.get(0));
            }
            return;
        }
        ChangeRequest invitation = invited.get(newcomer.address());
        if (invitation != null) {
            invitation.introduced(newcomer);
            carryOut(invitation, view.configuration());
            return;
        }
        LOG.info("received add peer request from {}", newcomer.address());
        admit(newcomer, step(newcomer, view.configuration()));
    }

    /** Returns other members with the same id or address as the new node. */
    private static List<Member> namesakes(Member newcomer, Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> member.storeId() != newcomer.storeId()
                        && (member.nodeId().equals(newcomer.nodeId())
                                || member.address().equals(newcomer.address())))
                .toList();
    }

    private void refuseNamesake(Member newcomer, Member there) {
        String name = there.nodeId().equals(newcomer.nodeId()) ? "id " + there.nodeId() : "address " + there.address();
        String error =
                "ERR a member with " + name + " exists, with another data directory: if that directory is lost, run"
                        + " RAFTREMOVEPEER " + there.nodeId() + " first, or start this node with --readmit";
        reply(newcomer, false, error);
        declined(new JoinReply(newcomer.storeId(), false, error), newcomer.address()); // Also fail an operator's pending request to add this node.
    }

    /**
     * Replaces a member whose directory is lost. The lost member is removed first, in a separate change: a cluster that
     * does not count a dead member tolerates as many further failures as before, and if the new node never catches up,
     * the result is no worse than a removal. A member that still responds is not replaced.
     */
    private void readmit(Member newcomer, List<Member> namesakes) {
        Member lost = namesakes.get(0);
        if (namesakes.size() > 1) {
            reply(
                    newcomer,
                    false,
                    "ERR this node has the id or address of member " + lost.nodeId() + " at " + lost.address()
                            + " and also"
                            + " that of " + namesakes.get(1).nodeId() + " at "
                            + namesakes.get(1).address()
                            + ": one node can't replace two. Choose another id or address");
            return;
        }
        if (answers.test(lost.storeId())) {
            reply(
                    newcomer,
                    false,
                    "BUSY member " + lost.nodeId() + " at " + lost.address()
                            + " responds, or did until a moment ago, from another data directory: stop that node, if it"
                            + " is not lost");
            return;
        }
        change(Change.of(new Change.Remove(lost.storeId())), ended -> {
            HuckException problem = problem(ended, lost.nodeId());
            if (problem == null) {
                LOG.warn(
                        "member {} did not respond and was removed for good (store {}): the node at {} takes its"
                                + " place, with an empty directory",
                        lost.nodeId(),
                        Long.toHexString(lost.storeId()),
                        newcomer.address());
                turns.accept(() -> admit(newcomer, new Change.Add(newcomer))); // The next change must start in a later event-loop iteration.
            } else {
                reply(newcomer, false, String.valueOf(problem.getMessage()));
            }
        });
    }

    private void admit(Member newcomer, Change.Step step) {
        change(Change.of(step), ended -> {
            HuckException problem = problem(ended, newcomer.address());
            if (problem == null) {
                LOG.info("node {} added successfully", newcomer.address());
            }
            reply(newcomer, problem == null, problem == null ? self.address() : String.valueOf(problem.getMessage()));
        });
    }

    /**
     * Chooses the change for a join request: a new or still joining node is added, and any other member only has its
     * address and versions updated.
     */
    private static Change.Step step(Member newcomer, Configuration configuration) {
        Member there = configuration.member(newcomer.storeId());
        boolean comes = there == null || there.part() == Part.JOINING || there.part() == Part.AWAITED;
        return comes
                ? new Change.Add(newcomer)
                : new Change.Update(newcomer.storeId(), newcomer.address(), newcomer.versions());
    }

    private void reply(Member newcomer, boolean accepted, String message) {
        peers.send(newcomer.address(), 0, new JoinReply(newcomer.storeId(), accepted, message));
    }

    /** Fails the operator's request if an invited node refuses to join. */
    public void declined(JoinReply reply, String sender) {
        ChangeRequest invitation = invited.get(sender);
        if (invitation != null && !reply.accepted()) {
            forget(invitation);
            invitation.end(new HuckException.Rejected(reply.message()));
        }
    }

    // ---- requests by operators

    /**
     * Changes the membership. New nodes are invited first, and the change continues once all of them have sent their
     * identity.
     */
    public void change(MembershipChange change, View view, long patienceNanos, CompletableFuture<Void> future) {
        if (view.leader() != self.storeId()) {
            future.completeExceptionally(notLeader(view));
            return;
        }
        Configuration configuration = view.configuration();
        if (change.basis().isPresent() && change.basis().getAsLong() != configuration.index()) {
            future.completeExceptionally(
                    problem(new Effect.Changed(0, Rejection.CONFIGURATION_CHANGED, true, List.of()), ""));
            return;
        }
        ChangeRequest request = new ChangeRequest(change, configuration, future);
        HuckException wrong = request.wrong();
        if (wrong != null) {
            future.completeExceptionally(wrong);
            return;
        }
        for (String address : List.copyOf(request.awaited())) {
            ChangeRequest before = invited.put(address, request);
            if (before != null) {
                forget(before);
                invited.put(address, request);
                before.end(new HuckException.Busy("BUSY a newer request for " + address + " replaced this one"));
            }
        }
        carryOut(request, configuration);
        invite(request);
        stage.schedule(patienceNanos, () -> {
            if (!future.isDone()) {
                boolean begun = !forget(request);
                request.end(new HuckException.OutcomeUnknown(
                        begun
                                ? "UNKNOWN not all new nodes have caught up in time; they still may: see RAFT"
                                        + " CONFIG, and remove one of them to cancel the change"
                                : "UNKNOWN no answer in time from " + String.join(", ", request.awaited())
                                        + ": check that a node without a cluster runs there; it may"
                                        + " still join"));
            }
        });
    }

    private void invite(ChangeRequest request) {
        if (!request.future.isDone() && !request.awaited().isEmpty()) {
            for (String address : request.awaited()) {
                peers.send(address, 0, new Invitation(self.address(), request.wantsLearner(address)));
            }
            stage.schedule(INVITE_AGAIN, () -> invite(request));
        }
    }

    /** Withdraws the invitations of a request; returns whether there were any. */
    private boolean forget(ChangeRequest request) {
        return invited.values().removeIf(other -> other == request);
    }

    private void carryOut(ChangeRequest request, Configuration configuration) {
        if (!request.awaited().isEmpty() || request.future.isDone()) {
            return;
        }
        forget(request);
        Change resolved;
        try {
            resolved = request.resolve(configuration);
        } catch (HuckException.Rejected unknown) {
            request.end(unknown);
            return;
        }
        change(resolved, ended -> {
            HuckException problem = problem(ended, names(request.change));
            for (Member newcomer : request.newcomers()) {
                if (problem == null) {
                    LOG.info("node {} added successfully", newcomer.address());
                }
                reply(
                        newcomer,
                        problem == null,
                        problem == null ? self.address() : String.valueOf(problem.getMessage()));
            }
            request.end(problem);
        });
    }

    private static String names(MembershipChange change) {
        return String.join(
                ", ", change.steps().stream().map(MembershipChange.Step::member).toList());
    }

    /** Submits a membership change to the consensus core. */
    public void change(Change change, Consumer<Effect.Changed> then) {
        changes.put(++requests, then);
        core.accept(new Event.ChangeMembers(requests, change));
    }

    /** Handles the consensus core's result of a membership change. */
    public void changed(Effect.Changed changed) {
        Consumer<Effect.Changed> then = changes.remove(changed.request());
        if (then != null) {
            then.accept(changed);
        }
    }

    private static @Nullable HuckException problem(Effect.Changed ended, String who) {
        if (!ended.outcomeKnown()) {
            return new HuckException.OutcomeUnknown(
                    "UNKNOWN leadership was lost during the membership change: see RAFTPEERS at the new leader");
        }
        Rejection rejection = ended.reason();
        if (rejection == null) {
            return null;
        }
        return switch (rejection) {
            case NOT_LEADER, TRANSFERRING -> new HuckException.NotLeader("CLUSTERDOWN this node does not lead");
            case CHANGE_IN_PROGRESS, BUSY ->
                new HuckException.Busy("BUSY another membership change is in progress; try again");
            case UNKNOWN_MEMBER -> new HuckException.Rejected(Cluster.UNKNOWN_PEER);
            case LAST_VOTER ->
                new HuckException.Rejected("ERR " + who + " is the last voter; a cluster needs at least one");
            case CONFIGURATION_CHANGED ->
                new HuckException.Rejected(
                        "ERR the configuration has changed meanwhile: see RAFT CONFIG and decide again");
            case NAME_TAKEN -> new HuckException.Rejected("ERR another member has the id or the address of " + who);
            case INCOMPATIBLE ->
                new HuckException.Rejected("ERR " + who + " does not support the protocol and machine versions that"
                        + " the cluster uses (see RAFT CONFIG): start it with the build that the others run");
            case SUPERSEDED -> new HuckException.Rejected("ERR a later membership change reverted this one");
            case UNFIT_VOTERS ->
                new HuckException.Busy("BUSY too few of the resulting voters are available: "
                        + ended.unfit().stream().map(Member::nodeId).collect(Collectors.joining(", "))
                        + " does not respond or is recovering. Wait until it runs and has caught"
                        + " up, and try again; or change those members first");
        };
    }

    /** Fails all requests that still wait for invited nodes. */
    public void stop(HuckException problem) {
        invited.values().forEach(request -> request.end(problem));
        invited.clear();
    }

    public HuckException notLeader(View view) {
        Configuration configuration = view.configuration();
        if (!configuration.members().isEmpty() && configuration.member(self.storeId()) == null) {
            return new HuckException.NotLeader("CLUSTERDOWN this node is not a member of its cluster: ask one of "
                    + OwnPlace.addresses(configuration) + ". If it was removed, stop it");
        }
        String leader = view.leader() == 0 ? null : peers.addressOf(view.leader());
        return new HuckException.NotLeader(
                leader == null ? "CLUSTERDOWN no leader is known at the moment; try again" : "TRY " + leader);
    }
}
