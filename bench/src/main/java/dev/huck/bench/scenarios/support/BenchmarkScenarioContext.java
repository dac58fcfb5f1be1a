package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.NodeLauncher;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ReplicatedRedisServers;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Starts the servers of a scenario, and scales its durations for {@code --quick}. */
public final class BenchmarkScenarioContext {
    /** The factor by which {@code --quick} scales the duration of measurements. */
    private static final double QUICK_FRACTION = 0.2;

    private final ChildProcesses children;
    private final NodeLauncher launcher;
    private final Path folder;
    private final boolean quick;
    private MeasurementPlan plan;
    private int started;

    /**
     * Creates a context in which no server has been started.
     *
     * @param folder the folder for all files of the scenario
     */
    public BenchmarkScenarioContext(ChildProcesses children, NodeLauncher launcher, Path folder, boolean quick) {
        this.children = children;
        this.launcher = launcher;
        this.folder = folder;
        this.quick = quick;
        plan = quick ? MeasurementPlan.QUICK : MeasurementPlan.STANDARD;
    }

    /** Replaces the plan of a standard or quick run. */
    public BenchmarkScenarioContext withPlan(MeasurementPlan other) {
        plan = other;
        return this;
    }

    public MeasurementPlan plan() {
        return plan;
    }

    public Path folder() {
        return folder;
    }

    /** Scales a duration of a full run to this run: shorter with {@code --quick}, otherwise unchanged. */
    public double seconds(double fullSeconds) {
        return quick ? QUICK_FRACTION * fullSeconds : fullSeconds;
    }

    public BenchmarkedHuckCluster cluster(int size, String... options) throws IOException {
        return new BenchmarkedHuckCluster(children, launcher, nextServerFolder(), size, List.of(options));
    }

    /** Starts a cluster that keeps its leader while it is paused. */
    public BenchmarkedHuckCluster pausableCluster(int size, String... options) throws IOException {
        return pausableCluster(launcher, size, options);
    }

    /** Starts such a cluster with the launcher script of another build. */
    public BenchmarkedHuckCluster pausableCluster(Path script, int size) throws IOException {
        NodeLauncher other = launcher.withProgram(script);
        other.version(); // Builds the program, which may take longer than a node may take to start.
        return pausableCluster(other, size);
    }

    private BenchmarkedHuckCluster pausableCluster(NodeLauncher program, int size, String... options)
            throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--election-timeout-min", AlternatingRunner.MAX_PAUSE_SECONDS + "s"));
        all.addAll(List.of("--election-timeout-max", (AlternatingRunner.MAX_PAUSE_SECONDS + 1) + "s"));
        return new BenchmarkedHuckCluster(children, program, nextServerFolder(), size, all);
    }

    /** Scales a number of repetitions like {@link #seconds}. */
    public int count(int fullCount) {
        return (int) Math.round(seconds(fullCount));
    }

    /** Skips the scenario unless the host has this much free memory. */
    public void requireMemory(long bytes) throws IOException {
        long available = BenchmarkHost.availableMb();
        if (available < bytes >> 20) {
            throw new ScenarioSkippedException(
                    "the servers need %,d MB of memory, but only %,d are free".formatted(bytes >> 20, available));
        }
    }

    /** Starts a single node without waiting for it to answer. */
    public HuckNodeProcess node(String... options) throws IOException {
        return new HuckNodeProcess(children, launcher, nextServerFolder(), List.of(options));
    }

    public RedisBaselineServer redis() throws IOException {
        if (!RedisBaselineServer.isInstalled()) {
            throw new ScenarioSkippedException("there is no redis-server on the PATH");
        }
        return new RedisBaselineServer(children, nextServerFolder(), "always");
    }

    public ReplicatedRedisServers replicatedRedis() throws IOException {
        if (!RedisBaselineServer.isInstalled() || !RedisBaselineServer.hasWaitAof()) {
            throw new ScenarioSkippedException("WAITAOF needs a redis-server of version 7.2 or later on the PATH");
        }
        return new ReplicatedRedisServers(children, nextServerFolder());
    }

    /** Copies the nodes' logs, which explain a failure better than its message. */
    public void keepLogs(Path into) throws IOException {
        Files.createDirectories(into);
        try (Stream<Path> files = Files.find(folder, 3, (file, any) -> file.endsWith("err"))) {
            for (Path file : files.toList()) {
                String name = folder.getFileName() + "/" + folder.relativize(file.resolveSibling(""));
                Files.copy(file, into.resolve(name.replace('/', '-') + ".log"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path nextServerFolder() {
        return folder.resolve("server" + ++started);
    }

    /** Leaves a server idle for the given time, and returns the total resources that it used meanwhile. */
    public static ResourceUsage measureIdle(ServerUnderTest server, double seconds) throws IOException {
        ResourceMonitor watch = server.resourceMonitor();
        watch.begin();
        sleep(seconds);
        return watch.end(1);
    }

    public static void sleep(double seconds) {
        long end = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
