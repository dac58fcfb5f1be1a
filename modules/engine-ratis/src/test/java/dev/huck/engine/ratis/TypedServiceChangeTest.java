package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    private static final String REPORT = "3 9 [a*1/s, b*3/l, x>y, c*5/l, y>z]";

    @TempDir
    static Path programs;

    private static final Map<List<String>, Supplier<Machine>> COMPILED = new HashMap<>();

    @Test
    void theGuideHasARowForEachChange() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../docs/guide/upgrade.md")).stream()
                .dropWhile(line -> !line.startsWith("| change |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        Map<String, Boolean> isSafeInGuide = rows.stream()
                .map(row -> row.split(" ?\\| ?", -1))
                .collect(Collectors.toMap(cells -> cells[1], cells -> cells[2].startsWith("safe")));
        assertEquals(
                isSafeInGuide,
                ProgramChange.ALL.stream()
                        .collect(Collectors.toMap(ProgramChange::row, ProgramChange::isSafe, Boolean::logicalAnd)));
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

    private static Supplier<Machine> program(List<String> edits) throws Exception {
        Supplier<Machine> program = COMPILED.get(edits);
        if (program == null) {
            program = ShopProgram.compile(programs, edits);
            COMPILED.put(edits, program);
        }
        return program;
    }

    private static Result order(ProgramCluster cluster, int node, String sku, int quantity, String size) {
        return cluster.send(
                node, "order", "{\"sku\":\"%s\",\"qty\":%d,\"size\":\"%s\"}".formatted(sku, quantity, size));
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Procedures {
        private final String engine;
        private Supplier<Machine> old;
        private ProgramCluster single;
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
            ProgramCluster.await(this::hasBackup);
            write(single, 1);
            three = new ProgramCluster(engine, folder.resolve("three"));
            for (int node = 0; node < 3; node++) {
                three.start(node, old);
            }
            write(three, 3);
        }

        private boolean hasBackup() {
            try (Stream<Path> files = Files.walk(backups)) {
                return files.anyMatch(file -> file.toString().endsWith(".backup"));
            } catch (IOException | UncheckedIOException e) {
                return false; // A temporary file was renamed during the walk.
            }
        }

        private static void write(ProgramCluster cluster, int size) {
            try (cluster) {
                order(cluster, 0, "a", 1, "SMALL");
                order(cluster, 0, "b", 3, "LARGE");
                cluster.send(0, "move", "x", "y");
                for (int node = 0; node < size; node++) {
                    cluster.readOwnState(node, "report");
                    cluster.node(node).snapshot().toCompletableFuture().join();
                }
                order(cluster, 0, "c", 5, "LARGE");
                assertEquals(new Result.Error("SOLDOUT"), order(cluster, 0, "d", 500, "SMALL"));
                cluster.send(0, "move", "y", "z");
                for (int node = 0; node < size; node++) {
                    assertEquals(REPORT, cluster.readOwnState(node, "report"));
                }
            }
        }

        @ParameterizedTest
        @MethodSource("changes")
        void restart(ProgramChange change, @TempDir Path folder) throws Exception {
            Supplier<Machine> changed = program(change.edits());
            try (ProgramCluster cluster = single.copyTo(folder.resolve("copy"))) {
                if (!keepsTheDataOrIsRefused(change, cluster, () -> cluster.start(0, changed))) {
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
                keepsTheDataOrIsRefused(change, cluster, () -> {
                    cluster.open(0, changed, options -> options.restore(backups));
                    cluster.awaitReady(0);
                });
            }
        }

        /** A single node accepts some changes that a cluster refuses, because no node with the old program is left. */
        private static boolean keepsTheDataOrIsRefused(ProgramChange change, ProgramCluster cluster, Runnable start) {
            String report;
            try {
                start.run();
                report = cluster.readOwnState(0, "report");
            } catch (HuckException.StartFailed e) {
                assertFalse(change.isSafe(), e.getMessage());
                assertTrue(e.getMessage().contains(change.refusal()), e.getMessage());
                return false;
            }
            assertEquals(REPORT, report);
            return true;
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
                assertEquals("5 13 [a*1/s, b*3/l, x>y, c*5/l, y>z, e*2/l, e*2/l]", cluster.readOwnState(0, "report"));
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
            try (ProgramCluster cluster = new ProgramCluster(engine, folder)) {
                cluster.start(0, scheduling);
                cluster.send(0, "move", "x", "y");
                ProgramCluster.await(() -> cluster.readOwnState(0, "report").equals("1 5 [y*5/s]"));
                assertRefused("the command 'order' at position", () -> {
                    cluster.start(0, stricter);
                    cluster.readOwnState(0, "report");
                });
                cluster.start(0, scheduling);
                assertEquals("1 5 [y*5/s]", cluster.readOwnState(0, "report"));
            }
        }

        private static void assertRefused(String part, Runnable start) {
            String message =
                    assertThrows(HuckException.StartFailed.class, start::run).getMessage();
            assertTrue(message.contains(part), message);
        }

        @Tag("long")
        @ParameterizedTest
        @MethodSource("changes")
        void rollingUpgrade(ProgramChange change, @TempDir Path folder) throws Exception {
            Supplier<Machine> changed = program(change.edits());
            try (ProgramCluster cluster = startThree(folder)) {
                if (!change.isSafe()) {
                    assertRefused(change.refusal(), () -> {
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
                        List.of("9 18 [a*1/s, b*3/l, x>y, c*5/l, y>z" + ", e*2/l, f*1/s".repeat(3) + "]"),
                        List.copyOf(reports));
            }
        }
    }
}
