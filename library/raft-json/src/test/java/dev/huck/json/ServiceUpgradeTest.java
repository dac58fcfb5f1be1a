package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.RewordedException;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares an old and a new program, as the nodes of a cluster in a rolling upgrade do. */
@SuppressWarnings("SameNameButDifferent") // the types of the old and the new build have the same names
class ServiceUpgradeTest {
    interface Old {
        enum Size {
            SMALL
        }

        record Order(String item, Size size) {}

        record Receipt(int number) {}

        @Write
        Receipt place(List<Order> orders);
    }

    static final class OldShop implements Old {
        private final List<Order> placed = new ArrayList<>();

        @Override
        public Receipt place(List<Order> orders) {
            placed.addAll(orders);
            return new Receipt(placed.size());
        }
    }

    interface New {
        enum Size {
            SMALL,
            @Since(2)
            LARGE
        }

        record Order(
                String item,
                @Since(2) Optional<String> note,
                Size size,
                @Since(2) int count) {}

        record Receipt(int number, @Since(2) String greeting) {}

        @Write
        Receipt place(List<Order> renamed);

        @Write
        @Since(2)
        void ban(String item);

        @Read
        List<Order> orders();
    }

    static final class NewShop implements New {
        private final List<Order> placed = new ArrayList<>();

        @Since(2)
        private final Set<String> banned = new HashSet<>();

        @Override
        public Receipt place(List<Order> renamed) {
            renamed.stream().filter(order -> !banned.contains(order.item())).forEach(placed::add);
            return new Receipt(placed.size(), "thanks");
        }

        @Override
        public void ban(String item) {
            banned.add(item);
        }

        @Override
        public List<Order> orders() {
            return placed;
        }
    }

    private static final New.Order PLAIN = new New.Order("tea", Optional.empty(), New.Size.SMALL, 0);
    private static final New.Order NOTED = new New.Order("tea", Optional.of("hot"), New.Size.SMALL, 0);

    private final Machine oldNode = Machines.of(Old.class, new OldShop());
    private final NewShop newShop = new NewShop();
    private final Machine newNode = Machines.of(New.class, newShop);

    /** Applies a logged write, and returns the text of its reply. */
    private static String apply(Machine machine, int version, Command command) throws IOException {
        StringBuilder text = new StringBuilder();
        WriteContext context = stub(WriteContext.class, (proxy, method, arguments) -> version);
        Reply reply = stub(Reply.class, (proxy, method, arguments) -> {
            text.append(arguments == null ? "OK" : new String((byte[]) arguments[0], StandardCharsets.UTF_8));
            return null;
        });
        try {
            Applier applier = stub(Applier.class, (proxy, method, arguments) -> {
                if (method.getName().equals("caller")) {
                    return Caller.NONE;
                }
                ((WriteHandler) arguments[0]).run(context, command, reply);
                return null;
            });
            machine.command(applier, command);
        } catch (RewordedException e) {
            text.append(e.comparedMessage());
        } catch (CommandException e) {
            text.append(e.getMessage());
        }
        return text.toString();
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Command place(New.Order order) {
        return Objects.requireNonNull(ServiceInterface.of(New.class).find(Command.of("place")))
                .toCommand(new Object[] {List.of(order)});
    }

    private String applyOnBoth(Command command) throws IOException {
        String reply = apply(oldNode, 1, command);
        assertEquals(reply, apply(newNode, 1, command));
        assertArrayEquals(snapshot(oldNode), snapshot(newNode));
        return reply;
    }

    private static byte[] snapshot(Machine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static void restore(Machine machine, byte[] snapshot) throws IOException {
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
    }

    @Test
    void highestSinceIsTheNewestVersion() {
        assertEquals(VersionRange.ONE, oldNode.versions());
        assertEquals(new VersionRange(1, 2), newNode.versions());
    }

    @Test
    void newNodeLeavesAdditionsOutOfRepliesAndSnapshotsInTheOldVersion() throws IOException {
        assertEquals("{\"number\":1}", applyOnBoth(place(PLAIN)));
    }

    @Test
    void bothNodesRefuseAdditionsAlikeInTheOldVersion() throws IOException {
        assertTrue(applyOnBoth(Command.of("ban", "tea")).startsWith("ERR unknown command"));
        for (Command command : List.of(
                place(NOTED),
                place(new New.Order("tea", Optional.empty(), New.Size.LARGE, 0)),
                Command.of("place", "[{\"size\":\" LARGE\"}]"),
                Command.of("place", "[{\"note\":null}]"))) {
            assertTrue(applyOnBoth(command).startsWith("ERR argument 1 of 'place' is invalid in version 1 "));
        }
    }

    @Test
    void twoProgramsWithDifferentAdditionsRefuseThemAlike() throws IOException {
        Machine fixedNode = Machines.of(ServiceHeldUpgradeTest.Fixed.class, new ServiceHeldUpgradeTest.FixedShop());
        ((SchemaAware) newNode).setVersionInUse(1, "");
        ((SchemaAware) fixedNode).setVersionInUse(1, "");
        for (Command command : List.of(
                Command.of("clear"),
                Command.of("ban", "tea"),
                Command.of("ban", 1, "tea"),
                Command.of("place", "[{\"box\":1}]"),
                Command.of("place", "[{\"box\":1}]", "free"),
                Command.of("place", "[{\"count\":\"many\"}]"))) {
            assertEquals(applyOnBoth(command), apply(fixedNode, 1, command));
        }
    }

    @Test
    void onlyAWriteThatTheRecordedProgramLacksIsAnUnknownAddition() {
        String recorded = ((SchemaAware) oldNode).schema();
        Machine other = Machines.of(ServiceHeldUpgradeTest.Counter.class, new ServiceHeldUpgradeTest.Count());
        SchemaAware described = (SchemaAware) other;
        ((SchemaAware) other).setVersionInUse(1, recorded);
        assertTrue(described.isUnknownAddition(Command.of("ban", "tea"), recorded));
        assertFalse(described.isUnknownAddition(place(PLAIN), recorded));
        ((SchemaAware) other).setVersionInUse(2, recorded);
        assertFalse(described.isUnknownAddition(Command.of("ban", "tea"), recorded));
    }

    @Test
    void additionsWorkInTheNewVersionAndSurviveASnapshot() throws IOException {
        applyOnBoth(place(PLAIN));
        assertEquals("{\"number\":2,\"greeting\":\"thanks\"}", apply(newNode, 2, place(NOTED)));
        assertEquals("OK", apply(newNode, 2, Command.of("ban", "tea")));
        assertEquals(List.of(PLAIN, NOTED), newShop.orders());
        NewShop restored = new NewShop();
        restore(Machines.of(New.class, restored), snapshot(newNode));
        assertEquals(List.of(PLAIN, NOTED), restored.orders());
        assertEquals(Set.of("tea"), restored.banned);
        assertThrows(IOException.class, () -> restore(oldNode, snapshot(newNode)));
    }

    @Test
    @Tag("ci")
    @Timeout(120)
    void clusterIsUpgradedNodeByNodeWhileOldAndNewClientsCall() throws InterruptedException {
        AtomicBoolean isUpgraded = new AtomicBoolean();
        Supplier<Machine> program =
                () -> isUpgraded.get() ? Machines.of(New.class, new NewShop()) : Machines.of(Old.class, new OldShop());
        try (TestCluster cluster = TestCluster.of(3, program).start()) {
            Old oldClient = cluster.as(Old.class);
            New newClient = cluster.as(New.class);
            List<Old.Order> oldOrder = List.of(new Old.Order("tea", Old.Size.SMALL));
            isUpgraded.set(true);
            int placed = 0;
            for (int node = 0; node < 3; node++) {
                assertEquals(++placed, oldClient.place(oldOrder).number());
                assertEquals(++placed, newClient.place(List.of(PLAIN)).number());
                assertThrows(CommandException.class, () -> newClient.place(List.of(NOTED)));
                assertEquals(
                        "ERR 'ban' works once all nodes are upgraded to version 2",
                        assertThrows(CommandException.class, () -> newClient.ban("tea"))
                                .getMessage());
                cluster.restart(node);
                cluster.node(node).awaitLeader(Duration.ofSeconds(30));
            }
            // The nodes agree on the new version in the background.
            while (newClient.place(List.of()).greeting() == null) {
                Thread.onSpinWait();
            }
            assertEquals(++placed, newClient.place(List.of(NOTED)).number());
            cluster.killLeader();
            assertEquals(++placed, oldClient.place(oldOrder).number());
            assertEquals(NOTED, newClient.orders().get(placed - 2));
        }
    }
}
