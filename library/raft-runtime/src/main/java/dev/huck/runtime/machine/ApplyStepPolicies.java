package dev.huck.runtime.machine;

import java.util.HashMap;
import java.util.Map;

/**
 * Numbers the steps of an entry, and remembers how to run the steps that have thrown an {@link Error}. The policies
 * outlast a rebuild of the state machine; after a restart they are read from the log again. State machine thread only.
 */
public final class ApplyStepPolicies {
    /** How to run a step. */
    public enum Policy {
        /** Run the step on the state machine thread. */
        NORMAL(0),
        /**
         * Run the step on a large stack, and discard its effects and its reply. The stack is so large that a step which
         * overflows it can't have fit the normal stack of any node, even as compiled code.
         */
        TRIAL(64L << 20),
        /** Run the step on a large stack, because the members can't drop it. */
        RETRY(64L << 20),
        /** Run the step on a stack that exceeds the stack of a trial by a similar margin, as a member has completed it. */
        RUN(512L << 20),
        /** Skip the step, and answer its command with an error. */
        DROP(0);

        final long stackBytes;

        Policy(long stackBytes) {
            this.stackBytes = stackBytes;
        }
    }

    private record Decision(Policy policy, long decidedAt) {}

    private final Map<ApplyStep, Decision> decisions = new HashMap<>();
    private long index;
    private int number;

    /** Starts numbering the steps of an entry. */
    void beginEntry(long entryIndex) {
        index = entryIndex;
        number = -1;
    }

    /** Begins the next step, and returns its policy. */
    Policy beginStep() {
        number++;
        return decisions.isEmpty() ? Policy.NORMAL : of(current());
    }

    /** Lets the step that was begun last begin again. */
    public void repeatStep() {
        number--;
    }

    /** Returns the number of the step that was begun last. */
    int currentNumber() {
        return number;
    }

    /** Returns the step that was begun last. */
    public ApplyStep current() {
        return new ApplyStep(index, number);
    }

    public Policy of(ApplyStep step) {
        Decision decision = decisions.get(step);
        return decision == null ? Policy.NORMAL : decision.policy();
    }

    /**
     * Sets a step's policy.
     *
     * @param decidedAt the index of the entry that has led to the policy
     */
    public void set(ApplyStep step, Policy policy, long decidedAt) {
        decisions.put(step, new Decision(policy, decidedAt));
    }

    /**
     * Whether a state at this index lies between a dropped step and the entry that drops it. Such a state is never
     * saved, so a node that reads the entry knows that any snapshot in between has wrongly run the step.
     */
    public boolean isBeforeDropEntry(long applied) {
        return decisions.entrySet().stream()
                .anyMatch(each -> each.getValue().policy() == Policy.DROP
                        && each.getKey().index() <= applied
                        && applied < each.getValue().decidedAt());
    }

    /** Whether a state at this index has yet to apply an entry that is known to drop a step. */
    boolean hasUnappliedDrop(long applied) {
        return decisions.values().stream().anyMatch(each -> each.policy() == Policy.DROP && applied < each.decidedAt());
    }

    /** Forgets the policies that a snapshot at this index makes unnecessary. */
    public void forgetThrough(long applied) {
        decisions.values().removeIf(decision -> decision.decidedAt() <= applied);
    }
}
