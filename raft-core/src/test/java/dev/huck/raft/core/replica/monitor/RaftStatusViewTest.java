package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the status of the consensus core that other threads see. */
class RaftStatusViewTest {
    private final ScriptedRaftDriver core = new ScriptedRaftDriver();

    @Test
    void leaderListsTheMembersThatDoNotRespond() {
        assertEquals(
                List.of(),
                RaftStatusView.of(core.started(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER))
                        .silent(),
                "it does not lead");
        Raft raft = core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER);
        assertEquals(List.of(), RaftStatusView.of(raft).silent(), "nobody had the time to answer");
        core.run(raft, 1_500);
        assertEquals(Role.LEADER, raft.role());
        assertEquals(List.of(3L), RaftStatusView.of(raft).silent());
    }
}
