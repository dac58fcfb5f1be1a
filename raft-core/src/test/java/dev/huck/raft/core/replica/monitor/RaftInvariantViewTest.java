package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import dev.huck.runtime.cluster.Member;
import org.junit.jupiter.api.Test;

/** The check for stale leases would pass whatever the engine does, if this view never showed a lease. */
class RaftInvariantViewTest {
    private final ScriptedRaftDriver core = new ScriptedRaftDriver();

    @Test
    void onlyALeaderHasALeaseAndOnlyUntilItExpires() {
        Raft follower = core.started(Member.VotingStatus.VOTER, Member.VotingStatus.VOTER);
        assertFalse(new RaftInvariantView(follower).hasLease(follower.leaseUntil() - 1));

        Raft leader = core.leader(Member.VotingStatus.VOTER, Member.VotingStatus.VOTER);
        core.run(leader, 500);
        RaftInvariantView view = new RaftInvariantView(leader);
        assertTrue(view.hasLease(leader.now()));
        assertTrue(view.hasLease(leader.leaseUntil() - 1));
        assertFalse(view.hasLease(leader.leaseUntil()));
    }
}
