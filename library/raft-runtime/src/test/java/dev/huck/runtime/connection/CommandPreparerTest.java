package dev.huck.runtime.connection;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import dev.huck.runtime.testing.TestConnection;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a prepared command runs on the state machine with the identity and settings of the original client. */
class CommandPreparerTest {
    private CommandProcessingFixture shell;
    private ClientSession session;
    private final TestConnection connection = new TestConnection(true) {
        @Override
        public String name() {
            return "joe";
        }

        @Override
        public int protocol() {
            return 3;
        }
    };

    /** A state machine whose {@code run} command prepares the command given in its arguments. */
    private static final class PreparingMachine implements Machine, RedisHooks {
        private final CommandTable commands = CommandTable.builder()
                .prepared("run", atLeast(1), (caller, command) -> chosen(command), UnaryOperator.identity())
                .local("who", arity(0), (command, reply) -> reply.ok(), UnaryOperator.identity())
                .read("get", arity(0), (context, command, reply) -> reply.ok())
                .local("secret", arity(0), (command, reply) -> reply.ok(), UnaryOperator.identity())
                .build();

        private static Command chosen(Command command) {
            String[] words = new String[command.count()];
            Arrays.setAll(words, command::string);
            return CommandProcessingFixture.command(String.join(" ", words));
        }

        @Override
        public CommandTable commands() {
            return commands;
        }

        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("who")) {
                Caller caller = applier.caller();
                String refusal = caller.refusal(Command.of("secret"));
                String text = caller.name() + " " + caller.protocol() + " " + refusal;
                applier.reply(reply -> reply.text(text));
            } else if (command.name().equals("where")) {
                int database = RedisCaller.of(applier.caller()).database();
                applier.reply(reply -> reply.integer(database));
            } else {
                commands.dispatch(applier, command);
            }
        }

        @Override
        public int databases() {
            return 4;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    @BeforeEach
    void start() throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), PreparingMachine::new);
        shell.boot();
        shell.machines.start(0);
        shell.manualThread.run();
        session = new ClientSession(connection, shell.context, shell.machines);
    }

    private String answer(String command) {
        session.submit(CommandProcessingFixture.command(command));
        session.flush();
        shell.manualThread.run();
        return connection.received();
    }

    @Test
    void preparedCommandCannotReachBuiltInCommands() {
        assertEquals("$default", answer("acl whoami"));
        for (String own : new String[] {"acl whoami", "config get port", "ping"}) {
            String answer = answer("run " + own);
            assertTrue(answer.startsWith("-ERR unknown command"), answer);
        }
    }

    @Test
    void preparedCommandHasOriginalClientsIdentityAndPermissions() {
        assertEquals("$joe 3 null", answer("run who"));
        assertEquals("$joe 3 null", answer("run run who"));
        CommandProcessingFixture.TestClient owner = shell.connect();
        owner.send("ACL SETUSER app on nopass +run +who");
        shell.manualThread.run();
        shell.commitAll();
        assertEquals("+OK", owner.received());
        assertNull(session.login("app", new byte[0]));
        String refused = "$joe 3 NOPERM User app has no permissions to run the 'secret' command";
        assertEquals(refused, answer("run who"));
        assertEquals(refused, answer("run run who"));
    }

    @Test
    void preparedCommandUsesConnectionsDatabase() {
        assertTrue(session.select(3));
        assertEquals(":3", answer("run where"));
        assertEquals(":3", answer("run run where"));
    }

    @Test
    void preparedReadUsesConnectionsReadOptions() {
        assertEquals("+OK", answer("raft read low"));
        assertEquals("+OK", answer("run get"), "at the node's own level it would wait for the leader");
        assertEquals("+OK", answer("raft read low minindex 1"));
        assertEquals("", answer("run get"));
        shell.commit("raft publish news a");
        shell.manualThread.run();
        assertEquals("+OK", connection.received());
    }
}
