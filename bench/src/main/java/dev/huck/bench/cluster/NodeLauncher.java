package dev.huck.bench.cluster;

import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The launcher script and JVM flags of the measured program: the Redis clone, or another server with the same options.
 */
public final class NodeLauncher {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private final Path program;
    private final @Nullable String jvmFlags;

    /**
     * Creates the launcher for all nodes of a run.
     *
     * @param program a launcher script, such as {@code bin/clone} of this or another checkout
     * @param jvmFlags the value of HUCK_JVM; null for the script's defaults
     */
    public NodeLauncher(Path program, @Nullable String jvmFlags) {
        this.program = program.toAbsolutePath();
        this.jvmFlags = jvmFlags;
    }

    /** Returns the launcher of the coordinator in the same checkout. */
    public NodeLauncher coordinator() {
        return new NodeLauncher(program.resolveSibling("coordinator"), jvmFlags);
    }

    /** Returns a launcher for another script, with the same JVM flags. */
    public NodeLauncher withProgram(Path other) {
        return new NodeLauncher(other, jvmFlags);
    }

    /** Returns the folder that contains the launcher script. */
    Path folder() {
        return program.resolveSibling(".").normalize();
    }

    /** Returns the folder in which the same checkout has the jars of the {@code ratis} engine, if they are built. */
    Path ratisJars() {
        return folder().resolveSibling(Path.of("plugins", "engine-ratis", "target", "app", "lib"));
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

    /** Creates a node process without starting it; its data and output go to the given folder. */
    NodeProcess node(Path folder, int port, List<String> options) {
        NodeProcess node = new NodeProcess(folder, port, options)
                .program(List.of(program.toString()))
                .extraJars(options.contains("--engine") ? ratisJars() : null);
        return jvmFlags == null ? node.useDefaultJvmFlags() : node.jvm(jvmFlags);
    }

    /** Makes a node's JVM log its garbage collection pauses to a file, if this JDK has {@code jcmd}. */
    static Optional<Path> enableGcLog(NodeProcess node, Path file) throws IOException {
        if (!Files.isExecutable(JCMD)) {
            return Optional.empty();
        }
        text(new ProcessBuilder(JCMD.toString(), "" + node.pid(), "VM.log", "output=" + file, "what=gc=info")
                .redirectErrorStream(true)
                .start());
        return Files.exists(file) ? Optional.of(file) : Optional.empty();
    }

    /** Returns the live objects of a JVM by class, as {@code jcmd} prints them. */
    static String classHistogram(long pid) throws IOException {
        return text(new ProcessBuilder(JCMD.toString(), "" + pid, "GC.class_histogram")
                .redirectErrorStream(true)
                .start());
    }

    private static String text(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
