package dev.huck.runtime.cluster;

import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that results from a membership change, or the reason why the change is refused. Computing a plan
 * has no side effects.
 *
 * @param next the configuration to append, without a log index yet; the current configuration if there is nothing to do
 * @param refused why the change is refused; null if it is accepted
 */
public record MembershipChangePlan(
        Configuration next, @Nullable RejectionReason refused) {

    /** Computes the plan for a change, without checking whether the current configuration is committed or joint. */
    public static MembershipChangePlan of(Configuration current, ConfigurationChange change) {
        if (change.basis() != 0 && change.basis() != current.index()) {
            return refused(current, RejectionReason.CONFIGURATION_CHANGED);
        }
        TreeMap<Long, Member> members = new TreeMap<>();
        current.members().forEach(member -> members.put(member.storeId(), member));
        for (ConfigurationChange.Step step : change.steps()) {
            RejectionReason refused = applyStep(step, members, current.machine());
            if (refused != null) {
                return refused(current, refused);
            }
        }
        Configuration changed = new Configuration(
                current.index(), List.copyOf(members.values()), current.settings(), current.machine());
        if (changed.equals(current)) {
            return new MembershipChangePlan(current, null);
        }
        if (current.isPlanned() && abandons(current, change)) {
            // Members that the abandoned plan would have removed stay, so that voters remain even if the plan would
            // have replaced them all.
            return new MembershipChangePlan(changed.abandonPlannedChange(), null);
        }
        RejectionReason wrong = check(current, changed);
        if (wrong != null) {
            return refused(current, wrong);
        }
        if (current.isPlanned() && !isUpdate(current, change)) {
            return refused(current, RejectionReason.CHANGE_IN_PROGRESS);
        }
        Configuration next = beginIfReady(changed);
        return new MembershipChangePlan(next.members().equals(current.members()) ? current : next, null);
    }

    private static MembershipChangePlan refused(Configuration current, RejectionReason reason) {
        return new MembershipChangePlan(current, reason);
    }

    private static @Nullable RejectionReason applyStep(
            ConfigurationChange.Step step, TreeMap<Long, Member> members, int inUse) {
        Member there = members.get(step.storeId());
        if (there == null && !(step instanceof ConfigurationChange.Add)) {
            return RejectionReason.UNKNOWN_MEMBER;
        }
        Member planned = step.plan(there);
        if (planned == null) {
            members.remove(step.storeId());
        } else {
            // A new member names all versions that it supports. Once it knows which is in use, it announces those that
            // it offers.
            members.put(step.storeId(), there == null ? planned.withMachineUpTo(inUse) : planned);
        }
        return null;
    }

    private static @Nullable RejectionReason check(Configuration current, Configuration changed) {
        for (Member one : changed.members()) {
            if (current.member(one.storeId()) == null && !changed.isCompatibleWith(one)) {
                return RejectionReason.INCOMPATIBLE;
            }
            for (Member other : changed.members()) {
                if (one.storeId() < other.storeId()
                        && (one.nodeId().equals(other.nodeId()) || one.address().equals(other.address()))) {
                    return RejectionReason.NAME_TAKEN;
                }
            }
        }
        return changed.beginPlannedChange().afterJoint().members().stream().noneMatch(Member::votesInNew)
                ? RejectionReason.LAST_VOTER
                : null;
    }

    /**
     * Whether the change only updates addresses and versions of existing members. A member that a planned change is
     * waiting for sends such an update by asking to join again.
     */
    private static boolean isUpdate(Configuration current, ConfigurationChange change) {
        return change.steps().stream()
                .allMatch(step -> step instanceof ConfigurationChange.Update
                        || (step instanceof ConfigurationChange.Add && current.member(step.storeId()) != null));
    }

    /** Whether the change only removes or demotes members that a planned change is waiting for. */
    private static boolean abandons(Configuration current, ConfigurationChange change) {
        for (ConfigurationChange.Step step : change.steps()) {
            Member there = current.member(step.storeId());
            boolean gives = step instanceof ConfigurationChange.Remove || step instanceof ConfigurationChange.Demote;
            if (!gives || there == null || there.votingStatus() != VotingStatus.AWAITED) {
                return false;
            }
        }
        return true;
    }

    /**
     * Begins the change at once if no member has to catch up. A single new voter joins on its own; otherwise the change
     * stays planned until all new voters have caught up.
     */
    private static Configuration beginIfReady(Configuration changed) {
        List<Member> awaited = changed.members().stream()
                .filter(member -> member.votingStatus() == VotingStatus.AWAITED)
                .toList();
        if (awaited.isEmpty()) {
            return changed.beginPlannedChange();
        }
        boolean alone = awaited.size() == 1
                && changed.members().stream()
                        .noneMatch(m -> m.votingStatus() == VotingStatus.LEAVING
                                || m.votingStatus() == VotingStatus.RETREATING);
        return alone ? changed.with(awaited.get(0).withVotingStatus(VotingStatus.JOINING)) : changed;
    }
}
