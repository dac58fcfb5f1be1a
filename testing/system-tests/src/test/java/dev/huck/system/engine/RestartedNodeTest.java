package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the clients of a node that is still replaying a log. */
@Tag("ci")
class RestartedNodeTest {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);

    private final AtomicBoolean stallsReplay = new AtomicBoolean();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(3, Counter::new)
            .options(options -> options.leaderPatience(LEADER_TIMEOUT).electionTimeoutMax(Duration.ofSeconds(4)));

    private final class Counter implements Machine {
        private long count;

        @Override
        public void command(Applier applier, Command command) {
            applier.writeOrWait(
                    (context, any, reply) -> {
                        if (count == 0 && stallsReplay.get()) {
                            stalled.complete(true);
                            released.join();
                        }
                        reply.integer(++count);
                    },
                    command);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    /** Restarts the last node, whose replica of a group then stalls at the first entry of its log. */
    private void restartAndStall(String group) throws Exception {
        try (Client client = cluster.node(2).groups().client(group)) {
            done(client.send("count")).orThrow();
        }
        for (int node = 0; node < 3; node++) {
            try (Client client = cluster.node(node).groups().client(group)) {
                done(client.send("BARRIER")).orThrow();
            }
        }
        stallsReplay.set(true);
        cluster.restart(2);
        done(stalled);
    }

    @AfterEach
    void release() {
        released.complete(true);
    }

    @Test
    void writesGoToAnotherReplicaUntilTheOwnOneHasReplayedItsLog() throws Exception {
        cluster.createGroup("g", Groups.DEFAULT);
        restartAndStall("g");
        Await.until("a link to another replica", () -> {
            try (Client client = cluster.node(2).groups().client("g")) {
                return client.send("count")
                                .toCompletableFuture()
                                .completeOnTimeout(new Result.Nil(), 1, TimeUnit.SECONDS)
                                .join()
                        instanceof Result.Int;
            }
        });
        try (Client client = cluster.node(2).groups().client("g")) {
            for (int write = 0; write < 100; write++) {
                assertInstanceOf(Result.Int.class, done(client.send("count")));
            }
        }
    }

    @Test
    void timeSpentReplayingTheDefaultGroupDoesNotCountAsSearchForAReplica() throws Exception {
        cluster.createGroup("g", Groups.DEFAULT, 0, 1);
        restartAndStall(Groups.DEFAULT);
        try (Client client = cluster.node(2).groups().client("g")) {
            CompletableFuture<Result> reply = client.send("count").toCompletableFuture();
            assertThrows(
                    TimeoutException.class, () -> reply.get(LEADER_TIMEOUT.toMillis() + 100, TimeUnit.MILLISECONDS));
            stallsReplay.set(false);
            release();
            assertEquals(new Result.Int(1), done(reply));
        }
    }
}
