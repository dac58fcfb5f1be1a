package dev.huck.raft.core.consensus.invariant;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import java.util.function.LongPredicate;

/**
 * Decides for the invariant checks whether a set of nodes is a quorum, without using the quorum code that is being
 * checked.
 */
public final class QuorumCounter {
    private QuorumCounter() {}

    /**
     * Whether a set contains a majority of the voters; in a joint configuration, of both the old and the new ones.
     *
     * @param in whether a store is in the set
     * @return true if the set is a quorum
     */
    public static boolean isQuorum(Configuration configuration, LongPredicate in) {
        int[] voters = new int[2];
        int[] counted = new int[2];
        for (Member member : configuration.members()) {
            int from = 2;
            int to = 0;
            switch (member.votingStatus()) {
                case VOTER, LEAVING, RETREATING -> {
                    from = 0;
                    to = 2;
                }
                case OUTGOING, DEMOTED -> {
                    from = 0;
                    to = 1;
                }
                case INCOMING -> {
                    from = 1;
                    to = 2;
                }
                case LEARNER, JOINING, AWAITED -> {}
            }
            for (int half = from; half < to; half++) {
                voters[half]++;
                counted[half] += in.test(member.storeId()) ? 1 : 0;
            }
        }
        return 2 * counted[0] > voters[0] && 2 * counted[1] > voters[1];
    }
}
