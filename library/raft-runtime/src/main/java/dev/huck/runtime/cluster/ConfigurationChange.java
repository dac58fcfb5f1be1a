package dev.huck.runtime.cluster;

import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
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
public record ConfigurationChange(long basis, List<Step> steps) {

    /** Copies the list of steps and checks that it is not empty. */
    public ConfigurationChange {
        steps = List.copyOf(steps);
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("a change without a step");
        }
    }

    /**
     * Creates a change that applies to whichever configuration is current.
     *
     * @param steps at least one
     */
    public static ConfigurationChange of(Step... steps) {
        return new ConfigurationChange(0, List.of(steps));
    }

    /** The part of a membership change that concerns one member. */
    public sealed interface Step {
        /** @return the member's store id */
        long storeId();

        /**
         * Returns the member as this step leaves it in the planned configuration.
         *
         * @param existing the member in the current configuration; null only for {@link Add}
         * @return the member in the planned configuration; null if the member is removed at once
         */
        @Nullable
        Member plan(@Nullable Member existing);
    }

    /**
     * Adds a member. It stays a learner if it is {@link Member.VotingStatus#LEARNER}, else it becomes a voter once it has
     * caught up. If its store id is already a member, only its address and versions change.
     */
    public record Add(Member member) implements Step {
        @Override
        public long storeId() {
            return member.storeId();
        }

        @Override
        public Member plan(@Nullable Member existing) {
            return existing == null
                    ? member.withVotingStatus(
                            member.votingStatus() == VotingStatus.LEARNER ? VotingStatus.LEARNER : VotingStatus.AWAITED)
                    : existing.at(member.address(), member.versions());
        }
    }

    /** Removes a member. If a planned change was waiting for this member to catch up, that change is abandoned. */
    public record Remove(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member existing) {
            if (existing == null || existing.votingStatus() == VotingStatus.OUTGOING) {
                return existing;
            }
            return existing.votingStatus().votesInBoth() ? existing.withVotingStatus(VotingStatus.LEAVING) : null;
        }
    }

    /** Promotes a learner to a voter, once the learner has caught up. */
    public record Promote(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member existing) {
            if (existing == null) {
                return null;
            }
            boolean waits =
                    existing.votingStatus() == VotingStatus.LEARNER || existing.votingStatus() == VotingStatus.JOINING;
            return waits
                    ? existing.withVotingStatus(VotingStatus.AWAITED)
                    : existing.votingStatus().votesInBoth() ? existing.withVotingStatus(VotingStatus.VOTER) : existing;
        }
    }

    /** Demotes a voter to a learner. */
    public record Demote(long storeId) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member existing) {
            if (existing == null) {
                return null;
            }
            boolean waits =
                    existing.votingStatus() == VotingStatus.JOINING || existing.votingStatus() == VotingStatus.AWAITED;
            return waits
                    ? existing.withVotingStatus(VotingStatus.LEARNER)
                    : existing.votingStatus().votesInBoth()
                            ? existing.withVotingStatus(VotingStatus.RETREATING)
                            : existing;
        }
    }

    /**
     * Updates a member's address and the versions that it supports.
     *
     * @param address host:port
     */
    public record Update(long storeId, String address, SupportedVersions versions) implements Step {
        @Override
        public @Nullable Member plan(@Nullable Member existing) {
            return existing == null ? null : existing.at(address, versions);
        }
    }
}
