package dev.huck.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Health.Check;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessCheckTest {
    /** Load balancers then send new clients elsewhere, while the node still serves its connected clients. */
    @Test
    void nodeThatIsStoppingIsNotReady() throws IOException {
        CommandProcessingFixture shell = new CommandProcessingFixture(new MemoryDisk());
        shell.boot();
        assertEquals(List.of("runs"), node(shell));
        shell.loop.stopping = true;
        assertEquals(List.of("is stopping"), node(shell));
    }

    private static List<String> node(CommandProcessingFixture shell) {
        return ReadinessCheck.of(shell.loop, shell.machines).checks().stream()
                .filter(check -> check.name().equals("node"))
                .map(Check::detail)
                .toList();
    }
}
