package dev.huck.raft.api.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A membership change. All its steps take effect together, through one joint configuration (Raft §6), so several nodes
 * can be replaced at once without reducing fault tolerance in between. New voters catch up first. Immutable.
 *
 * <p>The engine for Ratis changes one voter at a time instead, so an interrupted change may be partly done.
 *
 * <pre>{@code
 * node.changeMembers(MembershipChange.builder()
 *         .basedOn(node.status().configuration().index())
 *         .replace("n1", "10.0.0.4:7481")
 *         .replace("n2", "10.0.0.5:7481")
 *         .build());
 * }</pre>
 */
public final class MembershipChange {
    private final OptionalLong basis;
    private final List<Step> steps;

    private MembershipChange(Builder builder) {
        this.basis = builder.basis;
        this.steps = List.copyOf(builder.steps);
    }

    /** The type of a step. */
    public enum Kind {
        /** Makes a new node or a learner a voter. */
        ADD_VOTER,
        /** Adds a new node as a learner, until it is promoted. */
        ADD_LEARNER,
        /** Removes a member. */
        REMOVE,
        /** Makes a learner a voter once it has caught up. */
        PROMOTE,
        /** Makes a voter a learner. */
        DEMOTE,
        /** Changes a member's address. */
        MOVE
    }

    /**
     * One step of a membership change.
     *
     * @param kind the type of the step
     * @param member the member's id or address, or a new node's address
     * @param address the new address of a {@link Kind#MOVE}; else empty
     */
    public record Step(Kind kind, String member, String address) {}

    /**
     * Returns a builder for a new membership change.
     *
     * @return a builder without steps
     */
    public static Builder builder() {
        return new Builder();
    }

    /** @return index of the configuration that this change is based on; empty for any */
    public OptionalLong basis() {
        return basis;
    }

    /** @return the steps, at least one */
    public List<Step> steps() {
        return steps;
    }

    /** Collects the steps of a change. */
    public static final class Builder {
        private OptionalLong basis = OptionalLong.empty();
        private final List<Step> steps = new ArrayList<>();

        private Builder() {}

        /**
         * Makes the change conditional, like compare-and-set: the change is rejected unless the given configuration is
         * still the current one.
         *
         * @param configurationIndex from {@link ConfigurationInfo#index}; positive
         * @return this
         */
        public Builder basedOn(long configurationIndex) {
            if (configurationIndex <= 0) {
                throw new IllegalArgumentException("configurationIndex must be positive: " + configurationIndex);
            }
            basis = OptionalLong.of(configurationIndex);
            return this;
        }

        /**
         * Makes a node a voter once it has caught up.
         *
         * @param member host:port of a running node that belongs to no cluster; or a learner's id or address
         * @return this
         */
        public Builder addVoter(String member) {
            return step(Kind.ADD_VOTER, member, "");
        }

        /**
         * Adds a node that stays a learner until it is promoted.
         *
         * @param address host:port of a running node that belongs to no cluster
         * @return this
         */
        public Builder addLearner(String address) {
            return step(Kind.ADD_LEARNER, address, "");
        }

        /**
         * Removes a member.
         *
         * @param idOrAddress the member
         * @return this
         */
        public Builder remove(String idOrAddress) {
            return step(Kind.REMOVE, idOrAddress, "");
        }

        /**
         * Replaces a member with another voter.
         *
         * @param idOrAddress the member to remove
         * @param by the new voter, as for {@link #addVoter}
         * @return this
         */
        public Builder replace(String idOrAddress, String by) {
            return remove(idOrAddress).addVoter(by);
        }

        /**
         * Makes a learner a voter once it has caught up.
         *
         * @param idOrAddress the member
         * @return this
         */
        public Builder promote(String idOrAddress) {
            return step(Kind.PROMOTE, idOrAddress, "");
        }

        /**
         * Makes a voter a learner.
         *
         * @param idOrAddress the member
         * @return this
         */
        public Builder demote(String idOrAddress) {
            return step(Kind.DEMOTE, idOrAddress, "");
        }

        /**
         * Changes a member's address. Usually not needed: a node that starts with a new address announces it itself.
         *
         * @param idOrAddress the member
         * @param address the new address, host:port
         * @return this
         */
        public Builder move(String idOrAddress, String address) {
            if (address.isEmpty()) {
                throw new IllegalArgumentException("address must not be empty");
            }
            return step(Kind.MOVE, idOrAddress, address);
        }

        private Builder step(Kind kind, String member, String address) {
            if (member.isEmpty()) {
                throw new IllegalArgumentException("member must not be empty");
            }
            steps.add(new Step(kind, member, address));
            return this;
        }

        /**
         * Builds the change.
         *
         * @return the change
         * @throws IllegalStateException if it has no steps
         */
        public MembershipChange build() {
            if (steps.isEmpty()) {
                throw new IllegalStateException("a membership change needs at least one step");
            }
            return new MembershipChange(this);
        }
    }
}
