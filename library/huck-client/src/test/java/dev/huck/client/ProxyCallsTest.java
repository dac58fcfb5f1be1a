package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Calls;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class ProxyCallsTest {
    @RegisterExtension
    static final TestCluster CLUSTER =
            TestCluster.of(1, ProxyCallsTest::machine).options(options -> options.maxCommandBytes(1 << 20));

    public interface Payments {
        @Write
        long pay(String from, String to);

        @Read
        long count();
    }

    public interface Swapped {
        @Write
        CompletionStage<Long> pay(String to, String from);

        @Read
        long count();
    }

    public interface Pipelined {
        @Write
        CompletableFuture<Long> pay(String from, String to);

        @Read
        long count();
    }

    static final class Counter implements Payments {
        private long count;

        @Override
        public long pay(String from, String to) {
            return ++count;
        }

        @Override
        public long count() {
            return count;
        }
    }

    private static Machine machine() {
        return Machines.of(Payments.class, new Counter());
    }

    private static HuckClient narrowUser() {
        CLUSTER.send("ACL", "SETUSER", "teller", "on", ">secret", "+pay", "+count", "+raft|session")
                .orThrow();
        return HuckClient.connect(
                "redis://teller:secret@" + CLUSTER.node(CLUSTER.leader()).address());
    }

    private static void assertMentions(String expected, Throwable failure) {
        assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure::toString);
    }

    @Test
    void contradictingProxyExecutesNothingEvenForAUserWithFewRights() {
        try (HuckClient remote = narrowUser()) {
            Payments right = remote.as(Payments.class);
            long before = right.pay("a", "b");
            for (Swapped wrong : List.of(CLUSTER.as(Swapped.class), remote.as(Swapped.class))) {
                assertMentions(
                        "pay are (to, from) in the proxy",
                        assertThrows(
                                CompletionException.class, wrong.pay("b", "a").toCompletableFuture()::join));
                assertThrows(IllegalStateException.class, wrong::count);
            }
            assertEquals(before, right.count());
        }
    }

    @Test
    void strangerGetsNoDescriptionAndIsCheckedAfterTheLogin() {
        try (TestCluster cluster = TestCluster.of(1, ProxyCallsTest::machine).start()) {
            cluster.send("ACL", "SETUSER", "default", ">secret").orThrow();
            try (Client client = ((Gateway) cluster.node(cluster.leader())).client("127.0.0.1:1")) {
                Swapped wrong = client.as(Swapped.class);
                assertMentions("NOAUTH", assertThrows(CommandException.class, wrong::count));
                client.send("AUTH", "secret").toCompletableFuture().join().orThrow();
                assertThrows(IllegalStateException.class, wrong::count);
            }
        }
    }

    @Test
    void deniedReadOptionsFailEachReadAndNoWrite() {
        try (HuckClient remote = narrowUser()) {
            Payments payments = remote.as(Payments.class);
            long before = payments.pay("a", "b");
            for (int i = 0; i < 2; i++) {
                assertMentions(
                        "NOPERM", assertThrows(CommandException.class, Calls.with(payments, Consistency.HIGH)::count));
            }
            assertEquals(before + 1, payments.pay("a", "b"));
        }
    }

    @Test
    void viewsShareTheOrderOfTheirProxy() {
        try (HuckClient remote =
                HuckClient.connect(CLUSTER.node(CLUSTER.leader()).address())) {
            for (Pipelined proxy : List.of(CLUSTER.as(Pipelined.class), remote.as(Pipelined.class))) {
                long before = proxy.count();
                List<CompletableFuture<Long>> results = new ArrayList<>();
                for (int i = 0; i < 1000; i++) {
                    results.add((i % 2 == 0 ? proxy : Calls.with(proxy, Consistency.LOW)).pay("a", "b"));
                }
                assertEquals(before + 1000, Calls.with(proxy, Consistency.LOW).count());
                for (int i = 0; i < 1000; i++) {
                    assertEquals(before + i + 1, results.get(i).join());
                }
            }
        }
    }

    @Test
    @Tag("ci")
    void newProxyReadsAtLowWithoutALeader() {
        try (TestCluster cluster = TestCluster.of(2, ProxyCallsTest::machine).start()) {
            Node follower = cluster.node(1 - cluster.leader());
            try (Client local = follower.client();
                    HuckClient remote = HuckClient.connect(follower.address())) {
                local.as(Payments.class).pay("a", "b");
                ReadOptions low = ReadOptions.at(Consistency.LOW).minIndex(local.lastIndex());
                assertEquals(1, Calls.with(local.as(Payments.class), low).count());
                cluster.killLeader();
                for (Client client : List.of(local, remote)) {
                    assertEquals(1, Calls.with(client.as(Payments.class), low).count());
                }
                for (ReadOptions unmet :
                        List.of(ReadOptions.DEFAULT, low.maxStale(Duration.ZERO), low.minIndex(1_000_000))) {
                    try (Client client = follower.client()) {
                        assertThrows(
                                HuckException.Busy.class,
                                Calls.with(client.as(Payments.class, Duration.ofMillis(500)), unmet)::count);
                    }
                }
            }
        }
    }

    @Test
    void keyIsRememberedAcrossClients() {
        try (HuckClient remote = narrowUser()) {
            long first = Calls.withKey(CLUSTER.as(Payments.class), "k").pay("a", "b");
            Payments view = Calls.with(Calls.withKey(remote.as(Payments.class), "k"), Consistency.HIGH);
            assertEquals(first, view.pay("a", "b"));
            assertMentions("KEYREUSED", assertThrows(CommandException.class, () -> view.pay("b", "a")));
            assertEquals(first, Calls.with(view, ReadOptions.DEFAULT).count());
        }
    }

    @Test
    void nodeWithoutDescriptionAndKeysServesPlainCalls() {
        try (TestCluster cluster = TestCluster.of(
                        1,
                        () -> Machines.json(
                                new Counter(),
                                commands -> commands.write(
                                        "pay from to",
                                        (counter, context, command, reply) -> reply.integer(counter.pay("", "")))))
                .start()) {
            Payments payments = cluster.as(Payments.class);
            assertMentions(
                    "upgrade all nodes",
                    assertThrows(
                            CommandException.class,
                            () -> Calls.withKey(payments, "k").pay("a", "b")));
            assertEquals(1, payments.pay("a", "b"));
        }
    }

    @Test
    void embeddedCallObeysTheMaximumLengthOfACommand() {
        Pipelined proxy = CLUSTER.as(Pipelined.class);
        CompletableFuture<Long> first = proxy.pay("a".repeat(1_000_000), "b");
        CompletableFuture<Long> tooLong = proxy.pay("a".repeat(1 << 20), "b");
        CompletableFuture<Long> next = proxy.pay("a", "b");
        assertMentions("--max-command", assertThrows(CompletionException.class, tooLong::join));
        assertEquals(first.join() + 1, next.join());
    }

    @Test
    void viewNeedsAProxyAndAUsableKey() {
        assertMentions(
                "Client.as", assertThrows(IllegalArgumentException.class, () -> Calls.withKey(new Counter(), "k")));
        for (String key : List.of("", "\ud800")) {
            assertThrows(IllegalArgumentException.class, () -> Calls.withKey(CLUSTER.as(Payments.class), key));
        }
    }
}
