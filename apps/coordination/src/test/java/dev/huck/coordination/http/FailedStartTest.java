package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class FailedStartTest {
    private final Set<Thread> started = new HashSet<>();
    private int port;

    @Test
    void httpThreadEndsIfItsNodeFailsToLoadALargeSnapshot(@TempDir Path folder) throws Exception {
        Options.Builder options = Options.builder().directory(folder).address("127.0.0.1:0");
        try (Node node = Node.open(options.build(), UnreadableMachine::new)) {
            assertTrue(node.awaitLeader(Duration.ofSeconds(30)).isPresent());
            Await.until("the first entry is applied", () -> node.status().appliedIndex() > 0);
            node.snapshot().toCompletableFuture().join();
            options.address(node.address());
            port = Integer.parseInt(node.address().substring(node.address().indexOf(':') + 1));
        }
        Set<Thread> earlier = httpThreads();

        assertThrows(HuckException.StartFailed.class, () -> Node.open(options.build(), UnreadableMachine::new));

        started.removeAll(earlier);
        assertEquals(1, started.size());
        Await.until("the thread has ended", () -> started.stream().noneMatch(Thread::isAlive));
    }

    private static Set<Thread> httpThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("huck-streams"))
                .collect(Collectors.toSet());
    }

    /** Writes a large snapshot, and rejects it after the starting node has answered an HTTP request. */
    private final class UnreadableMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            throw CommandException.unknown(command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[10 << 20]);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            try (RespTestClient http = new RespTestClient(port)) {
                http.sendRaw("GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                        .readUntilClosed();
            }
            started.addAll(httpThreads());
            throw new IOException("unknown format");
        }
    }
}
