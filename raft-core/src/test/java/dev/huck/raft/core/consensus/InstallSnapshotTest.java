package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.LogEntryCodec;
import org.junit.jupiter.api.Test;

/** Tests what a follower does with its existing log once it has received a complete snapshot (Raft §7). */
class InstallSnapshotTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
    private final ScriptedNode follower = cluster.host(1);

    /**
     * Starts the follower in term 5, with entries 2 to 5 of term 1 in its log, none of which it knows to be committed.
     */
    private Raft started() {
        follower.hardState = new HardState(5, 0);
        for (long index = 2; index <= 5; index++) {
            follower.disk.add(new LogEntry(index, 1, LogEntryCodec.noop(cluster.now)));
        }
        follower.start();
        return follower.runningRaft();
    }

    private void install(LogPosition position) {
        Configuration configuration = follower.runningRaft().configuration();
        follower.step(new RaftEvent.SnapshotChunkStored(position, 3, configuration, cluster.now));
    }

    @Test
    void snapshotOfAPrefixOfTheLogKeepsTheLaterEntries() {
        Raft raft = started();
        install(new LogPosition(3, 1));
        assertEquals(3, raft.commitIndex(), "what a snapshot covers is committed");
        assertEquals(new LogPosition(5, 1), raft.last(), "what follows was acknowledged, perhaps");
        assertEquals(5, follower.disk.size());
        assertTrue(follower.effectsOfType(RaftEffect.RestoreStateMachine.class).isEmpty());
    }

    @Test
    void snapshotThatConflictsWithTheLogReplacesTheLog() {
        Raft raft = started();
        LogPosition covered = new LogPosition(3, 4);
        install(covered);
        assertEquals(3, raft.commitIndex());
        assertEquals(covered, raft.last(), "what follows belongs to another history");
        assertEquals(covered, raft.base());
        assertTrue(follower.disk.isEmpty());
        assertEquals(
                covered,
                follower.effectsOfType(RaftEffect.RestoreStateMachine.class)
                        .get(0)
                        .position());
    }

    @Test
    void snapshotIsNotResentWhileTheStateMachineIsSlowToRestoreIt() {
        ScriptedRaftCluster three = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = three.elect();
        ScriptedNode behind = three.host(leader.id % 3 + 1);
        three.cutOff.add(behind.id);
        three.run(2_000); // Wait until the leader counts the node as unresponsive.
        for (int i = 0; i < 4; i++) {
            three.propose(leader, "x".repeat(20_000)); // The log is compacted in steps of 64 KiB.
            three.deliverAll();
        }
        leader.step(new RaftEvent.SnapshotSaved(leader.runningRaft().last()));
        three.propose(leader, "between");
        three.deliverAll();
        leader.step(new RaftEvent.SnapshotSaved(leader.runningRaft().last()));
        assertTrue(leader.runningRaft().base().index() > 1);
        three.cutOff.clear();
        three.run(2_000);
        RaftEffect.ReadSnapshotChunk read =
                leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class).get(0);
        LogPosition covered = leader.runningRaft().snapshot();
        leader.step(new RaftEvent.SnapshotChunkRead(read.peer(), read.stream(), covered, 3, 0, new byte[3]));
        three.deliverAll();
        behind.stuckMachine = true;
        behind.step(new RaftEvent.SnapshotChunkStored(
                covered, 3, leader.runningRaft().configuration(), three.now));
        three.deliverAll();
        for (int timeout = 0; timeout < 20; timeout++) {
            three.propose(leader, "y" + timeout);
            three.run(1_200);
        }
        assertEquals(
                1, behind.effectsOfType(RaftEffect.RestoreStateMachine.class).size());
        assertEquals(
                1, leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class).size(), "sent again though it is there");
        assertEquals(Role.LEADER, leader.runningRaft().role());
        assertEquals(
                leader.runningRaft().last().index(),
                leader.runningRaft().matchIndexOf(behind.id),
                "its log goes on meanwhile");
    }
}
