package dev.huck.raft.core.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.TestTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Tests the results that callers of a leadership transfer receive. */
class LeadershipTransfersTest {
    private final ManualEventThread thread = new ManualEventThread();
    private final PeerMessenger peers = new PeerMessenger(
            1, new DataDirectoryIncarnation(1, 1), "host:1", new TestTransport(), 1, new NodeMetrics());
    private final List<RaftEvent> asked = new ArrayList<>();
    private final ScriptedRaftDriver core = new ScriptedRaftDriver();

    private LeadershipTransfers of(Raft raft) {
        peers.setConfiguration(raft.configuration());
        return new LeadershipTransfers(thread, raft, peers, event -> {
            asked.add(event);
            core.step(raft, event);
        });
    }

    private static CompletableFuture<Void> begin(LeadershipTransfers transfers, String transferee) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        transfers.begin(transferee, future);
        return future;
    }

    private static String failure(CompletableFuture<Void> future) {
        assertTrue(future.isDone(), "it waits");
        return String.valueOf(
                assertThrows(ExecutionException.class, future::get).getCause().getMessage());
    }

    @Test
    void transferCompletesOnceTheNamedTransfereeIsLeader() {
        LeadershipTransfers transfers = of(core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER));
        CompletableFuture<Void> byId = begin(transfers, "n2");
        CompletableFuture<Void> byAddress = begin(transfers, "host:2");
        assertEquals(List.of(new RaftEvent.TransferLeadership(2), new RaftEvent.TransferLeadership(2)), asked);
        transfers.roleChanged(new RaftEffect.RoleChanged(Role.FOLLOWER, 9, 0));
        assertFalse(byId.isDone(), "nobody leads yet");
        transfers.roleChanged(new RaftEffect.RoleChanged(Role.FOLLOWER, 9, 2));
        assertTrue(byId.isDone() && !byId.isCompletedExceptionally());
        assertTrue(byAddress.isDone() && !byAddress.isCompletedExceptionally());
    }

    @Test
    void namedTransferFailsIfAnotherNodeBecomesLeader() {
        LeadershipTransfers transfers = of(core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER));
        CompletableFuture<Void> named = begin(transfers, "n2");
        CompletableFuture<Void> any = begin(transfers, "");
        transfers.roleChanged(new RaftEffect.RoleChanged(Role.FOLLOWER, 9, 3));
        assertEquals("BUSY host:3 took over leadership instead of host:2", failure(named));
        assertTrue(any.isDone() && !any.isCompletedExceptionally());
    }

    @Test
    void transferFailsIfNoNodeTakesOverWithinAnElectionTimeout() {
        LeadershipTransfers transfers = of(core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER));
        CompletableFuture<Void> named = begin(transfers, "n2");
        CompletableFuture<Void> any = begin(transfers, "");
        assertFalse(named.isDone() || any.isDone());
        thread.advanceTime(1_199_000_000L);
        assertFalse(named.isDone() || any.isDone());
        thread.advanceTime(1_000_000L);
        assertEquals("BUSY host:2 did not take over leadership within an election timeout", failure(named));
        assertEquals("BUSY nobody took over leadership within an election timeout", failure(any));
    }

    @Test
    void transferToUnknownNodeOrLearnerIsRefused() {
        LeadershipTransfers transfers = of(core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.LEARNER));
        assertEquals("peer is unknown", failure(begin(transfers, "n9")));
        assertEquals("ERR n3 is not a voter, so it can't lead", failure(begin(transfers, "n3")));
        assertTrue(begin(transfers, "n1").isDone(), "it leads already");
        assertEquals(List.of(), asked);
    }

    @Test
    void transferToUnresponsiveVoterIsRefusedAtOnce() {
        Raft raft = core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER);
        core.run(raft, 1_500); // Only store 2 responds to heartbeats.
        assertEquals("BUSY n3 does not respond; this node continues to lead", failure(begin(of(raft), "n3")));
        assertEquals(List.of(), asked);
    }

    @Test
    void transferToRecoveringVoterIsRefusedAtOnce() {
        Raft raft = core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER);
        core.peerRecovering(true);
        core.run(raft, 200);
        String why =
                " take over leadership now: the new leader must have responded within the last election timeout and"
                        + " must not be recovering; this node continues to lead";
        assertEquals("BUSY host:2 can't" + why, failure(begin(of(raft), "n2")));
        core.run(raft, 1_300);
        assertEquals("BUSY no other voter can" + why, failure(begin(of(raft), "")));
    }

    @Test
    void secondTransferIsRefusedWhileOneIsInProgress() {
        Raft raft = core.leader(VotingStatus.VOTER, VotingStatus.VOTER, VotingStatus.VOTER);
        LeadershipTransfers transfers = of(raft);
        CompletableFuture<Void> first = begin(transfers, "n2");
        assertEquals(
                "BUSY leadership is already being transferred to host:2; try again", failure(begin(transfers, "n3")));
        assertFalse(first.isDone());
    }

    @Test
    void onlyVoterCanNotTransferLeadership() {
        LeadershipTransfers transfers = of(core.leader(VotingStatus.VOTER));
        assertEquals("ERR there is no other voter to transfer leadership to", failure(begin(transfers, "")));
    }

    @Test
    void transferToAnyVoterCompletesAtOnceOnAFollowerAndWaitsOnTheLeader() {
        CompletableFuture<Void> onFollower = new CompletableFuture<>();
        of(core.started(VotingStatus.VOTER, VotingStatus.VOTER)).begin(onFollower);
        assertTrue(onFollower.isDone() && !onFollower.isCompletedExceptionally());
        assertEquals(List.of(), asked);

        CompletableFuture<Void> onLeader = new CompletableFuture<>();
        of(core.leader(VotingStatus.VOTER, VotingStatus.VOTER)).begin(onLeader);
        assertFalse(onLeader.isDone());
        assertEquals(List.of(new RaftEvent.TransferLeadership(0)), asked);
    }
}
