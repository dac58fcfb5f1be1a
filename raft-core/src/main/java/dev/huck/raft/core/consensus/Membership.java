package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.ChangePlan;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.message.Message.TimeoutNow;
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
final class Membership {
    private final Leader leading;
    private final List<Request> requests = new ArrayList<>();
    /**
     * The requested change that is waiting for replies to its heartbeat round and has not been proposed yet; null for
     * none.
     */
    private @Nullable Asked asked;
    /**
     * The heartbeat round that the promotion of caught-up members is waiting for. A requested change takes precedence.
     */
    private @Nullable Round promotion;

    /** An accepted change whose requester is waiting for the result, with the steps that have not taken effect yet. */
    private record Request(long number, List<Change.Step> open) {}

    /**
     * A heartbeat round that was sent after the change was requested, and the time until which replies to it are
     * accepted.
     */
    private record Round(long number, long until) {}

    private record Asked(Event.ChangeMembers event, Round round) {}

    /** The outcome so far of one step of a requested membership change. */
    private enum Fate {
        FULFILLED,
        OPEN,
        UNDONE
    }

    Membership(Leader leading) {
        this.leading = leading;
    }

    void change(Event.ChangeMembers event) {
        ChangePlan plan = ChangePlan.of(leading.raft.configuration(), event.change());
        Rejection refused = refusal(plan);
        if (refused != null) {
            refuse(event, refused, List.of());
        } else if (plan.next().isJoint()) {
            asked = new Asked(event, openRound());
            judge();
        } else {
            // No heartbeat round is needed, as the voters stay the same; and a member that has moved can't reply before
            // its new address is known.
            accept(event, plan);
        }
    }

    private @Nullable Rejection refusal(ChangePlan plan) {
        boolean changes = !plan.next().equals(leading.raft.configuration());
        if (plan.refused() != null || !changes) {
            return plan.refused();
        }
        if (leading.isHandingOver()) {
            return Rejection.TRANSFERRING;
        }
        return isSettled() && asked == null ? null : Rejection.CHANGE_IN_PROGRESS;
    }

    private Round openRound() {
        Raft raft = leading.raft;
        return new Round(
                leading.replication.heartbeat(), raft.now + raft.settings().electionMinNanos());
    }

    /** Advances pending changes and promotions after a peer has replied or time has passed. */
    void heard() {
        judge();
        promoteWhoCaughtUp();
    }

    /**
     * Proposes the pending change if the members that have answered its heartbeat round are a quorum of the new
     * configuration; refuses the change if they don't answer in time.
     */
    private void judge() {
        Asked waiting = asked;
        if (waiting == null) {
            return;
        }
        asked = null;
        ChangePlan plan = ChangePlan.of(leading.raft.configuration(), waiting.event.change());
        Rejection refused = refusal(plan);
        if (refused != null) {
            refuse(waiting.event, refused, List.of());
        } else if (isCarried(plan.next(), waiting.round)) {
            accept(waiting.event, plan);
        } else if (leading.raft.now >= waiting.round.until) {
            refuse(waiting.event, Rejection.UNFIT_VOTERS, unfit(plan.next(), waiting.round));
        } else {
            asked = waiting;
        }
    }

    private void accept(Event.ChangeMembers event, ChangePlan plan) {
        if (!plan.next().equals(leading.raft.configuration())) {
            append(plan.next());
        }
        requests.add(new Request(
                event.request(),
                // If the configuration stays the same, this request waits together with the earlier request for the
                // same change.
                new ArrayList<>(event.change().steps())));
        answer();
    }

    private void refuse(Event.ChangeMembers event, Rejection reason, List<Member> unfit) {
        leading.raft.outbox.add(new Effect.Changed(event.request(), reason, true, unfit));
    }

    /**
     * Whether the members that have answered the round and are not recovering form a quorum of the next configuration.
     * A recovering voter can't vote until a leader has brought it up to date: if this leader failed before that, no
     * leader could ever be elected. In addition, every member that is about to become a voter must have answered.
     */
    private boolean isCarried(Configuration next, Round round) {
        return next.isQuorum(voter -> leading.replication.isFit(voter, round.number))
                && next.members().stream()
                        .filter(member -> member.part() == Part.INCOMING)
                        .allMatch(member -> leading.replication.isFit(member.storeId(), round.number));
    }

    private List<Member> unfit(Configuration next, Round round) {
        return next.members().stream()
                .filter(member ->
                        next.isVoter(member.storeId()) && !leading.replication.isFit(member.storeId(), round.number))
                .toList();
    }

    private boolean isSettled() {
        Configuration current = leading.raft.configuration();
        return leading.hasOpened() && current.index() <= leading.raft.commit && !current.isJoint();
    }

    private void append(Configuration next) {
        promotion = null;
        Raft raft = leading.raft;
        raft.appendToLog(new LogEntry(raft.log.lastIndex() + 1, raft.term, Entries.configuration(raft.stamp(0), next)));
    }

    /** Continues a membership change after the commit index has advanced. */
    void committed() {
        Raft raft = leading.raft;
        Configuration current = raft.configuration();
        if (!leading.hasOpened() || current.index() > raft.commit) {
            return;
        }
        if (current.isJoint()) {
            append(current.afterJoint());
            return;
        }
        answer();
        Member me = current.member(raft.self);
        if (me == null || !me.votesInNew()) {
            // This leader is no longer a voter in the committed configuration, so it hands over and steps down.
            long transferee = leading.replication.mostUpToDateVoter(new TreeSet<>());
            if (transferee != 0) {
                raft.send(new TimeoutNow(raft.self, transferee, raft.term));
            }
            raft.becomeFollower(raft.term);
        } else {
            promoteWhoCaughtUp();
        }
    }

    /**
     * Promotes new members that have caught up to voters: individually, or together with the rest of their planned
     * change.
     */
    void promoteWhoCaughtUp() {
        if (!isSettled() || asked != null || leading.isHandingOver()) {
            return;
        }
        Configuration current = leading.raft.configuration();
        Configuration next = withWhoCaughtUp(current);
        if (next.isJoint()) {
            promote(next);
        } else if (!next.equals(current)) {
            append(next);
        }
    }

    private void promote(Configuration next) {
        Round round = promotion;
        if (round == null || leading.raft.now >= round.until) {
            round = openRound();
        }
        promotion = round;
        if (isCarried(next, round)) {
            append(next);
        }
    }

    private Configuration withWhoCaughtUp(Configuration current) {
        if (current.isPlanned()) {
            boolean ready = current.members().stream().allMatch(m -> m.part() != Part.AWAITED || isCaughtUp(m));
            return ready ? current.begun() : current;
        }
        Configuration next = current;
        for (Member member : current.members()) {
            if (member.part() == Part.JOINING && isCaughtUp(member)) {
                next = next.with(member.as(Part.INCOMING));
            }
        }
        // The state machine version is raised through the log, so that all nodes change their behaviour at the same
        // entry.
        return next.isJoint() ? next : current.raised();
    }

    private boolean isCaughtUp(Member member) {
        return leading.replication.isCaughtUp(member.storeId());
    }

    private void answer() {
        if (!isSettled()) {
            return;
        }
        requests.removeIf(request -> {
            // A step that has taken effect stays done, whatever happens while the other steps are pending.
            request.open.removeIf(step -> fate(step) == Fate.FULFILLED);
            boolean undone = request.open.stream().anyMatch(step -> fate(step) == Fate.UNDONE);
            boolean ends = undone || request.open.isEmpty();
            if (ends) {
                leading.raft.outbox.add(new Effect.Changed(request.number, undone ? Rejection.SUPERSEDED : null, true));
            }
            return ends;
        });
    }

    /**
     * Returns the outcome of a requested step in a configuration that is committed and not joint, but may contain a
     * planned change.
     */
    private Fate fate(Change.Step step) {
        Configuration current = leading.raft.configuration();
        Member member = current.member(step.storeId());
        Part voting = member == null ? null : member.part();
        Fate otherwise = current.isPlanned() ? Fate.OPEN : Fate.UNDONE;
        if (step instanceof Change.Remove) {
            return voting == null ? Fate.FULFILLED : otherwise;
        }
        if (voting == null) {
            return Fate.UNDONE;
        }
        if (step instanceof Change.Demote) {
            return voting == Part.LEARNER ? Fate.FULFILLED : otherwise;
        }
        if (step instanceof Change.Update) {
            return Fate.FULFILLED;
        }
        boolean stays = step instanceof Change.Add add && add.member().part() == Part.LEARNER;
        return stays || voting == Part.VOTER
                ? Fate.FULFILLED
                : voting == Part.JOINING || voting == Part.AWAITED ? Fate.OPEN : otherwise;
    }

    /**
     * Fails all requests when this node stops being leader. A change that has begun may or may not take effect; a
     * change that was still waiting for its heartbeat round never will.
     */
    void abandon() {
        Asked waiting = asked;
        if (waiting != null) {
            refuse(waiting.event, Rejection.NOT_LEADER, List.of());
        }
        asked = null;
        for (Request request : requests) {
            leading.raft.outbox.add(new Effect.Changed(request.number, null, false));
        }
        requests.clear();
    }
}
