package dev.huck.raft.core.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.testing.ScriptedCore;
import dev.huck.raft.core.testing.StepStage;
import dev.huck.raft.core.testing.TestTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Tests the results that callers of a leadership transfer receive. */
class TransfersTest {
    private final StepStage stage = new StepStage();
    private final Peers peers = new Peers(1, new Incarnation(1, 1), "host:1", new TestTransport(), 1, new Metrics());
    private final List<Event> asked = new ArrayList<>();
    private final ScriptedCore core = new ScriptedCore();

    private Transfers of(Raft raft) {
        peers.configuration(raft.configuration());
        return new Transfers(stage, raft, peers, event -> {
            asked.add(event);
            core.step(raft, event);
        });
    }

    private static CompletableFuture<Void> begin(Transfers transfers, String transferee) {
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
    void theHeirIsNamedToTheCoreAndAwaited() {
        Transfers transfers = of(core.leader(Part.VOTER, Part.VOTER, Part.VOTER));
        CompletableFuture<Void> byId = begin(transfers, "n2");
        CompletableFuture<Void> byAddress = begin(transfers, "host:2");
        assertEquals(List.of(new Event.Transfer(2), new Event.Transfer(2)), asked);
        transfers.roleChanged(new Effect.RoleChanged(Role.FOLLOWER, 9, 0));
        assertFalse(byId.isDone(), "nobody leads yet");
        transfers.roleChanged(new Effect.RoleChanged(Role.FOLLOWER, 9, 2));
        assertTrue(byId.isDone() && !byId.isCompletedExceptionally());
        assertTrue(byAddress.isDone() && !byAddress.isCompletedExceptionally());
    }

    @Test
    void whenAnotherTakesOverThatIsSaid() {
        Transfers transfers = of(core.leader(Part.VOTER, Part.VOTER, Part.VOTER));
        CompletableFuture<Void> named = begin(transfers, "n2");
        CompletableFuture<Void> any = begin(transfers, "");
        transfers.roleChanged(new Effect.RoleChanged(Role.FOLLOWER, 9, 3));
        assertEquals("BUSY host:3 took over leadership instead of host:2", failure(named));
        assertTrue(any.isDone() && !any.isCompletedExceptionally());
    }

    @Test
    void whenNobodyTakesOverThatIsSaidAfterAnElectionTimeout() {
        Transfers transfers = of(core.leader(Part.VOTER, Part.VOTER, Part.VOTER));
        CompletableFuture<Void> named = begin(transfers, "n2");
        CompletableFuture<Void> any = begin(transfers, "");
        assertFalse(named.isDone() || any.isDone());
        stage.pass(1_199_000_000L);
        assertFalse(named.isDone() || any.isDone());
        stage.pass(1_000_000L);
        assertEquals("BUSY host:2 did not take over leadership within an election timeout", failure(named));
        assertEquals("BUSY nobody took over leadership within an election timeout", failure(any));
    }

    @Test
    void whoCanNotLeadIsRefused() {
        Transfers transfers = of(core.leader(Part.VOTER, Part.VOTER, Part.LEARNER));
        assertEquals("peer is unknown", failure(begin(transfers, "n9")));
        assertEquals("ERR n3 is not a voter, so it can't lead", failure(begin(transfers, "n3")));
        assertTrue(begin(transfers, "n1").isDone(), "it leads already");
        assertEquals(List.of(), asked);
    }

    @Test
    void whoDoesNotAnswerIsRefusedAtOnce() {
        Raft raft = core.leader(Part.VOTER, Part.VOTER, Part.VOTER);
        core.run(raft, 1_500); // Only store 2 responds to heartbeats.
        assertEquals("BUSY n3 does not respond; this node continues to lead", failure(begin(of(raft), "n3")));
        assertEquals(List.of(), asked);
    }

    @Test
    void whoCanNotTakeOverThoughItAnswersIsRefusedAtOnce() {
        Raft raft = core.leader(Part.VOTER, Part.VOTER, Part.VOTER);
        core.recovers(true);
        core.run(raft, 200);
        String why =
                " take over leadership now: the new leader must have responded within the last election timeout and"
                        + " must not be recovering; this node continues to lead";
        assertEquals("BUSY host:2 can't" + why, failure(begin(of(raft), "n2")));
        core.run(raft, 1_300);
        assertEquals("BUSY no other voter can" + why, failure(begin(of(raft), "")));
    }

    @Test
    void oneHandOverAtATime() {
        Raft raft = core.leader(Part.VOTER, Part.VOTER, Part.VOTER);
        Transfers transfers = of(raft);
        CompletableFuture<Void> first = begin(transfers, "n2");
        assertEquals(
                "BUSY leadership is already being transferred to host:2; try again", failure(begin(transfers, "n3")));
        assertFalse(first.isDone());
    }

    @Test
    void theOnlyVoterHasNobodyToHandOverTo() {
        Transfers transfers = of(core.leader(Part.VOTER));
        assertEquals("ERR there is no other voter to transfer leadership to", failure(begin(transfers, "")));
    }
}
