package dev.huck.system.launch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RequiredPrograms;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the tar archive and the Debian package from {@code deploy/packages/build}, by unpacking them without installing
 * them.
 */
@Tag("long")
class ReleasePackagesIT {
    private static final Path ROOT = RepositoryPaths.root();

    @TempDir
    static Path folder;

    private static List<Path> built;

    private static String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        environment(builder);
        Path err = folder.resolve("err");
        Process process = builder.redirectError(err.toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), () -> command + "\n" + out + read(err));
        return out;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void environment(ProcessBuilder builder) {
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("HUCK_"));
        environment.put("HUCK_BUILD", "never");
        environment.put("HUCK_JVM", NodeProcess.FAST_START_JVM_FLAGS);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
    }

    private static List<Path> build() throws Exception {
        return run(List.of(ROOT.resolve("deploy/packages/build").toString()))
                .lines()
                .map(Path::of)
                .toList();
    }

    @BeforeAll
    static void buildAll() throws Exception {
        built = build();
    }

    private static Path debianPackage() {
        if (built.size() < 2) {
            RequiredPrograms.skip("dpkg-deb is not on the path");
        }
        return built.get(1);
    }

    @Test
    void packageBuildIsReproducible() throws Exception {
        List<byte[]> before = new ArrayList<>();
        for (Path file : built) {
            before.add(Files.readAllBytes(file));
        }
        assertEquals(built, build());
        for (int i = 0; i < built.size(); i++) {
            assertArrayEquals(
                    before.get(i),
                    Files.readAllBytes(built.get(i)),
                    built.get(i).toString());
        }
    }

    @Test
    void unpackedArchiveRunsAClusterWhenCalledThroughALink() throws Exception {
        Path programs = Files.createDirectory(folder.resolve("my programs"));
        run(List.of("tar", "xzf", built.get(0).toString(), "-C", programs.toString()));
        Path home;
        try (Stream<Path> homes = Files.list(programs)) {
            home = homes.findFirst().orElseThrow();
        }
        for (String file : List.of(
                "conf/clone.conf",
                "share/huck.service",
                "share/clone.completion",
                "share/clone.1",
                "LICENSE",
                "NOTICE",
                "licenses/Apache-2.0.txt")) {
            assertTrue(Files.size(home.resolve(file)) > 0, file);
        }
        Path link = Files.createSymbolicLink(folder.resolve("a node"), home.resolve("bin/clone"));
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess first =
                    cluster.prepare(List.of()).program(List.of(link.toString())).start();
            for (int i = 1; i < 3; i++) {
                cluster.prepare(List.of("-j", first.address()))
                        .program(List.of(link.toString()))
                        .start();
            }
            cluster.awaitVoters(3);
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", 10);
            for (NodeProcess node : cluster.nodes()) {
                assertEquals(0, node.terminate(), node.stderr());
            }
        }
    }

    @Test
    void debianPackageContainsLauncherConfigurationScriptsAndManPage() throws Exception {
        Path tree = folder.resolve("tree");
        run(List.of("dpkg-deb", "-x", debianPackage().toString(), tree.toString()));
        String control = run(List.of("dpkg-deb", "-I", debianPackage().toString(), "control", "conffiles"));
        assertTrue(control.contains("\nVersion: 0.") && control.contains("\n/etc/huck/huck.conf\n"), control);
        run(List.of(
                "dpkg-deb",
                "-e",
                debianPackage().toString(),
                folder.resolve("scripts").toString()));
        for (String script : List.of("postinst", "prerm", "postrm")) {
            run(List.of("sh", "-n", folder.resolve("scripts").resolve(script).toString()));
        }
        assertTrue(Files.size(tree.resolve("usr/share/doc/huck/licenses/OLDAP-2.8.txt")) > 0);
        String huck = tree.resolve("usr/bin/huck").toString();
        assertTrue(run(List.of(huck, "--version")).startsWith("huck "));
        assertEquals(
                "the settings are valid\n",
                run(List.of(
                        huck,
                        "--check-config",
                        "--config",
                        tree.resolve("etc/huck/huck.conf").toString(),
                        "-d",
                        "data")));
        String completion = Files.readString(tree.resolve("usr/share/bash-completion/completions/huck"));
        assertTrue(completion.contains("complete -F _complete_huck -o default huck "), completion);
        String page = run(List.of(
                "gzip", "-dc", tree.resolve("usr/share/man/man1/huck.1.gz").toString()));
        assertTrue(page.contains("\nUsage: huck ") && page.contains("\\-\\-check\\-config"), page);
    }

    @Test
    void serviceKeepsServingWhenAnUpgradeRemovesItsJars() throws Exception {
        Path tree = folder.resolve("tree that is upgraded");
        run(List.of("dpkg-deb", "-x", debianPackage().toString(), tree.toString()));
        String cache = "CACHE_DIRECTORY=" + Files.createDirectory(folder.resolve("cache"));
        try (ClusterProcesses cluster = new ClusterProcesses(Files.createDirectory(folder.resolve("upgraded")))) {
            NodeProcess node = cluster.prepare(List.of())
                    .program(List.of("env", cache, tree.resolve("usr/bin/huck").toString()))
                    .start();
            cluster.awaitLeader();
            Files.move(tree.resolve("usr/share/huck/lib"), tree.resolve("usr/share/huck/replaced"));
            // The first HTTP request makes the node search all of its jars for resources.
            HttpResponse<String> response = HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://" + node.address() + "/livez"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response.body());
        }
    }

    @Test
    void systemdUnitIsValidAndHardened() throws Exception {
        RequiredPrograms.require("systemd-analyze");
        Path tree = folder.resolve("tree of the unit");
        run(List.of("dpkg-deb", "-x", debianPackage().toString(), tree.toString()));
        String text = Files.readString(tree.resolve("usr/lib/systemd/system/huck.service"));
        assertTrue(text.contains("\nExecStart=/usr/bin/huck --config /etc/huck/huck.conf\n"), text);
        // The program and its man page are not installed on this machine, so the check must not look for them.
        Path unit = Files.writeString(folder.resolve("huck.service"), text.replace("/usr/bin/huck", "/bin/sh"));
        assertEquals(
                "",
                run(List.of("systemd-analyze", "verify", "--man=no", unit.toString())) + read(folder.resolve("err")));
        run(List.of("systemd-analyze", "security", "--offline=true", "--threshold=20", unit.toString()));
    }
}
