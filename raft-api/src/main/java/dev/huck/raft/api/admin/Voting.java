package dev.huck.raft.api.admin;

/** A member's voting status. */
public enum Voting {
    /** The member does not vote until it is promoted. */
    LEARNER,
    /** The member does not vote yet, and becomes a voter automatically once it has caught up. */
    JOINING,
    /** The member votes. */
    VOTER,
    /** The member votes, and is removed once its replacements have caught up. */
    LEAVING,
    /** The member votes, and becomes a learner once its replacements have caught up. */
    RETREATING,
    /** In a joint configuration: votes only in the new configuration. */
    INCOMING,
    /** In a joint configuration: votes only in the old configuration; is removed when the change completes. */
    OUTGOING,
    /** In a joint configuration: votes only in the old configuration; becomes a learner when the change completes. */
    DEMOTED;

    /**
     * Whether the member is a voter, now or once a pending change completes.
     *
     * @return true for {@link #VOTER}, {@link #LEAVING}, {@link #RETREATING} and {@link #INCOMING}
     */
    public boolean isVoter() {
        return this == VOTER || this == LEAVING || this == RETREATING || this == INCOMING;
    }
}
