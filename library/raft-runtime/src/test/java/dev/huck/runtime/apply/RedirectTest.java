package dev.huck.runtime.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the error replies that redirect a client to the leader. */
class RedirectTest {
    @ParameterizedTest
    @CsvSource({
        "TRY, -TRY 127.0.0.1:7482",
        "MOVED, -MOVED 12182 127.0.0.1:7482",
        "SENTINEL, -READONLY You can't write against a read only replica.",
    })
    void redirectErrorHasFormatOfConfiguredMode(Redirect kind, String reply) throws IOException {
        CommandProcessingFixture shell =
                new CommandProcessingFixture(Options.builder().redirect(kind).build());
        CommandProcessingFixture.TestClient client = shell.connect().send("add foo");
        shell.machines.fail(List.of(shell.loop.take()), "TRY 127.0.0.1:7482");
        assertEquals(reply, client.received());
    }
}
