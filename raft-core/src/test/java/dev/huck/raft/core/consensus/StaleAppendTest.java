package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delayed messages about entries that have since been compacted from the log (redisraft#42). */
class StaleAppendTest {

    private final List<RaftMessage> sent = new ArrayList<>();
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);

    /** Returns a leader after all entries but the last few have been compacted, on the leader and on the followers. */
    private ScriptedNode compacted() {
        cluster.start();
        cluster.drop = message -> {
            sent.add(message);
            return false;
        };
        ScriptedNode leader = cluster.elect();
        for (int i = 0; i < 60; i++) {
            cluster.proposeBytes(leader, 1400);
            cluster.deliverAll();
        }
        cluster.run(300);
        for (ScriptedNode host : cluster.hosts.values()) {
            LogPosition first = host.runningRaft().last();
            host.step(new RaftEvent.SnapshotSaved(first));
        }
        cluster.propose(leader, "between");
        cluster.deliverAll();
        cluster.run(300);
        for (ScriptedNode host : cluster.hosts.values()) {
            LogPosition second = host.runningRaft().last();
            host.snapshot = second;
            host.step(new RaftEvent.SnapshotSaved(second));
            assertTrue(
                    host.runningRaft().base().index() > 40,
                    () -> "base " + host.runningRaft().base());
        }
        cluster.drop = message -> false;
        return leader;
    }

    private void assertClusterStillCommits(ScriptedNode leader) {
        assertEquals(Role.LEADER, leader.runningRaft().role());
        cluster.propose(leader, "after");
        cluster.deliverAll();
        cluster.run(1_000);
        for (ScriptedNode host : cluster.hosts.values()) {
            assertEquals(62, host.commands().size());
            assertEquals("after", host.commands().get(61));
        }
    }

    @Test
    void replayingAllOldMessagesAfterCompactionIsHarmless() {
        ScriptedNode leader = compacted();
        assertTrue(sent.stream().anyMatch(Append.class::isInstance));
        assertTrue(sent.stream().anyMatch(AppendReply.class::isInstance));
        LogPosition last = leader.runningRaft().last();
        for (RaftMessage message : sent) {
            cluster.deliver(message);
        }
        cluster.deliverAll();
        assertEquals(last, leader.runningRaft().last());
        assertClusterStillCommits(leader);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 40})
    void followerWhoseConflictHintIsBeforeTheLogsBaseIsSentASnapshot(long index) {
        ScriptedNode leader = compacted();
        ScriptedNode follower = cluster.host(leader.id == 1 ? 2 : 1);
        AppendReply newest = null;
        for (RaftMessage message : sent) {
            if (message instanceof AppendReply reply && reply.from() == follower.id && reply.to() == leader.id) {
                newest = reply;
            }
        }
        assertNotNull(newest);
        long term = leader.runningRaft().term();
        LogPosition hint = new LogPosition(index, index == 0 ? 0 : 1);
        leader.step(new RaftEvent.MessageReceived(
                new AppendReply(follower.id, leader.id, term, newest.stream(), newest.round(), false, 0, 0, hint, 0)));
        cluster.run(300);
        assertEquals(
                List.of(follower.id),
                leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class).stream()
                        .map(RaftEffect.ReadSnapshotChunk::peer)
                        .distinct()
                        .toList());
        cluster.propose(leader, "after");
        cluster.run(1_000);
        assertEquals(Role.LEADER, leader.runningRaft().role());
        assertEquals(62, leader.commands().size());
    }
}
