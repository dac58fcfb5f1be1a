package dev.huck.bench.cluster;

import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The program that is measured, and its flags: the clone, or another server with the same options. */
public final class Launcher {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private final Path program;
    private final @Nullable String jvmFlags;

    /**
     * Creates the launcher for all nodes of a run.
     *
     * @param program such as {@code bin/clone} of this project or of another copy
     * @param jvmFlags that replace the program's own; null to keep them
     */
    public Launcher(Path program, @Nullable String jvmFlags) {
        this.program = program.toAbsolutePath();
        this.jvmFlags = jvmFlags;
    }

    /** The same launcher with other JVM flags, unless the user has set some. */
    public Launcher orFlags(String flags) {
        return jvmFlags == null ? new Launcher(program, flags) : this;
    }

    /** The folder that contains it. */
    Path folder() {
        return program.resolveSibling(".").normalize();
    }

    /** Where the same copy of the project has the jars of the engine {@code ratis}, if they are built. */
    Path ratisJars() {
        return folder().resolveSibling(Path.of("modules", "engine-ratis", "target", "app", "lib"));
    }

    /** Builds the program if it is missing or outdated, and returns its version. */
    public String version() throws IOException {
        Process process = new ProcessBuilder(program.toString(), "--version")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String version = text(process);
        if (version.isEmpty()) {
            throw new IOException(program + " does not start");
        }
        return version;
    }

    /** A node that is not started yet, with its data and its output in the folder. */
    NodeProcess node(Path folder, int port, List<String> options) {
        NodeProcess node = new NodeProcess(folder, port, options)
                .program(List.of(program.toString()))
                .extraJars(options.contains("--engine") ? ratisJars() : null);
        return jvmFlags == null ? node.jvmAsShipped() : node.jvm(jvmFlags);
    }

    /** Makes a node's JVM log its garbage collection pauses to a file, if this JDK has the tool for that. */
    static Optional<Path> logPauses(NodeProcess node, Path file) throws IOException {
        if (!Files.isExecutable(JCMD)) {
            return Optional.empty();
        }
        text(new ProcessBuilder(JCMD.toString(), "" + node.pid(), "VM.log", "output=" + file, "what=gc=info")
                .redirectErrorStream(true)
                .start());
        return Files.exists(file) ? Optional.of(file) : Optional.empty();
    }

    private static String text(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
