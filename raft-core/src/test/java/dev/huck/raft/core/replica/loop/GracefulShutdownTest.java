package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.platform.memory.MemoryLogStore;
import dev.huck.raft.core.testing.CommandProcessingFixture;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.raft.core.testing.QueueMachineTestBase.QueueMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
                null,
                shell.machines,
                writer,
                () -> {});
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
