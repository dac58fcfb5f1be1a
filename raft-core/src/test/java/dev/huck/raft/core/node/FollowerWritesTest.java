package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests who answers the writes that a follower forwards. */
final class FollowerWritesTest {
    private final ManualCluster cluster = new ManualCluster();
    private final List<TestNode> voters = cluster.startVoters(3, Options::builder);
    private final TestNode leader = voters.get(0);

    private CompletableFuture<Result> increment(TestNode node) {
        return node.node.client().send("inc").toCompletableFuture();
    }

    private int leaderReplies() {
        return leader.sent(ForwardingMessage.ReplyBatch.class).size();
    }

    private TestNode settled(TestNode follower) {
        cluster.run(1_000);
        cluster.await(increment(follower));
        return follower;
    }

    private TestNode learner() {
        TestNode learner = cluster.start(
                4, Options.builder().join(ManualCluster.address(1)).learner(true));
        return settled(learner);
    }

    private static boolean isAppendFor(TestNode node, PeerEnvelope envelope) {
        return envelope.message() instanceof RaftMessage.Append append && append.to() == node.storeId();
    }

    @Test
    void followerAnswersFromItsOwnStateWithoutAReplyOrATimer() {
        TestNode follower = settled(voters.get(1));
        int before = leaderReplies();
        CompletableFuture<Result> reply = increment(follower);
        cluster.run(0);
        assertTrue(reply.isDone());
        assertEquals(2, reply.join().asLong());
        assertEquals(before, leaderReplies());
    }

    @Test
    void largeWriteMustFitIntoTheLeadersMemoryBudget() {
        ManualCluster small = new ManualCluster();
        small.startVoters(1, () -> Options.builder().memoryBudgetBytes(1 << 20));
        TestNode follower =
                small.start(2, Options.builder().join(ManualCluster.address(1)).learner(true));
        small.run(1_000);
        assertEquals(1, small.await(increment(follower)).asLong());
        Result reply = small.await(follower.node.client().send("inc", "x".repeat(2 << 20)));
        assertTrue(reply.isError() && reply.toString().contains("--memory-budget"), reply::toString);
        assertEquals(2, small.await(increment(follower)).asLong());
    }

    @Test
    void leaderAnswersForAFollowerThatGetsHeartbeatsButNoEntries() {
        TestNode follower = settled(voters.get(1));
        cluster.loses = envelope -> isAppendFor(follower, envelope)
                && !((RaftMessage.Append) envelope.message()).entries().isEmpty();
        cluster.await(increment(leader));
        cluster.run(1_000);
        CompletableFuture<Result> reply = increment(follower);
        cluster.run(0);
        assertTrue(reply.isDone());
        assertEquals(3, reply.join().asLong());
    }

    @Test
    void leaderAnswersForAFollowerThatHasNotLearnedOfItsRemoval() {
        TestNode learner = learner();
        cluster.loses = envelope -> isAppendFor(learner, envelope);
        cluster.await(leader.node.removeMember(learner.node.address()));
        CompletableFuture<Result> reply = increment(learner);
        cluster.run(0);
        assertTrue(reply.isDone());
        assertEquals(2, reply.join().asLong());
    }

    @Test
    void removedFollowerStillLearnsThatItsEarlierWriteIsCommitted() {
        TestNode learner = learner();
        // The write and the removal are committed together, before the leader knows that the learner has either entry.
        cluster.loses = envelope -> envelope.message() instanceof RaftMessage.AppendReply;
        CompletableFuture<Result> reply = increment(learner);
        cluster.run(0);
        CompletionStage<Void> removal = leader.node.removeMember(learner.node.address());
        cluster.run(0);
        cluster.loses = envelope ->
                envelope.message() instanceof RaftMessage.AppendReply stored && stored.from() == learner.storeId();
        cluster.await(removal);
        assertFalse(reply.isDone());
        cluster.loses = envelope -> false;
        assertEquals(2, cluster.await(reply).asLong());
    }

    @Test
    void removedFollowerSoonRefusesAReadOfEntriesThatItWillNotGet() {
        TestNode learner = learner();
        cluster.await(leader.node.removeMember(learner.node.address()));
        cluster.run(100);
        cluster.await(increment(leader));
        CompletableFuture<Result> reply = learner.node.client().send("get").toCompletableFuture();
        cluster.run(1_000);
        assertTrue(reply.isDone());
        assertTrue(reply.join().toString().contains("CLUSTERDOWN this node is not a member"), reply.join()::toString);
    }
}
