package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.request.ForwardedConnection;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.testing.TestConnection;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that only the node to which a client is connected knows the client's identity, even when commands are
 * forwarded.
 */
final class CallerIdentityTest {
    private final CommandProcessingFixture shell =
            new CommandProcessingFixture(new MemoryDisk(), LoginRequiredMachine::new);

    CallerIdentityTest() throws IOException {
        shell.boot();
    }

    /** A state machine that serves only clients that have sent its own login command. */
    @SuppressWarnings("ReferenceEquality")
    private static final class LoginRequiredMachine implements Machine {
        private long count;
        private final CommandTable commands = CommandTable.builder()
                .write("inc", Arity.arity(0), (context, command, reply) -> reply.integer(++count))
                .read("get", Arity.arity(0), (context, command, reply) -> reply.integer(count))
                .build();

        @Override
        public void command(Applier applier, Command command) {
            Caller caller = applier.caller();
            if (command.name().equals("login")) {
                RedisCaller.of(caller).attach(command.string(0));
                applier.reply(Reply::ok);
            } else if (caller != Caller.NONE && RedisCaller.of(caller).attachment() == null) {
                throw new CommandException("NOAUTH log in first");
            } else {
                commands.dispatch(applier, command);
            }
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeLong(count);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    /** The leader's connection to a follower's client. */
    private static final class FakeForwardedConnection implements ForwardedConnection {
        private final TestConnection replies = new TestConnection(false);

        @Override
        public void notifyBlocked(long command) {}

        @Override
        public String remote() {
            return "connection 1 of store 2";
        }

        @Override
        public ReplySink replies() {
            return replies.replies();
        }

        @Override
        public void flush() {
            replies.flush();
        }

        @Override
        public void setReading(boolean reading) {}

        @Override
        public void close() {}
    }

    @Test
    void leaderDoesNotCheckCallerOfForwardedCommandAgain() {
        FakeForwardedConnection connection = new FakeForwardedConnection();
        ForwardedClient client = shell.machines.connect(connection, 1);
        client.submitRouted(Command.of("inc"), null, 0);
        client.flush();
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(":1", connection.replies.received());

        client.submit(Command.of("get"), ReadOptions.at(Consistency.LOW));
        client.flush();
        shell.manualThread.run();
        assertEquals(":1", connection.replies.received());
    }

    @Test
    void readThatDependsOnCallerIsNotForwarded() {
        shell.loop.forwards = true;
        TestClient guest = shell.connect();
        guest.read(Consistency.MEDIUM, "get");
        assertEquals("-NOAUTH log in first", guest.received());
        guest.send("login me");
        assertEquals("+OK", guest.received());
        guest.read(Consistency.MEDIUM, "get");
        guest.send("inc");
        shell.manualThread.run();
        QueuedClientCommand read = shell.loop.take();
        assertFalse(read.isForwarded());
        assertTrue(shell.loop.submitted.isEmpty(), "the write would come back through the log before the read");
        shell.machines.readReady(List.of(read), 0, 0);
        assertEquals(":0", guest.received());
        assertTrue(shell.loop.take().isForwarded());
    }
}
