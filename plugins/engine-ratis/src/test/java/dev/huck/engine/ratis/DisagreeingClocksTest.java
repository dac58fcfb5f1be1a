package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.NodeProblem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a time which no majority of the clocks confirms ends nothing early, with real nodes of both engines. */
@Tag("long")
class DisagreeingClocksTest {
    private static final Duration OUTAGE = Duration.ofDays(2);
    private static final long HOUR = 3_600;

    @TempDir
    Path folder;

    private final List<ShiftedClock> clocks = List.of(new ShiftedClock(), new ShiftedClock(), new ShiftedClock());
    private final List<Options> options = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private Supplier<Machine> machine = CloneMachine::new;

    interface Payments {
        @Write
        long pay(long amount);

        @Write
        void payIn(long amount, long seconds);

        @Write
        void payAt(long amount, long epochSecond);
    }

    static final class Account implements Payments {
        long paid;

        @Override
        public long pay(long amount) {
            paid += amount;
            return paid;
        }

        @Override
        public void payIn(long amount, long seconds) {
            CallContext.schedule(Payments.class, Duration.ofSeconds(seconds), later -> later.pay(amount));
        }

        @Override
        public void payAt(long amount, long epochSecond) {
            CallContext.schedule(Payments.class, Instant.ofEpochSecond(epochSecond), later -> later.pay(amount));
        }
    }

    @AfterEach
    void stopAll() {
        nodes.parallelStream().forEach(Node::close);
        nodes.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void ttlThatIsSetBesideAStoppedClockMovesWithTheCorrection(String engine) throws Exception {
        start(engine, 3);
        ask("set", "old", "v", "ex", HOUR);
        restartBesideAStoppedClock();

        ask("set", "session", "alice", "ex", HOUR);
        ask("hset", "hash", "field", "v");
        ask("hexpire", "hash", HOUR, "fields", 1, "field");
        long date = clocks.get(1).instant().getEpochSecond() + HOUR;
        ask("set", "dated", "v", "exat", date);
        assertEquals(1, ask("exists", "old").asLong(), "nothing expires on an unconfirmed time");
        for (Node node : nodes) {
            node.snapshot().toCompletableFuture().join();
        }
        restartBesideAStoppedClock();
        startThirdNode();

        Await.until("the time is corrected", () -> ask("exists", "old").asLong() == 0);
        assertAboutAnHour(ask("ttl", "session"));
        assertAboutAnHour(((Result.Array) ask("httl", "hash", "fields", 1, "field"))
                .elements()
                .get(0));
        assertEquals(date, ask("expiretime", "dated").asLong());
    }

    @Test
    void timerAndIdempotencyKeyMoveWithTheCorrection() throws Exception {
        machine = () -> Machines.of(Payments.class, new Account());
        start("raft", 3);
        restartBesideAStoppedClock();

        assertEquals(1, ask("huck.once", "order", "pay", 1).asLong());
        ask("payin", 10, HOUR);
        ask("payat", 100, clocks.get(1).instant().getEpochSecond() - HOUR);
        startThirdNode();

        Await.until("the date has come", () -> ask("pay", 0).asLong() > 1);
        assertEquals(1, ask("huck.once", "order", "pay", 1).asLong());
        assertEquals(101, ask("pay", 0).asLong());
    }

    @Test
    void timerForADateIgnoresTheLeadThatAWrongDateHasLeft() throws Exception {
        machine = () -> Machines.of(Payments.class, new Account());
        start("raft", 1);
        clocks.get(0).shift = OUTAGE;
        ask("pay", 0);
        clocks.get(0).shift = Duration.ZERO;

        ask("payat", 100, Instant.now().getEpochSecond() + HOUR);
        ask("payin", 1, 0);
        Await.until("the later timer has run", () -> ask("pay", 0).asLong() > 0);
        assertEquals(1, ask("pay", 0).asLong());

        clocks.get(0).shift = Duration.ofSeconds(HOUR);
        Await.until("the date has come", () -> ask("pay", 0).asLong() == 101);
    }

    @Test
    void wrongClockOfARatisLeaderIsOutvoted() throws Exception {
        start("ratis", 3);
        String leader = nodes.get(0).awaitLeader(RatisTestNodes.TIMEOUT).orElseThrow();
        ShiftedClock wrong =
                clocks.get(nodes.stream().map(Node::address).toList().indexOf(leader));
        // The first node goes by its own clock until it has read the clocks of those that joined.
        wrong.shift = Duration.ofSeconds(-10);
        awaitProblem("behind the cluster's time, and is ignored");
        ask("set", "old", "v", "ex", HOUR);
        wrong.shift = OUTAGE;

        ask("set", "during", "v", "ex", HOUR);
        awaitProblem("ahead of the cluster's time, and is ignored");
        ask("set", "dated", "v", "exat", Instant.now().getEpochSecond() + HOUR);

        for (String key : List.of("old", "during", "dated")) {
            assertAboutAnHour(ask("ttl", key));
        }
    }

    private void start(String engine, int count) throws Exception {
        for (int number = 0; number < count; number++) {
            Options.Builder each = RatisTestNodes.options(folder.resolve("node" + number))
                    .engine(engine)
                    .clock(clocks.get(number))
                    .electionTimeoutMin(Duration.ofSeconds(1))
                    .electionTimeoutMax(Duration.ofSeconds(2));
            options.add((number == 0 ? each : each.join(nodes.get(0).address())).build());
            nodes.add(Node.open(options.get(number), machine));
            Await.until(
                    "all nodes vote",
                    () -> nodes.stream().allMatch(node -> RatisTestNodes.voters(node) == nodes.size()));
            ask("barrier");
        }
    }

    /** After an outage, the first node has the time at which it stopped. It starts together with one right node. */
    private void restartBesideAStoppedClock() throws Exception {
        stopAll();
        clocks.get(1).shift = OUTAGE;
        clocks.get(2).shift = OUTAGE;
        nodes.add(Node.open(options.get(0), machine));
        nodes.add(Node.open(options.get(1), machine));
        awaitProblem("disagree, and no majority says which is right");
    }

    private void startThirdNode() {
        nodes.add(Node.open(options.get(2), machine));
    }

    private void awaitProblem(String text) throws Exception {
        Await.until(
                "the health says: " + text,
                () -> nodes.get(0).clusterHealth().toCompletableFuture().join().problems().stream()
                        .anyMatch(problem -> problem.kind() == NodeProblem.Kind.CLOCK
                                && problem.description().contains(text)));
    }

    private Result ask(String name, Object... arguments) {
        try (Client client = nodes.get(0).client()) {
            return client.send(name, arguments).toCompletableFuture().join().orThrow();
        }
    }

    private static void assertAboutAnHour(Result ttl) {
        assertTrue(ttl.asLong() > HOUR / 2 && ttl.asLong() < HOUR + 60, ttl::toString);
    }
}
