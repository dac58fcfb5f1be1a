package dev.huck.raft.core.cluster;

import dev.huck.raft.core.cluster.Member.Part;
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
public record ChangePlan(Configuration next, @Nullable Rejection refused) {

    /**
     * Computes the plan for a change, without checking whether the current configuration is committed or joint.
     *
     * @param current the current configuration
     * @param change what to change
     * @return the plan
     */
    public static ChangePlan of(Configuration current, Change change) {
        if (change.basis() != 0 && change.basis() != current.index()) {
            return refused(current, Rejection.CONFIGURATION_CHANGED);
        }
        TreeMap<Long, Member> members = new TreeMap<>();
        current.members().forEach(member -> members.put(member.storeId(), member));
        for (Change.Step step : change.steps()) {
            Rejection refused = take(step, members);
            if (refused != null) {
                return refused(current, refused);
            }
        }
        Configuration changed = new Configuration(
                current.index(), List.copyOf(members.values()), current.settings(), current.machine());
        if (changed.equals(current)) {
            return new ChangePlan(current, null);
        }
        if (current.isPlanned() && abandons(current, change)) {
            // Members that the abandoned plan would have removed stay, so that voters remain even if the plan would
            // have replaced them all.
            return new ChangePlan(changed.abandoned(), null);
        }
        Rejection wrong = check(current, changed);
        if (wrong != null) {
            return refused(current, wrong);
        }
        if (current.isPlanned() && !isUpdate(current, change)) {
            return refused(current, Rejection.CHANGE_IN_PROGRESS);
        }
        Configuration next = settle(changed);
        return new ChangePlan(next.members().equals(current.members()) ? current : next, null);
    }

    private static ChangePlan refused(Configuration current, Rejection reason) {
        return new ChangePlan(current, reason);
    }

    private static @Nullable Rejection take(Change.Step step, TreeMap<Long, Member> members) {
        Member there = members.get(step.storeId());
        if (there == null && !(step instanceof Change.Add)) {
            return Rejection.UNKNOWN_MEMBER;
        }
        Member planned = step.plan(there);
        if (planned == null) {
            members.remove(step.storeId());
        } else {
            members.put(step.storeId(), planned);
        }
        return null;
    }

    private static @Nullable Rejection check(Configuration current, Configuration changed) {
        for (Member one : changed.members()) {
            if (current.member(one.storeId()) == null && !changed.isUnderstoodBy(one)) {
                return Rejection.INCOMPATIBLE;
            }
            for (Member other : changed.members()) {
                if (one.storeId() < other.storeId()
                        && (one.nodeId().equals(other.nodeId()) || one.address().equals(other.address()))) {
                    return Rejection.NAME_TAKEN;
                }
            }
        }
        return changed.begun().afterJoint().members().stream().noneMatch(Member::votesInNew)
                ? Rejection.LAST_VOTER
                : null;
    }

    /**
     * Whether the change only updates addresses and versions of existing members. A member that a planned change is
     * waiting for sends such an update by asking to join again.
     */
    private static boolean isUpdate(Configuration current, Change change) {
        return change.steps().stream()
                .allMatch(step -> step instanceof Change.Update
                        || (step instanceof Change.Add && current.member(step.storeId()) != null));
    }

    /** Whether the change only removes or demotes members that a planned change is waiting for. */
    private static boolean abandons(Configuration current, Change change) {
        for (Change.Step step : change.steps()) {
            Member there = current.member(step.storeId());
            boolean gives = step instanceof Change.Remove || step instanceof Change.Demote;
            if (!gives || there == null || there.part() != Part.AWAITED) {
                return false;
            }
        }
        return true;
    }

    /**
     * Begins the change at once if no member has to catch up. A single new voter joins on its own; otherwise the change
     * stays planned until all new voters have caught up.
     */
    private static Configuration settle(Configuration changed) {
        List<Member> awaited = changed.members().stream()
                .filter(member -> member.part() == Part.AWAITED)
                .toList();
        if (awaited.isEmpty()) {
            return changed.begun();
        }
        boolean alone = awaited.size() == 1
                && changed.members().stream().noneMatch(m -> m.part() == Part.LEAVING || m.part() == Part.RETREATING);
        return alone ? changed.with(awaited.get(0).as(Part.JOINING)) : changed;
    }
}
