package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the methods by which a transport asks whether a command is known, and resets a connection. */
final class ClientSessionQueriesTest {
    private CommandProcessingFixture shell;
    private TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    /**
     * A command counts as the state machine's own even if it is undeclared, called with wrong arguments, or throws. A
     * transport relies on this for a state machine's own MULTI.
     */
    @ParameterizedTest
    @CsvSource({
        "PING, true", // a built-in command
        "get, true", // This command is declared in the state machine's command table.
        "inc, true", // The state machine handles this command without declaring it.
        "needroute, true",
        "refuse, true",
        "bug, true",
        "nothing, false",
        "MULTI, false",
    })
    void commandIsKnownUnlessRejectedAsUnknown(String command, boolean known) {
        assertEquals(known, client.session.knows(CommandProcessingFixture.command(command)));
        assertEquals("", client.received());
    }

    @Test
    void resetClearsConnectionsReadOptions() {
        assertEquals("+OK :0", client.send("RAFT READ LOW", "get").received());
        client.session.reset();
        assertEquals("", client.send("get").received(), "the read needs the leader again");
    }
}
