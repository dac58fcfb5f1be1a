package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the time of a typed service's reads advances on a quiet cluster, with real nodes of both engines. */
@Tag("long")
class TimeInReadsTest {
    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final AtomicReference<Instant> clock = new AtomicReference<>(Instant.parse("2040-01-01T00:00:00Z"));

    interface Watch {
        @Read
        long seconds();
    }

    static final class ReplicatedWatch implements Watch {
        long unused;

        @Override
        public long seconds() {
            return CallContext.read().now().getEpochSecond();
        }
    }

    @AfterEach
    void close() {
        nodes.parallelStream().forEach(Node::close);
    }

    @ParameterizedTest
    @CsvSource({"raft, true", "raft, false", "ratis, true"})
    void readSeesTheLeadersClockAndTimeNeverGoesBack(String engine, boolean forwards) throws InterruptedException {
        start(engine, forwards);
        ReadOptions bounded = ReadOptions.at(Consistency.LOW).maxStale(Duration.ofSeconds(30));
        for (Node node : nodes) {
            for (ReadOptions level :
                    List.of(ReadOptions.at(Consistency.HIGH), ReadOptions.at(Consistency.MEDIUM), bounded)) {
                Instant now = clock.updateAndGet(before -> before.plus(Duration.ofHours(1)));
                assertFalse(read(node, level).isBefore(now), level + " on node " + nodes.indexOf(node));
            }
        }
        Instant seen = clock.getAndUpdate(before -> before.minus(Duration.ofDays(1)));
        nodes.get(0)
                .transferLeadership(nodes.get(1).address())
                .toCompletableFuture()
                .join();
        assertFalse(read(nodes.get(1), ReadOptions.at(Consistency.HIGH)).isBefore(seen));
    }

    private static Instant read(Node node, ReadOptions level) {
        try (Client client = node.client()) {
            return Instant.ofEpochSecond(client.send(level, Command.of("seconds"))
                    .toCompletableFuture()
                    .join()
                    .asLong());
        }
    }

    private void start(String engine, boolean forwards) throws InterruptedException {
        for (int number = 0; number < 2; number++) {
            Options.Builder each = RatisTestNodes.options(folder.resolve("node" + number))
                    .engine(engine)
                    .clock(clock::get)
                    .followerReads(true)
                    .redirect(forwards ? Redirect.FORWARD : Redirect.MOVED)
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(3));
            if (number > 0) {
                each.join(nodes.get(0).address());
            }
            nodes.add(Node.open(each.build(), () -> Machines.of(Watch.class, new ReplicatedWatch())));
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (!nodes.stream()
                    .allMatch(node -> RatisTestNodes.voters(node) == nodes.size()
                            && node.health().isReady())) {
                assertTrue(System.nanoTime() - end < 0, "the cluster has not formed");
                Thread.sleep(5);
            }
        }
    }
}
