package dev.huck.system.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a node with default options runs without the jars for other log stores, scripts and HTTP, and prints the
 * size of the required jars.
 */
@Tag("ci")
class MinimalDependenciesIT {
    private static final Pattern NEEDED =
            Pattern.compile("(example-clone|huck-server|raft-api|huck-common|huck-btree|raft-runtime|raft-core"
                    + "|log-segment|transport-redcon|slf4j-api|logback-[a-z]+|picocli|hash4j|redis-replicator"
                    + "|netty-(buffer|codec-base|common|handler|resolver|transport[a-z-]*))-\\d.*\\.jar");

    @TempDir
    Path folder;

    @Test
    void twoNodeClusterRunsWithOnlyTheRequiredJars() throws Exception {
        Path lib = Files.createDirectory(folder.resolve("lib"));
        long bytes = 0;
        try (Stream<Path> jars = Files.list(RepositoryPaths.resolve("example-clone/target/app/lib"))) {
            for (Path jar : jars.toList()) {
                if (NEEDED.matcher(jar.getFileName().toString()).matches()) {
                    bytes += Files.size(Files.copy(jar, lib.resolve(jar.getFileName())));
                }
            }
        }
        System.out.println("a default node needs " + bytes + " bytes of jars");
        List<String> program = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--module-path=" + lib,
                "--add-modules=ALL-MODULE-PATH",
                "--module=dev.huck.example.clone/dev.huck.example.clone.Clone");
        try (ClusterProcesses cluster = new ClusterProcesses(folder.resolve("nodes"))) {
            NodeProcess first = cluster.prepare(List.of()).program(program).start();
            cluster.awaitLeader();
            assertEquals("OK", first.ask("SET", "a", "b"));
            cluster.prepare(List.of("-j", first.address())).program(program).start();
            cluster.awaitVoters(2);
            assertEquals("b", cluster.awaitLeader().ask("GET", "a"));
        }
    }
}
