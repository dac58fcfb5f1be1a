package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.testing.TestConnection;
import java.io.DataInput;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests commands that hand their connection over to another protocol. */
class ConnectionTakeOverTest {
    private final TakeOverConnection connection = new TakeOverConnection();
    private ClientSession session;
    private CommandProcessingFixture shell;

    /** A state machine that takes over the connection for every command except {@code inc}. */
    private static final class TakeOverMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("inc")) {
                applier.write((context, same, reply) -> reply.integer(1), command);
            } else {
                RedisApplier.of(applier).takeOver(by -> bytes -> {});
            }
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    private static final class TakeOverConnection extends TestConnection {
        private boolean canBeTaken = true;
        private boolean isTaken;
        private Supplier<Client> client;

        TakeOverConnection() {
            super(false);
        }

        @Override
        public boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> opensClient) {
            client = opensClient;
            isTaken = canBeTaken;
            return canBeTaken;
        }
    }

    @BeforeEach
    void start() throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), TakeOverMachine::new);
        shell.boot();
        session = new ClientSession(connection, shell.context, shell.machines);
    }

    private void send(String... commands) {
        for (String command : commands) {
            session.submit(CommandProcessingFixture.command(command));
        }
    }

    /**
     * This holds even if the earlier commands have paused reading, which would normally resume once they are answered.
     */
    @Test
    void takeOverStopsReadingAndWaitsForEarlierReplies() {
        for (int i = 0; i < ConnectionBackpressure.MAX_OPERATIONS; i++) {
            send("inc");
        }
        send("take");
        assertFalse(connection.reading, "the following bytes belong to the other protocol");
        session.flush();
        shell.manualThread.run();
        assertFalse(connection.isTaken);
        shell.commitAll();
        shell.manualThread.run();
        assertEquals(":1 ".repeat(ConnectionBackpressure.MAX_OPERATIONS).strip(), connection.received());
        assertTrue(connection.isTaken);
        assertFalse(connection.reading);
    }

    @Test
    void readingResumesIfTakeOverFails() {
        connection.canBeTaken = false;
        send("take");
        session.flush();
        shell.manualThread.run();
        assertEquals("-ERR 'take' needs a connection to the node's port", connection.received());
        assertTrue(connection.reading);
    }

    @Test
    void newProtocolHandlerActsAsConnectionsUser() {
        CommandProcessingFixture.TestClient owner =
                shell.connect().send("ACL SETUSER app on nopass +@all ~* -acl|list");
        shell.manualThread.run();
        shell.commitAll();
        assertEquals("+OK", owner.received());
        assertNull(session.login("app", new byte[0]));
        send("take");
        session.flush();
        shell.manualThread.run();

        Client client = connection.client.get();
        CompletableFuture<Result> name = client.send("acl", "whoami").toCompletableFuture();
        CompletableFuture<Result> list = client.send("acl", "list").toCompletableFuture();
        shell.manualThread.run();
        assertEquals("app", name.getNow(null).asString());
        assertTrue(list.getNow(null).toString().contains("NOPERM"), list::toString);
    }
}
