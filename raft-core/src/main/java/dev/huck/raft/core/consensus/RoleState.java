package dev.huck.raft.core.consensus;

/**
 * The role of a node in its term, with the data that only this role has. Roles are replaced, never changed into one
 * another:
 *
 * <pre>
 *   Follower  --timeout-->  Candidate(pre-vote)  --quorum-->  Candidate(vote)  --quorum-->  Leader
 *   any  --higher term, or the term's leader is heard, or (leader) quorum lost-->  Follower
 * </pre>
 */
sealed interface RoleState permits Follower, Candidate, Leader {

    /** Handles the role's timeouts that have expired. */
    void tick();

    /** Returns when {@link #tick} is due next, in monotonic nanoseconds. */
    long deadline();
}
