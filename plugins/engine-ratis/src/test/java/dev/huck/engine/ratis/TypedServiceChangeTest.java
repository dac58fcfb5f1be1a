package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.ProgramChange.Effect;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes each {@link ProgramChange} to a service that has writes in a snapshot and in its log. No change may end with other
 * data and a ready node. This module has both engines.
 */
class TypedServiceChangeTest {
    private static final String REPORT = "3 9 [a*1/s, b*3/l, x>y, c*5/l, y>z, #150, !250]";
    private static final List<List<String>> FIRST_WRITES = List.of(
            List.of("order", line("a", 1, "SMALL")),
            List.of("order", line("b", 3, "LARGE")),
            List.of("move", "x", "y"));
    /** These call each method, and follow the nodes' snapshots. The large order is refused. */
    private static final List<List<String>> LAST_WRITES = List.of(
            List.of("order", line("c", 5, "LARGE")),
            List.of("order", line("d", 500, "SMALL")),
            List.of("move", "y", "z"),
            List.of("hold", "150"),
            List.of("book", "250"));

    @TempDir
    static Path programs;

    private static final Map<List<String>, ClassLoader> COMPILED = new HashMap<>();

    /** Returns the cells of each row of the guide's table: the change, its result, and the remedy. */
    private static List<List<String>> table() throws IOException {
        return Files.readAllLines(Path.of("../../docs/guide/upgrade.md")).stream()
                .dropWhile(line -> !line.startsWith("| change |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> Stream.of(row.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }

    /** Whether the guide says that a cluster of one node accepts a change that other clusters refuse. */
    private static boolean isAcceptedAlone(ProgramChange change) throws IOException {
        return table().stream()
                .anyMatch(cells ->
                        cells.get(0).equals(change.row()) && cells.get(1).endsWith("¹"));
    }

    @Test
    void eachRowOfTheGuideHasACaseWithAndACaseWithoutItsRemedy() throws IOException {
        Map<String, Set<String>> expected = new TreeMap<>();
        for (List<String> cells : table()) {
            Set<String> effects = new TreeSet<>(Set.of(cells.get(1).replaceFirst("( ¹|,.*)$", "")));
            if (!cells.get(2).startsWith("keep the order")) {
                effects.add(Effect.SAFE.word);
            }
            expected.put(cells.get(0), effects);
        }
        Map<String, Set<String>> tested = new TreeMap<>();
        ProgramChange.ALL.forEach(change ->
                tested.computeIfAbsent(change.row(), row -> new TreeSet<>()).add(change.effect().word));
        assertEquals(expected, tested);
    }

    /** The nodes can go back after each change, so all cases share a cluster. */
    @Nested
    @Tag("ci")
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    final class WithTestCluster {
        private TestCluster shared;

        @BeforeAll
        void start() throws IOException {
            shared = startWithWrites();
        }

        @AfterAll
        void stop() {
            shared.close();
        }

        private TestCluster startWithWrites() throws IOException {
            TestCluster cluster = TestCluster.of(3, program(List.of())).start();
            Stream.concat(FIRST_WRITES.stream(), LAST_WRITES.stream())
                    .forEach(write -> cluster.send(write.get(0), arguments(write)));
            return cluster;
        }

        List<ProgramChange> unsafeChanges() {
            return ProgramChange.ALL.stream().filter(change -> !change.isSafe()).toList();
        }

        List<ProgramChange> safeChanges() {
            return ProgramChange.ALL.stream().filter(ProgramChange::isSafe).toList();
        }

        @ParameterizedTest
        @MethodSource("unsafeChanges")
        void upgradeFails(ProgramChange change) throws IOException {
            Supplier<Machine> changed = program(change.edits());
            assertRefused(change.reason(), () -> shared.upgrade(2, changed));
        }

        @Tag("long")
        @ParameterizedTest
        @MethodSource("safeChanges")
        void upgradePassesAndTheFirstNodeCanGoBack(ProgramChange change) throws IOException {
            Supplier<Machine> old = program(List.of());
            try (TestCluster cluster = startWithWrites()) {
                cluster.upgrade(2, program(change.edits()));
                if (change.row().equals(ProgramChange.REMOVED_FIELD)) {
                    assertRefused("'weight'", () -> cluster.upgrade(2, old));
                } else {
                    cluster.upgrade(2, old);
                }
                cluster.upgrade(program(change.edits()));
                assertEquals(REPORT, cluster.send("report").asString());
                cluster.send("raft", "compare").orThrow();
            }
        }

        @Test
        void oldClientFailsOnlyAtAConstantOrASubclassThatItLacks() throws Exception {
            String reads = "@Read int count(); sealed interface Offer {} record Free() implements Offer {} %s"
                    + " @Read default List<Offer> offers() { return List.of(new Free()%s); }"
                    + " @Read default Size largest() { return Size.values()[Size.values().length - 1]; }"
                    + " @Read default Receipt last() { return new Receipt(1, 2%s); }";
            List<String> before = List.of("@Read int count();", reads.formatted("", "", ""));
            List<String> after = List.of(
                    "SMALL, LARGE", "SMALL, LARGE, @Since(2) HUGE",
                    "int total)", "int total, @Since(2) int tax)",
                    "++orders, pieces", "++orders, pieces, 3",
                    "@Read int count();",
                            reads.formatted("@Since(2) record Half() implements Offer {}", ", new Half()", ", 3"));
            Class<?> oldInterface = compiled(before).loadClass("Shop");
            try (TestCluster cluster = TestCluster.of(1, program(before)).start()) {
                cluster.upgrade(program(after));
                Object oldClient = cluster.as(oldInterface);
                assertEquals(
                        "Receipt[number=1, total=2]",
                        oldInterface.getMethod("last").invoke(oldClient).toString());
                for (String method : List.of("largest", "offers")) {
                    Throwable thrown = assertThrows(
                                    InvocationTargetException.class,
                                    () -> oldInterface.getMethod(method).invoke(oldClient))
                            .getCause();
                    assertInstanceOf(IllegalStateException.class, thrown);
                }
            }
        }
    }

    @Nested
    @Tag("ci")
    final class OnHuck extends Procedures {
        OnHuck() {
            super("raft");
        }

        @Test
        void refusedNodeDoesNotBecomeAVoter(@TempDir Path folder) throws Exception {
            try (ProgramCluster cluster = new ProgramCluster("raft", folder)) {
                cluster.start(0, program(List.of()));
                order(cluster, 0, "c", 5, "LARGE");
                cluster.open(1, program(List.of("qty", "quantity")), options -> {});
                assertTrue(cluster.awaitFailure(1).contains("@Formerly"));
                assertFalse(order(cluster, 0, "d", 1, "SMALL").isError());
                assertEquals(
                        1,
                        cluster.node(0).status().members().stream()
                                .filter(member -> member.voter())
                                .count());
            }
        }
    }

    @Nested
    @Tag("long")
    final class OnRatis extends Procedures {
        OnRatis() {
            super("ratis");
        }
    }

    private static ClassLoader compiled(List<String> edits) throws IOException {
        ClassLoader program = COMPILED.get(edits);
        if (program == null) {
            program = ShopProgram.compile(programs, edits);
            COMPILED.put(edits, program);
        }
        return program;
    }

    private static Supplier<Machine> program(List<String> edits) throws IOException {
        return Programs.factory(compiled(edits), "Shop");
    }

    private static void assertRefused(String part, Runnable start) {
        String message =
                assertThrows(HuckException.StartFailed.class, start::run).getMessage();
        assertTrue(message.contains(part), message);
    }

    private static String line(String sku, int quantity, String size) {
        return "{\"sku\":\"%s\",\"qty\":%d,\"size\":\"%s\"}".formatted(sku, quantity, size);
    }

    private static Object[] arguments(List<String> write) {
        return write.subList(1, write.size()).toArray();
    }

    private static void send(ProgramCluster cluster, List<List<String>> writes) {
        writes.forEach(write -> cluster.send(0, write.get(0), arguments(write)));
    }

    private static Result order(ProgramCluster cluster, int node, String sku, int quantity, String size) {
        return cluster.send(node, "order", line(sku, quantity, size));
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Procedures {
        private final String engine;
        private Supplier<Machine> old;
        private ProgramCluster single;
        private ProgramCluster crashed;
        private ProgramCluster three;
        private Path backups;

        Procedures(String engine) {
            this.engine = engine;
        }

        List<ProgramChange> changes() {
            return ProgramChange.ALL;
        }

        @BeforeAll
        void runTheOldProgram(@TempDir Path folder) throws Exception {
            old = program(List.of());
            backups = Files.createDirectory(folder.resolve("backups"));
            single = new ProgramCluster(engine, folder.resolve("single"));
            single.open(0, old, options -> options.backupDirectory(backups));
            single.awaitReady(0);
            ProgramCluster.await(
                    () -> !ProgramCluster.filesEndingIn(backups, ".backup").isEmpty());
            write(single, 1);
            crashed = single.copyTo(folder.resolve("crashed"));
            single.close();
            three = new ProgramCluster(engine, folder.resolve("three"));
            for (int node = 0; node < 3; node++) {
                three.start(node, old);
            }
            write(three, 3);
            three.close();
        }

        private static void write(ProgramCluster cluster, int size) {
            send(cluster, FIRST_WRITES);
            for (int node = 0; node < size; node++) {
                cluster.readOwnState(node, "report");
                cluster.node(node).snapshot().toCompletableFuture().join();
            }
            send(cluster, LAST_WRITES);
            for (int node = 0; node < size; node++) {
                assertEquals(REPORT, cluster.readOwnState(node, "report"));
            }
        }

        @ParameterizedTest
        @MethodSource("changes")
        void restartAfterACrash(ProgramChange change, @TempDir Path folder) throws Exception {
            restart(change, crashed.copyTo(folder.resolve("copy")), true);
        }

        @Tag("long")
        @ParameterizedTest
        @MethodSource("changes")
        void cleanRestart(ProgramChange change, @TempDir Path folder) throws Exception {
            restart(change, single.copyTo(folder.resolve("copy")), false);
        }

        private void restart(ProgramChange change, ProgramCluster cluster, boolean isReplayed) throws IOException {
            Supplier<Machine> changed = program(change.edits());
            try (cluster) {
                if (!keepsTheDataOrIsRefused(change, cluster, isReplayed, () -> cluster.start(0, changed))) {
                    cluster.start(0, old);
                    assertEquals(REPORT, cluster.readOwnState(0, "report"));
                }
            }
        }

        @Tag("long")
        @ParameterizedTest
        @MethodSource("changes")
        void restore(ProgramChange change, @TempDir Path folder) throws Exception {
            Supplier<Machine> changed = program(change.edits());
            try (ProgramCluster cluster = new ProgramCluster(engine, folder)) {
                keepsTheDataOrIsRefused(change, cluster, true, () -> {
                    cluster.open(0, changed, options -> options.restore(backups));
                    cluster.awaitReady(0);
                });
            }
        }

        /** A single node accepts some changes that a cluster refuses, because no node with the old program is left. */
        private static boolean keepsTheDataOrIsRefused(
                ProgramChange change, ProgramCluster cluster, boolean isReplayed, Runnable start) throws IOException {
            boolean isRefused = change.effect() == Effect.REFUSED && !isAcceptedAlone(change);
            String report;
            try {
                start.run();
                report = cluster.readOwnState(0, "report");
            } catch (HuckException.StartFailed e) {
                boolean mayDiffer = change.effect() == Effect.DIFFERENT || (isReplayed && isAcceptedAlone(change));
                assertTrue(isRefused || mayDiffer, e.getMessage());
                assertTrue(isRefused ? e.getMessage().contains(change.reason()) : namesADifference(e), e.getMessage());
                return false;
            }
            assertFalse(isRefused || (isReplayed && change.effect() == Effect.DIFFERENT), "the node has started");
            assertEquals(REPORT, report);
            assertEquals("[a, b, c]", cluster.readOwnState(0, "skus"));
            return true;
        }

        private static boolean namesADifference(HuckException refusal) {
            return Stream.of("Start the previous program again", "the constructor of Line changes the component sku")
                    .anyMatch(String.valueOf(refusal.getMessage())::contains);
        }

        private ProgramCluster startThree(Path folder) throws IOException {
            ProgramCluster cluster = three.copyTo(folder.resolve("copy"));
            for (int node = 0; node < 3; node++) {
                cluster.open(node, old, options -> {});
            }
            cluster.awaitReady(2);
            return cluster;
        }

        @Test
        void additionThatWasRefusedDuringTheUpgradeStaysRefused(@TempDir Path folder) throws Exception {
            Supplier<Machine> changed = program(List.of(
                    "@Read int count();", "@Read int count(); @Since(2) @Write default void note() {}",
                    "SMALL, LARGE", "SMALL, LARGE, @Since(2) HUGE",
                    "Size size)", "Size size, @Since(2) String note)",
                    "String from, String to)", "String from, String to, @Since(2) Optional<String> by)"));
            try (ProgramCluster cluster = startThree(folder)) {
                cluster.start(2, changed);
                for (Result early : List.of(
                        cluster.send(2, "note"),
                        order(cluster, 2, "e", 1, "HUGE"),
                        cluster.send(2, "order", "{\"sku\":\"e\",\"qty\":1,\"note\":\"n\"}"),
                        cluster.send(2, "move", "p", "q", "\"me\""))) {
                    // The reply may be that of an old leader, which words the refusal differently.
                    assertTrue(early.isError(), early.toString());
                }
                for (int node = 0; node < 3; node++) {
                    assertEquals(REPORT, cluster.readOwnState(node, "report"));
                }
                cluster.start(1, changed);
                cluster.start(3, changed);
                assertEquals(REPORT, cluster.readOwnState(3, "report"));
                cluster.start(0, changed);
                cluster.awaitVersion(2);
                assertEquals(REPORT, cluster.readOwnState(0, "report"));
                assertFalse(cluster.send(0, "note").isError());
            }
        }

        @Test
        void oldNodesApplyCommandsThatUseTheNewNames(@TempDir Path folder) throws Exception {
            Supplier<Machine> renamed = program(List.of(
                    " order(", " place(",
                    "@Write Receipt", "@Formerly(\"order\") @Write Receipt",
                    "qty", "quantity",
                    "int quantity", "@Formerly(\"qty\") int quantity"));
            try (ProgramCluster cluster = startThree(folder)) {
                cluster.start(2, renamed);
                String line = "{\"sku\":\"e\",\"quantity\":2}";
                cluster.send(2, "place", line);
                long session = cluster.send(2, "raft", "session", "open").asLong();
                for (int attempt = 0; attempt < 2; attempt++) {
                    Result receipt = cluster.send(2, "raft", "session", "do", session, 1, 1, "place", line);
                    assertEquals("{\"number\":5,\"total\":13}", receipt.asString());
                }
                assertEquals(
                        "5 13 [a*1/s, b*3/l, x>y, c*5/l, y>z, #150, !250, e*2/l, e*2/l]",
                        cluster.readOwnState(0, "report"));
            }
        }

        @Test
        void retiredMethodCanBeRemovedInTheNextRelease(@TempDir Path folder) throws Exception {
            String move = "@Write void move(String from, String to);";
            Supplier<Machine> retiring = program(List.of(move, "@Retired(2) " + move));
            Supplier<Machine> unmarked = program(List.of(move, "@Since(2) @Write default void x() {}"));
            Supplier<Machine> without = program(List.of(move, "", "public interface", "@Since(2) public interface"));
            try (ProgramCluster cluster = startThree(folder)) {
                cluster.start(2, retiring);
                assertEquals(new Result.Error("ERR the command 'move' is retired"), cluster.send(2, "move", "p", "q"));
                assertRefused("first run a build that supports both", () -> cluster.start(2, without));
                for (int node = 2; node >= 0; node--) {
                    cluster.start(node, retiring);
                }
                cluster.awaitVersion(2);
                cluster.readOwnState(2, "report");
                assertRefused("mark the interface @Since(2)", () -> cluster.start(2, unmarked));
                for (int node : new int[] {2, 1, 0, 3}) {
                    cluster.start(node, without);
                    assertEquals(REPORT, cluster.readOwnState(node, "report"));
                }
            }
        }

        @Test
        void joiningNodeWithAnIncompatibleProgramIsRefused(@TempDir Path folder) throws Exception {
            Supplier<Machine> swapped = program(List.of("String from, String to", "String to, String from"));
            try (ProgramCluster cluster = startThree(folder)) {
                cluster.open(3, swapped, options -> options.learner(true));
                assertTrue(cluster.awaitFailure(3).contains("The parameters of move have another order"));
            }
        }

        @Test
        void joiningNodeDoesNotReplayWritesWithAnotherCheck(@TempDir Path folder) throws Exception {
            try (ProgramCluster cluster = new ProgramCluster(engine, folder)) {
                cluster.start(0, old);
                order(cluster, 0, "c", 5, "LARGE");
                cluster.start(1, program(List.of("> 100", "> 4")));
                assertEquals("1 5 [c*5/l]", cluster.readOwnState(1, "report"));
            }
        }

        @Test
        void timerThatNowFailsStopsTheReplay(@TempDir Path folder) throws Exception {
            String move = "history.add(from + \">\" + to);";
            String schedule =
                    "for (int qty : new int[] {500, 5}) CallContext.schedule(Shop.class, java.time.Duration.ZERO,"
                            + " shop -> shop.order(new Line(to, qty, Size.SMALL)));";
            Supplier<Machine> scheduling = program(List.of(move, schedule));
            Supplier<Machine> stricter = program(List.of(move, schedule, "> 100", "> 4"));
            try (ProgramCluster cluster = new ProgramCluster(engine, folder.resolve("cluster"))) {
                cluster.start(0, scheduling);
                cluster.send(0, "move", "x", "y");
                ProgramCluster.await(() -> cluster.readOwnState(0, "report").equals("1 5 [y*5/s]"));
                try (ProgramCluster copy = cluster.copyTo(folder.resolve("crashed"))) {
                    cluster.stop(0);
                    assertRefused("the command 'order' at position", () -> {
                        copy.start(0, stricter);
                        copy.readOwnState(0, "report");
                    });
                    copy.start(0, scheduling);
                    assertEquals("1 5 [y*5/s]", copy.readOwnState(0, "report"));
                }
            }
        }

        private void assertDifferenceIsShown(ProgramCluster cluster, Supplier<Machine> changed) {
            try {
                cluster.start(2, changed);
            } catch (HuckException.StartFailed e) {
                assertTrue(namesADifference(e), e.getMessage());
                return;
            }
            send(cluster, LAST_WRITES);
            if (engine.equals("raft")) { // Nodes on Ratis compare nothing.
                ProgramCluster.await(() -> cluster.send(0, "raft", "compare").isError()
                        && cluster.node(0).clusterHealth().toCompletableFuture().join().problems().stream()
                                .anyMatch(problem -> problem.kind() == NodeProblem.Kind.DIVERGED));
            }
        }

        @Tag("long")
        @ParameterizedTest
        @MethodSource("changes")
        void rollingUpgrade(ProgramChange change, @TempDir Path folder) throws Exception {
            Supplier<Machine> changed = program(change.edits());
            try (ProgramCluster cluster = startThree(folder)) {
                if (change.effect() == Effect.IRREVERSIBLE) {
                    cluster.start(2, changed);
                    send(cluster, LAST_WRITES);
                    cluster.readOwnState(2, "report");
                    assertRefused(change.reason(), () -> cluster.start(2, old));
                    return;
                }
                if (change.effect() == Effect.DIFFERENT) {
                    assertDifferenceIsShown(cluster, changed);
                    return;
                }
                if (change.effect() == Effect.REFUSED) {
                    assertRefused(change.reason(), () -> {
                        cluster.start(2, changed);
                        cluster.readOwnState(2, "report");
                    });
                    assertEquals(REPORT, cluster.readOwnState(0, "report"));
                    cluster.start(2, old);
                    assertEquals(REPORT, cluster.readOwnState(2, "report"));
                    return;
                }
                for (int node = 2; node >= 0; node--) {
                    cluster.start(node, changed);
                    assertFalse(order(cluster, node, "e", 2, "LARGE").isError());
                    assertFalse(order(cluster, 0, "f", 1, "SMALL").isError());
                }
                TreeSet<String> reports = new TreeSet<>();
                for (int node = 0; node < 3; node++) {
                    reports.add(cluster.readOwnState(node, "report"));
                    assertTrue(cluster.node(node).health().isReady());
                }
                assertEquals(
                        List.of("9 18 [a*1/s, b*3/l, x>y, c*5/l, y>z, #150, !250" + ", e*2/l, f*1/s".repeat(3) + "]"),
                        List.copyOf(reports));
            }
        }
    }
}
