package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the typed service of {@code scenarios/Orders.java}, as it was at a release, on the current build and with that
 * release's data. The service has the versions 1 and 2.
 */
class TypedServiceCompatibilityIT {
    private static final String MAIN_CLASS = "dev.huck.released.orders.Orders";
    private static final String ORDER =
            "{\"customer\":\"c\",\"items\":[{\"article\":\"pen\",\"count\":1,\"price\":1.50}]}";

    @TempDir
    Path folder;

    static List<RecordedReleaseFiles> releases() {
        return RecordedReleaseFiles.having("data/orders-1.zip");
    }

    static Stream<Arguments> clusters() {
        return Stream.of(Engine.values())
                .flatMap(engine -> Stream.of(Layout.ONE_GROUP, Layout.OWN_GROUP)
                        .map(layout -> Arguments.of(RecordedReleaseFiles.newest(), layout, engine)));
    }

    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> serviceOpensDataOfTheNewestRelease() {
        return dataCases(RecordedReleaseFiles.newest());
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> serviceOpensDataOfOlderReleases() {
        return releases().stream().filter(release -> !release.isNewest()).flatMap(this::dataCases);
    }

    private Stream<DynamicTest> dataCases(RecordedReleaseFiles release) {
        return Stream.of(
                dynamicTest(release + " orders-upgraded", () -> logOfAnUpgradeIsReplayedWithTheSameResults(release)),
                dynamicTest(release + " orders-2", () -> snapshotWithAdditionsIsRestoredAndTheProxyWorks(release)),
                dynamicTest(release + " orders-1", () -> directoryOfVersion1IsOpenedAndThenUpgraded(release)),
                dynamicTest(release + " orders-archive", () -> archivedLogOfAnUpgradeIsRestored(release)));
    }

    /** The log has writes of both versions, writes that threw, and writes that were refused when they were applied. */
    private void logOfAnUpgradeIsReplayedWithTheSameResults(RecordedReleaseFiles release) throws Exception {
        try (NodeProcess node = node(onCurrentBuild(release, "2"))) {
            open(release, "orders-upgraded", node);
            assertEquals(0, node.terminate(), node.stderr());
        }
    }

    /** Half of the timers are in the snapshot. The recorded replies show that each due timer has run exactly once. */
    private void snapshotWithAdditionsIsRestoredAndTheProxyWorks(RecordedReleaseFiles release) throws Exception {
        try (NodeProcess node = node(onCurrentBuild(release, "2"))) {
            open(release, "orders-2", node);
            assertCustomerOutput(release, "2", node, RecordedReleaseFiles.currentClassPath());
        }
    }

    private void directoryOfVersion1IsOpenedAndThenUpgraded(RecordedReleaseFiles release) throws Exception {
        try (NodeProcess node = node(onCurrentBuild(release, "1"))) {
            open(release, "orders-1", node);
            Object history = node.ask("HISTORY");
            assertEquals(0, node.terminate(), node.stderr());

            RecordedReplies.start(node.program(onCurrentBuild(release, "2")));
            Await.until("version 2", () -> Long.valueOf(2).equals(node.ask("ACTIVEVERSION")));
            assertEquals(history, node.ask("HISTORY"));
            assertEquals(1L, node.ask("CANCEL", 1));
        }
    }

    private void archivedLogOfAnUpgradeIsRestored(RecordedReleaseFiles release) throws Exception {
        Path backups = Files.createTempDirectory(folder, "backups");
        release.unpack("orders-archive", backups);
        try (NodeProcess node = node(onCurrentBuild(release, "2")).withOption("--restore", backups.toString())) {
            RecordedReplies.start(node);
            RecordedReplies.compare(release, "orders-archive", node);
        }
    }

    /**
     * Huck and the service are upgraded in one step, so the released and the current build apply the same entries. A further group
     * is created while the builds are mixed. A typed service has no shards.
     */
    @ParameterizedTest
    @MethodSource("clusters")
    @Tag("long")
    void nodesOfAReleaseAndTheCurrentBuildAgree(RecordedReleaseFiles release, Layout layout, Engine engine)
            throws Exception {
        // With low consistency, each node answers a read from the data that it has computed itself.
        try (ClusterProcesses cluster = layout.cluster(engine, folder, "--consistency", "low")) {
            List<Path> libraries = withClientLibraries(release.jars("service", engine));
            List<String> released = command(release, "1", libraries, MAIN_CLASS);
            List<Path> currentLibraries = new ArrayList<>(RecordedReleaseFiles.currentClassPath());
            currentLibraries.addAll(RecordedReleaseFiles.ratisLibraries());
            List<String> current = command(release, "2", currentLibraries, MAIN_CLASS);
            List<String> options = new ArrayList<>(ClusterProcesses.LONG_TIMEOUTS);
            options.addAll(cluster.options());

            NodeProcess old = cluster.prepare(options).program(released).start();
            NodeProcess updated = cluster.prepare(options)
                    .withOption("-j", old.address())
                    .program(current)
                    .start();
            cluster.awaitVoters(2);
            NodeProcess third = cluster.prepare(options)
                    .withOption("-j", old.address())
                    .program(released)
                    .start();
            cluster.awaitVoters(3);
            if (layout == Layout.OWN_GROUP) {
                assertEquals(
                        "OK",
                        updated.ask("RAFT", "GROUP", "CREATE", layout.groups().get(0), "NODES", updated.address()));
                Await.until(
                        "the group's move",
                        () -> "OK"
                                .equals(updated.ask(
                                        "RAFT",
                                        "GROUP",
                                        "PLACE",
                                        layout.groups().get(0),
                                        updated.address(),
                                        old.address(),
                                        third.address())));
                layout.awaitGroups(cluster);
            }

            for (NodeProcess node : List.of(old, updated)) {
                Await.until(node.address() + " to lead", () -> {
                    NodeProcess leader = cluster.awaitLeader();
                    return leader == node || "OK".equals(leader.ask("RAFT", "TRANSFER", node.address()));
                });
                runCustomer(release, "1", node, RecordedReleaseFiles.currentClassPath());
                try (RespTestClient client = layout.connect(updated)) {
                    assertInstanceOf(Long.class, client.call("RESTOCK", "pen", 1));
                    assertInstanceOf(Long.class, client.call("PLACE", ORDER));
                    assertInstanceOf(RespTestClient.ErrorReply.class, client.call("CANCEL", 1));
                    assertInstanceOf(RespTestClient.ErrorReply.class, client.call("SHIP", 1, "COURIER"));
                    Object session = client.call("RAFT", "SESSION", "OPEN");
                    assertInstanceOf(
                            RespTestClient.ErrorReply.class,
                            client.call("RAFT", "SESSION", "DO", session, 1, 1, "CANCEL", 1));
                }
            }
            if (engine == Engine.HUCK) {
                DigestComparisons.await(updated, layout);
            }
            assertNodesAgree(cluster, layout);

            for (NodeProcess node : cluster.others(updated)) {
                assertEquals(0, node.terminate(), node.stderr());
                node.program(current).start();
                cluster.awaitCaughtUp();
                Await.until("the replicas", () -> "OK".equals(node.ask("RAFT", "READY", "GROUPS")));
            }
            Await.until("version 2", () -> Long.valueOf(2).equals(ask(updated, layout, "ACTIVEVERSION")));
            assertEquals(1L, ask(updated, layout, "CANCEL", 1));
            assertNodesAgree(cluster, layout);
        }
    }

    private static @Nullable Object ask(NodeProcess node, Layout layout, Object... words) throws IOException {
        try (RespTestClient client = layout.connect(node)) {
            return client.pipelineWithRetry(List.<Object[]>of(words)).get(0);
        }
    }

    private static void assertNodesAgree(ClusterProcesses cluster, Layout layout) throws Exception {
        NodeProcess leader = cluster.awaitLeader();
        for (NodeProcess node : cluster.nodes()) {
            Await.until(
                    node.address() + " to agree with the leader",
                    () -> Objects.equals(ask(leader, layout, "HISTORY"), ask(node, layout, "HISTORY"))
                            && Objects.equals(
                                    ask(leader, layout, "ORDERS", "SHIPPED"), ask(node, layout, "ORDERS", "SHIPPED")));
            assertFalse(node.stderr().contains("differ"), node.stderr());
        }
    }

    private NodeProcess node(List<String> command) throws IOException {
        return RecordedReplies.node(Files.createTempDirectory(folder, "node"), Ports.free())
                .program(command);
    }

    private static void open(RecordedReleaseFiles release, String name, NodeProcess node) throws Exception {
        release.unpack(name, node.data());
        RecordedReplies.start(node);
        RecordedReplies.compare(release, name, node);
    }

    private void assertCustomerOutput(
            RecordedReleaseFiles release, String version, NodeProcess node, List<Path> libraries) throws Exception {
        assertEquals(
                release.lines("data/orders-" + version + "-customer.txt"),
                runCustomer(release, version, node, libraries));
    }

    /** Runs the service's client, and returns what it prints, without the log messages of its libraries. */
    private List<String> runCustomer(
            RecordedReleaseFiles release, String version, NodeProcess node, List<Path> libraries) throws Exception {
        List<String> command = new ArrayList<>(command(release, version, libraries, MAIN_CLASS + "$Customer"));
        command.add(node.address());
        ProgramResult result = ProgramResult.of(folder, command);
        assertEquals(0, result.code(), result.err());
        return result.out().lines().filter(line -> line.startsWith("result ")).toList();
    }

    /** Returns the command line that starts the program {@code orders-VARIANT}. */
    static List<String> onCurrentBuild(RecordedReleaseFiles release, String variant) throws IOException {
        return command(release, variant, RecordedReleaseFiles.currentClassPath(), MAIN_CLASS);
    }

    private static List<String> command(
            RecordedReleaseFiles release, String variant, List<Path> libraries, String mainClass) throws IOException {
        List<Path> jars = new ArrayList<>(libraries);
        jars.add(compile(release, variant, libraries));
        return RecordedReleaseFiles.javaCommand(jars, mainClass);
    }

    /** Compiles a program of {@code programs.zip}, and returns the folder of its classes. */
    private static Path compile(RecordedReleaseFiles release, String variant, List<Path> libraries) throws IOException {
        Path sources = Files.createTempDirectory(RepositoryPaths.resolve("testing/released/target"), "programs");
        release.unzip("programs.zip", sources);
        Path program = sources.resolve("orders-" + variant);
        String classPath = libraries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        String source = program.resolve("Orders.java").toString();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-parameters",
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                program.toString(),
                                source));
        return program;
    }

    /** The libraries of the release's client come from the current build. */
    private static List<Path> withClientLibraries(List<Path> released) {
        List<Path> jars = new ArrayList<>(released);
        RecordedReleaseFiles.currentClassPath().stream()
                .filter(jar -> jar.getFileName().toString().matches("(lettuce|netty|react|redis-authx).*\\.jar"))
                .forEach(jars::add);
        return jars;
    }
}
