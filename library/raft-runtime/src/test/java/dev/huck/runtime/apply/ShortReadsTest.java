package dev.huck.runtime.apply;

import static dev.huck.raft.api.Consistency.HIGH;
import static dev.huck.raft.api.Consistency.LOW;
import static dev.huck.raft.api.Consistency.MEDIUM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.DeferringThread;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.ShortReads;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.FaultyCounterMachine;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which reads an I/O thread answers in the place of a state machine thread that sleeps until the test wakes it.
 */
final class ShortReadsTest {
    private final ManualEventThread machineThread = new ManualEventThread();
    private CommandProcessingFixture shell;
    private TestClient client;

    private static final class Counter extends ForwardingMachine implements ShortReads {
        Counter() {
            super(new FaultyCounterMachine(() -> true));
        }

        @Override
        public boolean isShort(Command read) {
            return read.name().equals("get");
        }

        @Override
        public boolean reportsKeys() {
            return true;
        }
    }

    private final class SleepingThread implements EventThread {
        @Override
        public void execute(Runnable task) {
            machineThread.execute(task);
        }

        @Override
        public void runOrExecute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return machineThread.schedule(delayNanos, task);
        }

        @Override
        public void close() {}
    }

    private static final class IoThread extends Thread implements DeferringThread {
        private final Queue<Runnable> tasks;

        IoThread(Runnable work, Queue<Runnable> tasks) {
            super(work);
            this.tasks = tasks;
        }

        @Override
        public boolean defer(Runnable task) {
            return tasks.add(task);
        }
    }

    @BeforeEach
    void start() throws IOException {
        start(Counter::new);
    }

    private void start(Supplier<Machine> machine) throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), machine, new SleepingThread(), null);
        client = shell.connect();
        shell.commit("add 5");
        machineThread.run();
    }

    private static void onIoThread(Runnable first) throws Exception {
        Queue<Runnable> tasks = new ArrayDeque<>(List.of(first));
        FutureTask<Void> work = new FutureTask<>(() -> {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            return null;
        });
        new IoThread(work, tasks).start();
        work.get();
    }

    private void send(Consistency level, String... commands) throws Exception {
        onIoThread(() -> {
            for (String command : commands) {
                client.session.submit(CommandProcessingFixture.command(command), ReadOptions.at(level));
            }
            client.session.flush();
        });
    }

    private void confirmReads(long index, long leaseTerm) throws Exception {
        List<QueuedClientCommand> reads =
                shell.loop.submitted.stream().filter(each -> !each.isWrite()).toList();
        shell.loop.submitted.removeAll(reads);
        onIoThread(() -> shell.machines.readReady(reads, index, leaseTerm));
    }

    private void assertReplies(String beforeWaking, String afterWaking) {
        assertEquals(beforeWaking, client.connection.received());
        machineThread.run();
        assertEquals(afterWaking, client.connection.received());
    }

    @Test
    void shortReadsDoNotWakeTheStateMachineThread() throws Exception {
        int wakeUps = machineThread.wakeUps;
        send(LOW, "get", "get");
        assertEquals(":5 :5", client.connection.received());
        send(HIGH, "get");
        assertEquals("", client.connection.received());
        confirmReads(1, 0);
        assertEquals(":5", client.connection.received());
        assertEquals(wakeUps, machineThread.wakeUps);
    }

    @Test
    void readThatWaitsForAnEntryEndsTheDelayOfEntries() throws Exception {
        shell.allowApplyDelay();
        shell.commit("add 1");
        machineThread.run();
        send(HIGH, "get");
        confirmReads(3, 0);
        shell.commit("add 1");
        assertReplies("", ":7");
    }

    @Test
    void readsOfAMachineWithoutTheInterfaceStayOnItsThread() throws Exception {
        start(() -> new FaultyCounterMachine(() -> true));
        send(LOW, "get");
        assertReplies("", ":5");
    }

    @Test
    void longReadAndAllAfterItAreLeftToTheStateMachineThread() throws Exception {
        send(LOW, "get", "needread 7", "get");
        assertReplies(":5", ":7 :5");
    }

    @Test
    void manyReadsAtOnceAreLeftToTheStateMachineThread() throws Exception {
        send(LOW, Collections.nCopies(200, "get").toArray(String[]::new));
        assertReplies("", String.join(" ", Collections.nCopies(200, ":5")));
    }

    @Test
    void readWaitsForTheEntriesUpToItsReadIndex() throws Exception {
        send(HIGH, "get");
        confirmReads(2, 0);
        assertReplies("", "");
        shell.commit("add 1");
        assertReplies("", ":6");
    }

    @Test
    void readDoesNotOvertakeCommittedEntriesThatWaitToBeApplied() throws Exception {
        shell.commit("add 1");
        send(LOW, "get");
        assertReplies("", ":6");
    }

    @Test
    void readSeesTheEarlierWritesOfItsConnectionAndNoLaterOnes() throws Exception {
        send(HIGH, "get", "add 1", "get");
        confirmReads(1, 0);
        assertReplies(":5", "");
        shell.commitAll();
        assertReplies("", ":6 :6");
    }

    @Test
    void readIsConfirmedAgainIfTheLeaseHasEndedMeanwhile() throws Exception {
        send(MEDIUM, "get");
        shell.loop.leaseValid = false;
        confirmReads(1, 3);
        assertReplies("", "");
        confirmReads(1, 0);
        assertReplies(":5", "");
    }

    @Test
    void stateThatIsNotTrustedIsNotRead() throws Exception {
        send(HIGH, "get");
        shell.commit("error");
        machineThread.run();
        confirmReads(1, 0);
        assertEquals("", client.connection.received());
        machineThread.run();
        assertTrue(client.connection.received().startsWith("-MACHINE "));
    }

    @Test
    void readsOfACachingClientStayOnTheThreadThatLimitsTheTrackedKeys() throws Exception {
        client.session.track(
                new RedisSession.TrackingOptions(List.of(), false, (sink, keys) -> sink.simple("invalid")));
        client.session.flush();
        assertReplies("", "+OK");
        send(LOW, "get");
        assertReplies("", ":5");
    }

    @Test
    void callbacksOfAnInProcessClientStayOnTheStateMachineThread() throws Exception {
        LocalClient local = new LocalClient(shell.context, shell.machines);
        CompletableFuture<Result> reply =
                local.send(ReadOptions.at(HIGH), Command.of("get")).toCompletableFuture();
        machineThread.run();
        confirmReads(1, 0);
        assertFalse(reply.isDone());
        machineThread.run();
        assertEquals(5, reply.join().asLong());
    }

    @Test
    void repliesThatAnOrdinaryBatchHasLeftAreNotSentByAnIoThread() throws Exception {
        LocalClient local = new LocalClient(shell.context, shell.machines);
        CompletableFuture<Result> reply = local.send(Command.of("inc")).toCompletableFuture();
        machineThread.run();
        for (int megabytes = 0; megabytes < 9; megabytes++) {
            shell.connect().read(HIGH, "large");
        }
        onIoThread(() -> {
            client.read(LOW, "get");
            List<QueuedClientCommand> large = List.copyOf(shell.loop.submitted.subList(1, 10));
            shell.machines.execute(() -> {}); // The following reads join this ordinary batch.
            shell.machines.readReady(large, 1, 0);
            shell.commitAll();
            machineThread.runNext();
        });
        assertFalse(reply.isDone());
        assertReplies("", ":6");
        assertEquals(6, reply.join().asLong());
    }
}
