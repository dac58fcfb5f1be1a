package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.MembershipChangePlan;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.TimeOfDay;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Carries out membership changes on the leader: one at a time, and changes of voters always through a joint
 * configuration (Raft §6; dissertation §4.3). A change may begin once an entry of the current term and the previous
 * configuration are committed. When a joint configuration is committed, the current leader appends the final
 * configuration. A node catches up before it votes (dissertation §4.2.1); until then the change is recorded in the
 * configuration as a plan.
 *
 * <p>A joint configuration is proposed only when a quorum of it has answered a heartbeat round that was sent after the
 * request. A member that responded before the request may be down by now, or may have lost entries that it
 * acknowledged.
 */
final class MembershipChanger {
    private final Leader leading;
    private final List<AcceptedChange> requests = new ArrayList<>();
    /**
     * The requested change that is waiting for replies to its heartbeat round and has not been proposed yet; null for
     * none.
     */
    private @Nullable PendingChange pendingChange;
    /**
     * The heartbeat round that the promotion of caught-up members is waiting for. A requested change takes precedence.
     */
    private @Nullable HeartbeatRound promotion;

    /** An accepted change whose requester is waiting for the result, with the steps that have not taken effect yet. */
    private record AcceptedChange(long number, List<ConfigurationChange.Step> open) {}

    /**
     * A heartbeat round that was sent after the change was requested, and the time until which replies to it are
     * accepted.
     */
    private record HeartbeatRound(long number, long until) {}

    private record PendingChange(RaftEvent.ChangeMembers event, HeartbeatRound round) {}

    /** The outcome so far of one step of a requested membership change. */
    private enum StepOutcome {
        FULFILLED,
        OPEN,
        UNDONE
    }

    MembershipChanger(Leader leading) {
        this.leading = leading;
    }

    void change(RaftEvent.ChangeMembers event) {
        MembershipChangePlan plan = MembershipChangePlan.of(leading.raft.configuration(), event.change());
        RejectionReason refused = refusal(plan);
        if (refused != null) {
            refuse(event, refused, List.of());
        } else if (plan.next().isJoint()) {
            pendingChange = new PendingChange(event, openRound());
            decidePendingChange();
        } else {
            // No heartbeat round is needed, as the voters stay the same; and a member that has moved can't reply before
            // its new address is known.
            accept(event, plan);
        }
    }

    private @Nullable RejectionReason refusal(MembershipChangePlan plan) {
        boolean changes = !plan.next().equals(leading.raft.configuration());
        if (plan.refused() != null || !changes) {
            return plan.refused();
        }
        if (leading.isTransferring()) {
            return RejectionReason.TRANSFERRING;
        }
        return isSettled() && pendingChange == null ? null : RejectionReason.CHANGE_IN_PROGRESS;
    }

    private HeartbeatRound openRound() {
        Raft raft = leading.raft;
        return new HeartbeatRound(
                leading.replication.heartbeat(), raft.now + raft.settings().electionMinNanos());
    }

    /** Advances pending changes and promotions after a peer has replied or time has passed. */
    void advance() {
        decidePendingChange();
        promoteCaughtUpMembers();
    }

    /**
     * Proposes the pending change if the members that have answered its heartbeat round are a quorum of the new
     * configuration; refuses the change if they don't answer in time.
     */
    private void decidePendingChange() {
        PendingChange waiting = pendingChange;
        if (waiting == null) {
            return;
        }
        pendingChange = null;
        MembershipChangePlan plan = MembershipChangePlan.of(leading.raft.configuration(), waiting.event.change());
        RejectionReason refused = refusal(plan);
        if (refused != null) {
            refuse(waiting.event, refused, List.of());
        } else if (hasResponsiveQuorum(plan.next(), waiting.round)) {
            accept(waiting.event, plan);
        } else if (leading.raft.now >= waiting.round.until) {
            CoverageMark.CHANGE_LACKS_RESPONSIVE_QUORUM.reach();
            refuse(waiting.event, RejectionReason.UNFIT_VOTERS, unfit(plan.next(), waiting.round));
        } else {
            pendingChange = waiting;
        }
    }

    private void accept(RaftEvent.ChangeMembers event, MembershipChangePlan plan) {
        if (!plan.next().equals(leading.raft.configuration())) {
            CoverageMark.PLANNED_CHANGE_CANCELLED.reachIf(
                    leading.raft.configuration().isPlanned() && !plan.next().isPlanned());
            append(plan.next());
        }
        requests.add(new AcceptedChange(
                event.request(),
                // If the configuration stays the same, this request waits together with the earlier request for the
                // same change.
                new ArrayList<>(event.change().steps())));
        completeRequests();
    }

    private void refuse(RaftEvent.ChangeMembers event, RejectionReason reason, List<Member> unfit) {
        leading.raft.outbox.add(new RaftEffect.MembershipChangeEnded(event.request(), reason, true, unfit));
    }

    /**
     * Whether the members that have answered the round and are not recovering form a quorum of the next configuration.
     * A recovering voter can't vote until a leader has brought it up to date: if this leader failed before that, no
     * leader could ever be elected. In addition, every member that is about to become a voter must have answered.
     */
    private boolean hasResponsiveQuorum(Configuration next, HeartbeatRound round) {
        return next.isQuorum(voter -> leading.replication.countsTowardsQuorum(voter, round.number))
                && next.members().stream()
                        .filter(member -> member.votingStatus() == VotingStatus.INCOMING)
                        .allMatch(member -> leading.replication.countsTowardsQuorum(member.storeId(), round.number));
    }

    private List<Member> unfit(Configuration next, HeartbeatRound round) {
        return next.members().stream()
                .filter(member -> next.isVoter(member.storeId())
                        && !leading.replication.countsTowardsQuorum(member.storeId(), round.number))
                .toList();
    }

    private boolean isSettled() {
        Configuration current = leading.raft.configuration();
        return leading.hasCommittedInTerm() && current.index() <= leading.raft.commit && !current.isJoint();
    }

    private void append(Configuration next) {
        promotion = null;
        Raft raft = leading.raft;
        raft.appendToLog(new LogEntry(
                raft.log.lastIndex() + 1,
                raft.term,
                raft.stamped(LogEntryCodec.configuration(0, next), TimeOfDay.UNKNOWN, 0)));
    }

    /** Continues a membership change after the commit index has advanced. */
    void committed() {
        Raft raft = leading.raft;
        Configuration current = raft.configuration();
        if (!leading.hasCommittedInTerm() || current.index() > raft.commit) {
            return;
        }
        if (current.isJoint()) {
            append(current.afterJoint());
            return;
        }
        completeRequests();
        Member me = current.member(raft.self);
        if (me == null || !me.votesInNew()) {
            // This leader is no longer a voter in the committed configuration, so it hands over and steps down.
            CoverageMark.REMOVED_LEADER_STEPS_DOWN.reach();
            long transferee = leading.replication.mostUpToDateVoter(new TreeSet<>());
            if (transferee != 0) {
                raft.send(new TimeoutNow(raft.self, transferee, raft.term));
            }
            raft.becomeFollower(raft.term);
        } else {
            promoteCaughtUpMembers();
        }
    }

    /**
     * Promotes new members that have caught up to voters: individually, or together with the rest of their planned
     * change.
     */
    void promoteCaughtUpMembers() {
        if (!isSettled() || pendingChange != null || leading.isTransferring()) {
            return;
        }
        Configuration current = leading.raft.configuration();
        Configuration next = withCaughtUpMembersPromoted(current);
        if (next.isJoint()) {
            promote(next);
        } else if (!next.equals(current)) {
            append(next);
        }
    }

    private void promote(Configuration next) {
        HeartbeatRound round = promotion;
        if (round == null || leading.raft.now >= round.until) {
            round = openRound();
        }
        promotion = round;
        if (hasResponsiveQuorum(next, round)) {
            CoverageMark.LEARNER_PROMOTED.reach();
            append(next);
        }
    }

    private Configuration withCaughtUpMembersPromoted(Configuration current) {
        if (current.isPlanned()) {
            boolean ready =
                    current.members().stream().allMatch(m -> m.votingStatus() != VotingStatus.AWAITED || isCaughtUp(m));
            return ready ? current.beginPlannedChange() : current;
        }
        Configuration next = current;
        for (Member member : current.members()) {
            if (member.votingStatus() == VotingStatus.JOINING && isCaughtUp(member)) {
                next = next.with(member.withVotingStatus(VotingStatus.INCOMING));
            }
        }
        // The state machine version is raised through the log, so that all nodes change their behaviour at the same
        // entry.
        return next.isJoint() ? next : current.withRaisedMachineVersion(leading.raft.machineMax);
    }

    private boolean isCaughtUp(Member member) {
        return leading.replication.isCaughtUp(member.storeId());
    }

    private void completeRequests() {
        if (!isSettled()) {
            return;
        }
        requests.removeIf(request -> {
            // A step that has taken effect stays done, whatever happens while the other steps are pending.
            request.open.removeIf(step -> outcomeOf(step) == StepOutcome.FULFILLED);
            boolean undone = request.open.stream().anyMatch(step -> outcomeOf(step) == StepOutcome.UNDONE);
            boolean ends = undone || request.open.isEmpty();
            if (ends) {
                leading.raft.outbox.add(new RaftEffect.MembershipChangeEnded(
                        request.number, undone ? RejectionReason.SUPERSEDED : null, true));
            }
            return ends;
        });
    }

    /**
     * Returns the outcome of a requested step in a configuration that is committed and not joint, but may contain a
     * planned change.
     */
    private StepOutcome outcomeOf(ConfigurationChange.Step step) {
        Configuration current = leading.raft.configuration();
        Member member = current.member(step.storeId());
        VotingStatus voting = member == null ? null : member.votingStatus();
        StepOutcome otherwise = current.isPlanned() ? StepOutcome.OPEN : StepOutcome.UNDONE;
        if (step instanceof ConfigurationChange.Remove) {
            return voting == null ? StepOutcome.FULFILLED : otherwise;
        }
        if (voting == null) {
            return StepOutcome.UNDONE;
        }
        if (step instanceof ConfigurationChange.Demote) {
            return voting == VotingStatus.LEARNER ? StepOutcome.FULFILLED : otherwise;
        }
        if (step instanceof ConfigurationChange.Update) {
            return StepOutcome.FULFILLED;
        }
        boolean stays =
                step instanceof ConfigurationChange.Add add && add.member().votingStatus() == VotingStatus.LEARNER;
        return stays || voting == VotingStatus.VOTER
                ? StepOutcome.FULFILLED
                : voting == VotingStatus.JOINING || voting == VotingStatus.AWAITED ? StepOutcome.OPEN : otherwise;
    }

    /**
     * Fails all requests when this node stops being leader. A change that has begun may or may not take effect; a
     * change that was still waiting for its heartbeat round never will.
     */
    void abandon() {
        PendingChange waiting = pendingChange;
        if (waiting != null) {
            refuse(waiting.event, RejectionReason.NOT_LEADER, List.of());
        }
        pendingChange = null;
        for (AcceptedChange request : requests) {
            leading.raft.outbox.add(new RaftEffect.MembershipChangeEnded(request.number, null, false));
        }
        requests.clear();
    }
}
