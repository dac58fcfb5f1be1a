package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the in-process client behaves like a network connection. */
final class LocalClientTest {
    private CommandProcessingFixture shell;
    private Client client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = new LocalClient(shell.context, shell.machines);
    }

    private CompletableFuture<Result> send(String line) {
        return client.send(CommandProcessingFixture.command(line)).toCompletableFuture();
    }

    @Test
    void writeIsAnsweredWhenItIsApplied() {
        CompletableFuture<Result> answer = send("inc");
        shell.manualThread.run();
        assertFalse(answer.isDone());
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(1, answer.join().asLong());
    }

    @Test
    void builtInCommandIsAnsweredAtOnce() {
        assertEquals("PONG", send("ping").join().asString());
    }

    @Test
    void eachFutureGetsReplyOfItsOwnCommand() {
        CompletableFuture<Result> first = send("inc");
        CompletableFuture<Result> second = send("ping");
        CompletableFuture<Result> third = send("refuse");
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(new Result.Int(1), first.join());
        assertEquals(new Result.Simple("PONG"), second.join());
        assertEquals(new Result.Error("ERR refused"), third.join());
    }

    @Test
    void perCallConsistencyOverridesNodeDefault() {
        CompletableFuture<Result> answer =
                client.send(Consistency.LOW, Command.of("get")).toCompletableFuture();
        shell.manualThread.run();
        assertEquals(0, answer.join().asLong());
        assertTrue(shell.loop.submitted.isEmpty());
    }

    @Test
    void replyCallbackMaySendFurtherCommands() {
        List<Result> seen = new ArrayList<>();
        send("ping").thenAccept(pong -> send("echo again").thenAccept(seen::add));
        send("inc").thenAccept(one -> send("inc").thenAccept(seen::add));
        shell.commitAll();
        shell.manualThread.run();
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(
                List.of("again", "2"), seen.stream().map(LocalClientTest::text).toList());
    }

    private static String text(Result result) {
        return result instanceof Result.Int integer ? Long.toString(integer.value()) : result.asString();
    }

    @Test
    void nestedReplyBecomesAValue() {
        Result info = send("command info add nosuch").join();
        List<Result> infos = ((Result.Array) info).elements();
        assertEquals(new Result.Nil(), infos.get(1));
        assertEquals("add", ((Result.Array) infos.get(0)).elements().get(0).asString());
    }

    @Test
    void closingClientFailsPendingCommandsAndRejectsNewCommands() {
        CompletableFuture<Result> answer = send("inc");
        client.close();
        assertTrue(((Result.Error) answer.join()).message().startsWith("UNKNOWN "));
        assertTrue(((Result.Error) send("inc").join()).message().startsWith("CLUSTERDOWN the client"));
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(1, shell.machines.appliedIndex());
    }

    @Test
    void stoppingNodeClosesItsInProcessClients() {
        CompletableFuture<Result> answer = send("inc");
        boolean[] ended = new boolean[1];
        shell.machines.close(() -> ended[0] = true);
        shell.manualThread.run();
        assertTrue(answer.isDone());
        assertTrue(ended[0]);
        assertTrue(send("inc").join().isError());
    }

    @Test
    void commandsWaitForLeaderAndAreSubmittedInOrder() {
        shell.loop.leaderPatience = 2_400_000_000L;
        CompletableFuture<Result> write = send("inc");
        CompletableFuture<Result> read = send("get");
        CompletableFuture<Result> stale =
                client.send(Consistency.LOW, Command.of("get")).toCompletableFuture();
        shell.manualThread.run();
        assertTrue(shell.loop.submitted.isEmpty());
        assertFalse(write.isDone());

        shell.loop.leaderPatience = 0;
        CompletableFuture<Result> later = send("inc");
        assertTrue(shell.loop.submitted.isEmpty(), "a later command has overtaken those that waited");
        shell.manualThread.advanceTime(100_000_000L);
        assertEquals(
                List.of("inc", "get", "inc"),
                shell.loop.submitted.stream()
                        .map(operation -> operation.command().name())
                        .toList());
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(1, write.join().asLong());
        assertEquals(1, read.join().asLong());
        assertEquals(1, stale.join().asLong());
        assertEquals(2, later.join().asLong());
    }

    @Test
    void commandIsSubmittedWithoutLeaderAfterTimeout() {
        shell.loop.leaderPatience = 2_400_000_000L;
        send("inc");
        shell.manualThread.advanceTime(2_300_000_000L);
        assertTrue(shell.loop.submitted.isEmpty());
        shell.manualThread.advanceTime(200_000_000L);
        assertEquals(1, shell.loop.submitted.size(), "the core refuses it, and says why");
    }

    @Test
    void commandWaitingForLeaderFailsAsNotExecutedWhenNodeStops() {
        shell.loop.leaderPatience = 2_400_000_000L;
        CompletableFuture<Result> write = send("inc");
        shell.manualThread.run();
        shell.machines.close(() -> {});
        shell.manualThread.run();
        assertEquals(new Result.Error("CLUSTERDOWN the node is stopping; nothing was done"), write.join());
    }

    @Test
    void machineErrorCountsAsAnsweredWhateverItsText() throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), BusyErrorMachine::new);
        client = new LocalClient(shell.context, shell.machines);
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        // The error is raised in routing, in a write and in a read, both at the head of the queue and behind it.
        for (String line : List.of("routed", "write", "read", "write", "table", "raft session do 1 1 1 write")) {
            answers.add(client.ask(CommandProcessingFixture.command(line)).toCompletableFuture());
        }
        shell.commitAll();
        shell.manualThread.run();
        for (CompletableFuture<Answer> answer : answers.subList(0, 5)) {
            assertEquals(new Answer(new Result.Error("BUSY account"), Answer.Outcome.ANSWERED), answer.join());
        }
        assertEquals(Answer.Outcome.REFUSED, answers.get(5).join().outcome(), "there is no such session");

        CompletableFuture<Answer> refused = client.ask(Command.of("write")).toCompletableFuture();
        List<QueuedClientCommand> submitted = shell.loop.submitted;
        shell.machines.fail(List.of(submitted.get(submitted.size() - 1)), "BUSY account");
        shell.manualThread.run();
        assertEquals(new Answer(new Result.Error("BUSY account"), Answer.Outcome.REFUSED), refused.join());
    }

    /** Otherwise a snapshot that the client requests next would be rejected, as if nothing had changed. */
    @Test
    void appliedIndexAdvancesBeforeWriteIsAnswered() {
        long before = shell.machines.appliedIndex();
        CompletableFuture<Long> atTheReply =
                client.ask(Command.of("inc")).toCompletableFuture().thenApply(answer -> shell.machines.appliedIndex());
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(atTheReply.getNow(before) > before);
    }

    /** A state machine whose errors look like the node's own BUSY errors. */
    private static final class BusyErrorMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            switch (command.name()) {
                case "write" -> applier.write(context -> fail(), Reply::text);
                case "read" -> applier.read(context -> fail(), Reply::text);
                case "table" -> applier.write((context, same, reply) -> reply.error("BUSY account"), command);
                default -> fail();
            }
        }

        private static String fail() {
            throw new CommandException("BUSY account");
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    @Test
    void clientWithTooManyPendingCommandsGetsBusy() {
        for (int i = 0; i < ConnectionBackpressure.MAX_OPERATIONS; i++) {
            send("inc");
        }
        CompletableFuture<Result> refused = send("inc");
        assertTrue(((Result.Error) refused.join()).message().startsWith("BUSY "));
        shell.commitAll();
        shell.manualThread.run();
        assertFalse(send("inc").isDone());
    }
}
