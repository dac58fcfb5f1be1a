package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.huck.raft.api.Consistency;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the log position, time and random numbers that a state machine sees. */
final class AppliedWriteContextTest {
    private CommandProcessingFixture shell;
    private TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    @Test
    void eachCommandOfEntryHasOwnOrdinalAndTime() {
        client.send("where", "where");
        shell.commitAll();
        assertEquals("$1.0 t3 @1000 $1.1 t3 @1001", client.received());
    }

    @Test
    void readSeesTimeOfLastAppliedCommand() {
        shell.commit("inc", "inc", "inc");
        assertEquals("$1 @1002", client.read(Consistency.LOW, "when").received());
    }

    @Test
    void readInMiddleOfEntrySeesTimeOfPrecedingCommand() {
        assertEquals("+OK", client.send("raft read low").received());
        client.send("inc", "when", "inc");
        shell.commitAll();
        assertEquals(":1 $1 @1000 :2", client.received());
    }

    @Test
    void randomNumbersDependOnlyOnEntryAndOrdinal() throws IOException {
        client.send("random", "random");
        shell.commitAll();
        String here = client.received();
        CommandProcessingFixture elsewhere = new CommandProcessingFixture();
        TestClient there = elsewhere.connect().send("random", "random");
        elsewhere.commitAll();
        assertEquals(here, there.received());
        assertNotEquals(here.split(" ")[0], here.split(" ")[1]);
    }

    @Test
    void nextEntryGetsDifferentRandomNumbers() {
        client.send("random");
        shell.commitAll();
        client.send("random");
        shell.commitAll();
        String[] drawn = client.received().split(" ");
        assertNotEquals(drawn[0], drawn[1]);
    }
}
