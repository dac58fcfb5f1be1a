package dev.huck.bench.cluster;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.report.ProjectPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the environment of all commands that start clusters. */
public final class ClusterBenchOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "where all servers write, on the disk to be measured (default: ${DEFAULT-VALUE}); removed afterwards")
    private Path directory = Path.of("target", "bench-cluster");

    @Option(
            names = "--clone",
            paramLabel = "FILE",
            description = "the launcher of the nodes to measure (default: bin/clone of this project)")
    private Path clone = ProjectPaths.FOLDER.resolve(Path.of("bin", "clone"));

    @Option(names = "--node-jvm", paramLabel = "FLAGS", description = "JVM flags for the nodes, as in HUCK_JVM")
    private @Nullable String jvmFlags;

    /** The launcher of the nodes. */
    public NodeLauncher launcher() {
        return new NodeLauncher(clone, jvmFlags);
    }

    /** Creates an empty folder for all files of the run. */
    public ScratchFolder scratch() throws IOException {
        return new ScratchFolder(directory.toAbsolutePath().resolve("run"));
    }

    /**
     * Describes everything that affects the results: the versions, including {@code commit}, and the host. Builds the
     * Redis clone if necessary.
     */
    public Map<String, String> describeEnvironment(NodeLauncher launcher, ScratchFolder scratch) throws IOException {
        Map<String, String> about = new LinkedHashMap<>();
        about.put("commit", BenchmarkHost.commit(launcher.folder()));
        about.put("begun", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        about.put("Huck", launcher.version());
        about.put("redis-server", RedisBaselineServer.version().replaceFirst(" sha=.*", ""));
        about.putAll(BenchmarkHost.describe(scratch.folder()));
        if (jvmFlags != null) {
            about.put("flags of the nodes", jvmFlags);
        }
        return about;
    }
}
