package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.VersionStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server's output and exit codes. */
class ServerRunnerTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final HuckServer server = HuckServer.of("clone", EmptyMachine::new).version("1.2");

    @Test
    void serverPrintsOneLineWhenTheNodeListens() {
        assertEquals(0, run(options -> new StubNode(options, null), "-p", "7999"));
        assertEquals("listening on 127.0.0.1:7999\n", printed(out));
        assertEquals("", printed(err));
    }

    @Test
    void serverRegistersItsLeaderTasksWithTheNode() {
        LeaderTask task = (client, term) -> {};
        List<LeaderTask> registered = new ArrayList<>();
        server.whileLeader(task);
        assertEquals(0, run(options -> new StubNode(options, null) {
            @Override
            public Runnable whileLeader(LeaderTask added) {
                registered.add(added);
                return () -> {};
            }
        }));
        assertEquals(List.of(task), registered);
    }

    @Test
    void serverDeclaresTheTasksOfAKindUnlessItOnlyInitializes() {
        Function<String, LeaderTask> tasks = group -> (client, term) -> {};
        server.whileLeader("stock", tasks).kind("stock", EmptyMachine::new);
        List<Object> declared = new ArrayList<>();
        Function<Options, Node> refusing = options -> {
            declared.add(options.leaderTasks());
            throw new HuckException.StartFailed("ERR the test needs no node", null);
        };
        run(refusing);
        run(refusing, "--init-run-quit");
        assertEquals(List.of(Map.of("stock", List.of(tasks)), Map.of()), declared);
    }

    @Test
    void nodeThatCannotStartIsReportedInOneLine() {
        int code = run(options -> {
            throw new HuckException.StartFailed("ERR port 7481 is in use: stop what listens there", null);
        });
        assertEquals(1, code);
        assertEquals("", printed(out));
        assertEquals("clone: can't start: port 7481 is in use: stop what listens there\n", printed(err));
    }

    @Test
    void nodeThatFailsWhileRunningIsReportedAndClosed() {
        StubNode[] node = new StubNode[1];
        int code = run(
                options -> node[0] = new StubNode(options, new HuckException.StorageFailed("ERR disk is full", null)));
        assertEquals(3, code);
        assertEquals("clone: stopped: disk is full\n", printed(err));
        assertTrue(node[0].closed);
    }

    /** A supervisor that restarted the node would get a new cluster without data. */
    @Test
    void nodeWhoseDirectoryIsGoneExitsWithTheNoRestartCode(@TempDir Path folder) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.createFile(data.resolve("node"));
        int code = run(
                options -> new StubNode(options, new HuckException.StorageFailed("ERR the directory is gone", null)) {
                    @Override
                    public void awaitClose() {
                        assertTrue(
                                data.toFile().renameTo(folder.resolve("moved").toFile()));
                        super.awaitClose();
                    }
                },
                "-d",
                data.toString());
        assertEquals(1, code);
        assertEquals("clone: stopped: the directory is gone\n", printed(err));
    }

    @Test
    void failedJoinIsReportedAsAStartFailure() {
        int code = run(options -> new StubNode(options, new HuckException.StartFailed("ERR could not join", null)));
        assertEquals(1, code);
        assertEquals("clone: can't start: could not join\n", printed(err));
    }

    /**
     * The cluster may become reachable later, so the exit code must be 3, after which a supervisor restarts the node.
     */
    @Test
    void joinTimeoutExitsWithTheRestartCode() {
        HuckException late = new HuckException.StartFailed("ERR could not join", new TimeoutException());
        assertEquals(3, run(options -> new StubNode(options, late)));
        assertEquals("clone: can't start: could not join\n", printed(err));
    }

    @Test
    void nodeThatDoesNotFitIntoTheHeapCannotStart() {
        assertEquals(1, run(options -> {
            throw new OutOfMemoryError("Java heap space");
        }));
        assertEquals("clone: can't start: out of memory: Java heap space\n", printed(err));
    }

    /** The JVM does not exit while its shutdown hook is waiting. */
    @Test
    void shutdownGivesUpOnANodeThatDoesNotStop() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Node stuck = new StubNode(Options.builder().build(), null) {
            @Override
            public void close() {
                released.join();
            }
        };
        assertEquals(3, program(options -> stuck).close(stuck, Duration.ofSeconds(1)));
        assertEquals("clone: the node did not stop within 1 s; exiting without a clean shutdown\n", printed(err));
        released.complete(null);
    }

    @Test
    void usageErrorIsReportedInOneLineAndStartsNoNode() {
        assertEquals(2, run(ServerRunnerTest::mustNotOpen, "--durability", "x"));
        assertEquals("", printed(out));
        assertEquals("clone: --durability 'x': allowed are low, medium, high\n", printed(err));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help", "-help"})
    void helpOptionPrintsHelpAndStartsNoNode(String option) {
        assertEquals(0, run(ServerRunnerTest::mustNotOpen, option));
        assertTrue(printed(out).contains("--dir"), printed(out));
        assertTrue(printed(out).matches("(?s).*log store: [a-z, ]*memory, segment\\s+\\(default.*"), printed(out));
    }

    /** Runs the completion script in bash, and compares the candidates that bash offers. */
    @ParameterizedTest
    @CsvSource({
        "--elec, --election-timeout-max --election-timeout-min",
        "--learner --elec, --election-timeout-max --election-timeout-min",
        "--durability hi, high",
        "-l v, verbose",
        "--config pom, pom.xml"
    })
    void shellCompletesOptionsAndTheirValues(String typed, String offered) throws Exception {
        assertEquals(0, run(ServerRunnerTest::mustNotOpen, "--print-completion"));
        String ask = printed(out) + "\ncompopt() { :; }; COMP_WORDS=(clone " + typed + ")\n"
                + "COMP_CWORD=$((${#COMP_WORDS[@]}"
                + " - 1)); _complete_clone;"
                + " printf '%s\\n"
                + "' \"${COMPREPLY[@]}\" | sort |"
                + " xargs";
        Process bash =
                new ProcessBuilder("bash", "-c", ask).redirectErrorStream(true).start();
        assertEquals(offered, new String(bash.getInputStream().readAllBytes(), UTF_8).strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-v", "--version", "-version"})
    void versionOptionPrintsTheVersionAndStartsNoNode(String option) {
        assertEquals(0, run(ServerRunnerTest::mustNotOpen, option));
        assertTrue(printed(out).matches("clone 1\\.2 on Huck \\S+, Java \\S+\n"), printed(out));
    }

    private int run(Function<Options, Node> opener, String... line) {
        return program(opener).run(line);
    }

    private ServerRunner program(Function<Options, Node> opener) {
        return new ServerRunner(
                server,
                Map.of("HUCK_LOGLEVEL", "quiet"),
                new PrintStream(out),
                new PrintStream(err),
                (options, machine) -> opener.apply(options));
    }

    private static Node mustNotOpen(Options options) {
        throw new AssertionError("a node was opened");
    }

    private static String printed(ByteArrayOutputStream bytes) {
        return bytes.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }

    /** A stub node that stops immediately, optionally with a failure. */
    private static class StubNode implements Node {
        private final Options options;
        private final HuckException failure;
        private boolean closed;

        StubNode(Options options, HuckException failure) {
            this.options = options;
            this.failure = failure;
        }

        @Override
        public String address() {
            return options.address();
        }

        @Override
        public void awaitClose() {
            if (failure != null) {
                throw failure;
            }
        }

        @Override
        public void close() {
            closed = true;
        }

        @Override
        public Client client() {
            throw new UnsupportedOperationException();
        }

        @Override
        public NodeStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> changeMembers(MembershipChange change) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> transferLeadership() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> transferLeadership(String idOrAddress) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public java.util.Map<String, Long> metrics() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> shrinkLog() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Groups groups() {
            throw new UnsupportedOperationException("this engine has only one group");
        }

        @Override
        public List<Metric> measurements() {
            return List.of();
        }

        @Override
        public CompletionStage<List<Metric>> machineMeasurements() {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<ClusterHealth> clusterHealth() {
            return CompletableFuture.failedFuture(
                    new HuckException.Rejected("ERR this engine does not report the cluster's health"));
        }

        @Override
        public CompletionStage<VersionStatus> raiseVersion() {
            return CompletableFuture.failedFuture(new HuckException.Rejected("ERR this engine can't hold the version"));
        }

        @Override
        public Health health() {
            NodeStatus status = status();
            return new Health(List.of(
                    new Health.Check(
                            "node",
                            status.role() != Role.SHUTDOWN,
                            status.role() == Role.SHUTDOWN ? "stopped" : "runs"),
                    new Health.Check(
                            Health.LEADER,
                            status.leader().isPresent(),
                            status.leader().orElse("none is known"))));
        }

        @Override
        public CompletionStage<Optional<MemberReport>> report(String address) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public List<PastEvent> pastEvents() {
            return List.of();
        }

        @Override
        public List<GroupEvent> pastGroupEvents() {
            return List.of();
        }

        @Override
        public List<ProblemEvent> pastProblemEvents() {
            return List.of();
        }

        @Override
        public Runnable listen(String channel, MessageListener listener) {
            throw new UnsupportedOperationException("this engine does not pass messages on inside the process");
        }

        @Override
        public Runnable whileLeader(LeaderTask task) {
            throw new UnsupportedOperationException("this engine does not run leader tasks");
        }
    }
}
