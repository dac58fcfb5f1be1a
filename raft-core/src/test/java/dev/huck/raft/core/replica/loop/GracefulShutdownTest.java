package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.QueueMachineTestBase.QueueMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class GracefulShutdownTest {
    private final ManualCluster cluster = new ManualCluster();

    @Test
    void shutdownWaitsUntilADeliveryIsAcknowledgedInTheLog() {
        RaftNode node = cluster.new TestNode(1).start(Options.builder(), QueueMachine::new).node;
        Client client = node.client();
        cluster.await(client.send("push", "registered"));
        cluster.await(client.send("pop", 0));
        long popped = node.raft().commitIndex();
        cluster.await(node.shutdown());
        assertEquals(popped + 1, node.raft().commitIndex());
    }

    private static Machine verifiedQueue() {
        return new ForwardingMachine(new QueueMachine()) {
            @Override
            public boolean isReplayVerified() {
                return true;
            }
        };
    }

    @Test
    void followerWhoseReplayIsVerifiedAppliesTheEntriesThatItHasStoredBeforeItStops() throws IOException {
        TestNode leader = cluster.new TestNode(1).start(Options.builder(), GracefulShutdownTest::verifiedQueue);
        TestNode follower = cluster.new TestNode(2)
                .start(Options.builder().join(ManualCluster.address(1)), GracefulShutdownTest::verifiedQueue);
        cluster.run(5_000);
        cluster.loses = envelope -> envelope.message() instanceof RaftMessage.AppendReply;
        CompletionStage<Result> pushed = leader.node.client().send("push", "stored");
        cluster.run(20);
        CompletionStage<Void> stopped = follower.node.shutdown();
        cluster.run(20);
        cluster.loses = envelope -> false;
        cluster.await(stopped);
        try (SnapshotStore snapshots = SnapshotStore.open(follower.disk(), 2)) {
            assertEquals(follower.node.raft().last(), snapshots.all().get(0).position());
        }
        assertEquals(1, cluster.await(pushed).asLong());
    }

    @Test
    void cleanStopWaitsLongerForItsSnapshotThanForAHungMachineButNotForever() {
        cluster.await(startWithSnapshotsThatTake(1, 25).shutdown());
        Throwable failure =
                cluster.awaitFailure(startWithSnapshotsThatTake(2, 55).shutdown());
        assertTrue(failure.getMessage().contains("has not answered for 40 s"), failure.getMessage());
    }

    private RaftNode startWithSnapshotsThatTake(int number, long seconds) {
        TestNode slow = cluster.new TestNode(number) {
            @Override
            public EventThread newThread(String name) {
                EventThread thread = super.newThread(name);
                return !name.equals("snapshots")
                        ? thread
                        : new EventThread() {
                            @Override
                            public void execute(Runnable task) {
                                thread.schedule(TimeUnit.SECONDS.toNanos(seconds), task);
                            }

                            @Override
                            public Timer schedule(long delayNanos, Runnable task) {
                                return thread.schedule(delayNanos, task);
                            }

                            @Override
                            public void close() {
                                thread.close();
                            }
                        };
            }
        };
        RaftNode node = slow.start(Options.builder(), GracefulShutdownTest::verifiedQueue).node;
        cluster.await(node.client().send("push", "saved"));
        return node;
    }

    @Test
    void timeoutThatFiresTooLateToBeCancelledReportsNoError() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture();
        List<Runnable> timers = new ArrayList<>();
        EventThread loop = new EventThread() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public Timer schedule(long delayNanos, Runnable task) {
                timers.add(task);
                return () -> {};
            }

            @Override
            public void close() {}
        };
        TestNode environment = cluster.new TestNode(1);
        LogWriter writer = LogWriterFixture.writer(
                ProcessResources.of(environment, Options.builder().build(), null), new MemoryLogStore());
        GracefulShutdown shutdown = new GracefulShutdown(
                environment,
                new BatchExecutor(loop, Runnable::run),
                null,
                null,
                null,
                shell.newServer(),
                writer::close);
        List<String> outcomes = new ArrayList<>();
        shutdown.close(error -> outcomes.add(error == null ? "closed" : error.getMessage()));
        shell.manualThread.run();
        shell.files.run();
        shell.manualThread.run();
        cluster.run(0);
        timers.get(0).run();
        assertEquals(List.of("closed"), outcomes);
    }
}
