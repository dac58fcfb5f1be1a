package dev.huck.raft.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.testing.ScriptedCore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the status of the consensus core that other threads see. */
class ViewTest {
    private final ScriptedCore core = new ScriptedCore();

    @Test
    void aLeaderNamesTheMembersThatDoNotAnswer() {
        assertEquals(
                List.of(),
                View.of(core.started(Part.VOTER, Part.VOTER, Part.VOTER)).silent(),
                "it does not lead");
        Raft raft = core.leader(Part.VOTER, Part.VOTER, Part.VOTER);
        assertEquals(List.of(), View.of(raft).silent(), "nobody had the time to answer");
        core.run(raft, 1_500);
        assertEquals(Role.LEADER, raft.role());
        assertEquals(List.of(3L), View.of(raft).silent());
    }
}
