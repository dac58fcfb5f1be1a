package dev.huck.raft.core.cluster;

import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Member.Versions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A membership change: any number of steps that take effect together, through one joint configuration.
 *
 * @param basis index of the configuration that the change was made for: if another configuration is current, the change
 *     is refused; 0 to accept any configuration
 * @param steps at least one step, carried out in this order; the change is done when the results of all steps are
 *     committed
 */
public record Change(long basis, List<Step> steps) {

    /** Copies the list of steps and checks that it is not empty. */
    public Change {
        steps = List.copyOf(steps);
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("a change without a step");
        }
    }

    /**
     * Creates a change that applies to whichever configuration is current.
     *
     * @param steps at least one
     * @return the change
     */
    public static Change of(Step... steps) {
        return new Change(0, List.of(steps));
    }

    /** The part of a membership change that concerns one member. */
    public sealed interface Step {
        /** @return the member's store id */
        long storeId();

        /**
         * Returns the member as this step leaves it in the planned configuration.
         *
         * @param there the member in the current configuration; null only for {@link Add}
         * @return the member in the planned configuration; null if the member is removed at once
         */
        @Nullable
        Member plan(@Nullable Member there);
    }

    /**
     * Adds a member. It stays a learner if it is {@link Member.Part#LEARNER}, else it becomes a voter once it has
     * caught up. If its store id is already a member, only its address and versions change.
     *
     * @param member the new member
     */
    public record Add(Member member) implements Step {
        @Override
        public long storeId() {
            return member.storeId();
        }

        @Override
        public Member plan(@Nullable Member there) {
            return there == null
                    ? member.as(member.part() == Part.LEARNER ? Part.LEARNER : Part.AWAITED)
                    : there.at(member.address(), member.versions());
        }
    }

    /**
     * Removes a member. If a planned change was waiting for this member to catch up, that change is abandoned.
     *
     * @param storeId the member's store id
     */
    public record Remove(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member there) {
            if (there == null || there.part() == Part.OUTGOING) {
                return there;
            }
            return there.part().isFull() ? there.as(Part.LEAVING) : null;
        }
    }

    /**
     * Promotes a learner to a voter, once the learner has caught up.
     *
     * @param storeId the member's store id
     */
    public record Promote(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member there) {
            if (there == null) {
                return null;
            }
            boolean waits = there.part() == Part.LEARNER || there.part() == Part.JOINING;
            return waits ? there.as(Part.AWAITED) : there.part().isFull() ? there.as(Part.VOTER) : there;
        }
    }

    /**
     * Demotes a voter to a learner.
     *
     * @param storeId the member's store id
     */
    public record Demote(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member there) {
            if (there == null) {
                return null;
            }
            boolean waits = there.part() == Part.JOINING || there.part() == Part.AWAITED;
            return waits ? there.as(Part.LEARNER) : there.part().isFull() ? there.as(Part.RETREATING) : there;
        }
    }

    /**
     * Updates a member's address and the versions that it supports.
     *
     * @param storeId the member's store id
     * @param address host:port
     * @param versions the versions that the member supports
     */
    public record Update(long storeId, String address, Versions versions) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member there) {
            return there == null ? null : there.at(address, versions);
        }
    }
}
