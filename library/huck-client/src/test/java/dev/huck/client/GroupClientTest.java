package dev.huck.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Clients of a group that is missing, or is dropped and created again. */
@Timeout(60)
@Tag("ci")
class GroupClientTest {
    @RegisterExtension
    static final TestCluster CLUSTER =
            TestCluster.of(2, GroupClientTest::machine).kind("customers", GroupClientTest::machine);

    public interface Customers {
        final class NotFound extends Exception {
            private static final long serialVersionUID = 1;

            NotFound(String name) {
                super(name);
            }
        }

        @Write
        long add() throws NotFound;

        @Read
        long find(String name) throws NotFound;

        @Write
        void crash();
    }

    public static final class CustomerCount implements Customers {
        private long count;

        @Override
        public long add() {
            CallContext.write().publish(bytes("added"), bytes(Long.toString(++count)));
            return count;
        }

        @Override
        public long find(String name) throws NotFound {
            throw new NotFound(name);
        }

        @Override
        public void crash() {
            throw new IllegalArgumentException("this failure is part of the test");
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Machine machine() {
        return Machines.of(Customers.class, new CustomerCount());
    }

    private static Groups groups(int node) {
        return CLUSTER.node(node).groups();
    }

    private static HuckClient connect(String group) {
        return HuckClient.builder().seed(CLUSTER.node(1).address()).group(group).build();
    }

    private static void create(String name) {
        groups(0)
                .create(name, "customers", List.of(CLUSTER.node(0).address()))
                .toCompletableFuture()
                .join();
    }

    private static void drop(String name) {
        groups(0).drop(name).toCompletableFuture().join();
        await().until(() -> groups(0).replica(name).isEmpty()
                && groups(1).list().stream().noneMatch(group -> group.name().equals(name)));
    }

    private static void assertMissing(Executable call) {
        String message = assertThrows(CommandException.class, call).getMessage();
        assertTrue(String.valueOf(message).startsWith("NOTFOUND there is no group"), message);
    }

    @Test
    void missingGroupIsNotTheServicesOwnNotFound() {
        try (HuckClient remote = connect("misspelt");
                Client embedded = groups(0).client("misspelt");
                ExactlyOnceClient once = remote.exactlyOnce()) {
            for (Client client : List.of(remote, embedded)) {
                assertMissing(client.as(Customers.class)::add);
                assertMissing(() -> client.as(Customers.class).find("anna"));
            }
            assertMissing(() -> remote.call("add"));
            assertMissing(() -> once.send("add").orThrow());
        }
        try (HuckClient remote = connect(Groups.DEFAULT)) {
            Customers customers = remote.as(Customers.class);
            assertEquals(
                    "anna",
                    assertThrows(Customers.NotFound.class, () -> customers.find("anna"))
                            .getMessage());
        }
    }

    @Test
    void undeclaredExceptionAdvisesToDeclareIt() {
        String message = assertThrows(CommandException.class, CLUSTER.as(Customers.class)::crash)
                .getMessage();
        assertTrue(
                String.valueOf(message).matches("ERR internal error at index .* If crash throws .* declare it .*"),
                message);
    }

    @Test
    void clientsProxiesAndListenersGoOnInAGroupThatIsCreatedAgain() throws Exception {
        create("again");
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        Runnable stopListening = groups(1).listen("again", "added", new Node.MessageListener() {
            @Override
            public void received(byte[] message) {
                messages.add(new String(message, StandardCharsets.UTF_8));
            }

            @Override
            public void missed() {
                messages.add("missed");
            }
        });
        try (HuckClient remote = connect("again");
                Client local = groups(0).client("again");
                Client relayed = groups(1).client("again");
                ExactlyOnceClient once = remote.exactlyOnce()) {
            List<Customers> proxies =
                    List.of(remote.as(Customers.class), local.as(Customers.class), relayed.as(Customers.class));
            for (int round = 0; round < 3; round++) {
                assertEquals("missed", messages.take());
                long count = 0;
                for (Customers proxy : proxies) {
                    assertEquals(++count, proxy.add());
                }
                assertEquals(new Result.Int(4), once.send("add"));
                assertEquals(new Result.Int(5), remote.call("add"));
                for (int each = 1; each <= 5; each++) {
                    assertEquals(Integer.toString(each), messages.take());
                }
                drop("again");
                // In the first round, no client learns of the drop before the new group exists.
                if (round > 0) {
                    proxies.forEach(proxy -> assertMissing(() -> proxy.find("anna")));
                }
                if (round < 2) {
                    create("again");
                }
            }
        } finally {
            stopListening.run();
        }
    }
}
