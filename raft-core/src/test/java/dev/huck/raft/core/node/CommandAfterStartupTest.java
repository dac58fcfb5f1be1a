package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.memorylog.MemoryLogStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands that an application sends to its own node right after opening the node. */
@Timeout(60)
class CommandAfterStartupTest {
    private static Options.Builder quick() {
        return Options.builder()
                .heartbeat(Duration.ofMillis(50))
                .electionTimeoutMin(Duration.ofMillis(200))
                .electionTimeoutMax(Duration.ofMillis(400))
                .leaderPatience(Duration.ofSeconds(30))
                .requestTimeout(Duration.ofSeconds(30));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstCommandAfterRestartIsExecuted(boolean forward) throws Exception {
        LogStore log = new DelegatingLogStore(new MemoryLogStore()) {
            @Override
            public void close() {} // The log stays open, so that the next start can reuse it.
        };
        NodeTestEnvironment world = new NodeTestEnvironment(store -> log);
        for (int start = 1; start <= 4; start++) {
            try (RaftNode node = world.open(quick().forward(forward))) {
                Result first = node.client().send("inc").toCompletableFuture().get(30, TimeUnit.SECONDS);
                assertEquals(new Result.Int(start), first, "start " + start);
            }
        }
    }

    @Test
    void awaitLeaderReturnsLeaderOrTimesOut() throws Exception {
        RaftNode alone = new NodeTestEnvironment(store -> store).open(quick());
        assertEquals(Optional.of(alone.address()), alone.awaitLeader(Duration.ofSeconds(30)));
        alone.close();
        assertThrows(HuckException.Stopped.class, () -> alone.awaitLeader(Duration.ofSeconds(30)));
        try (RaftNode joining = new NodeTestEnvironment(store -> store).open(quick().join("127.0.0.1:2"))) {
            assertEquals(Optional.empty(), joining.awaitLeader(Duration.ofMillis(50)));
        }
    }
}
