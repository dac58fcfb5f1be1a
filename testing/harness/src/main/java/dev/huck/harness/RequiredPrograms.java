package dev.huck.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Checks whether external programs are installed, and skips tests that need a missing program. */
public final class RequiredPrograms {
    private RequiredPrograms() {}

    public static boolean exists(String name) {
        String path = System.getenv().getOrDefault("PATH", "");
        // An absolute name resolves to itself.
        for (String folder : path.split(java.io.File.pathSeparator)) {
            if (!folder.isEmpty() && Files.isExecutable(Path.of(folder).resolve(name))) {
                return true;
            }
        }
        return false;
    }

    /** Skips the test, and prints the reason, if the program is not installed. */
    public static void require(String name) {
        if (!exists(name)) {
            skip(name + " is not on the path");
        }
    }

    /** Skips the test unless the first redis-server on the path has the version whose replies the clone gives. */
    public static void requireRedis88() throws IOException {
        require("redis-server");
        String version = versionOf("redis-server");
        if (!version.contains(" v=8.8.")) {
            skip("the first redis-server on the path is not version 8.8, which conda-forge has: " + version.strip());
        }
    }

    /** Returns the first redis-server 7.0 on the path, and skips the test if there is none. */
    public static String requireRedis70() throws IOException {
        for (String folder : System.getenv().getOrDefault("PATH", "").split(java.io.File.pathSeparator, -1)) {
            String program = Path.of(folder, "redis-server").toString();
            if (!folder.isEmpty() && exists(program) && versionOf(program).contains(" v=7.0.")) {
                return program;
            }
        }
        String reason = "no redis-server on the path is version 7.0, which Debian 12 has";
        reportSkipped(reason);
        return Assumptions.abort(reason);
    }

    private static String versionOf(String program) throws IOException {
        Process process = new ProcessBuilder(program, "--version").start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Skips the test and prints the reason in a SKIPPED line, which the build collects. */
    public static void skip(String reason) {
        reportSkipped(reason);
        Assumptions.abort(reason);
    }

    /** Prints a SKIPPED line, which the build collects, to report that part of a test is left out. */
    public static void reportSkipped(String reason) {
        System.out.println("SKIPPED "
                + StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                        .walk(frames -> frames.filter(frame -> frame.getDeclaringClass() != RequiredPrograms.class)
                                .findFirst()
                                .map(frame -> frame.getDeclaringClass().getSimpleName() + "." + frame.getMethodName())
                                .orElse("a test"))
                + ": " + reason);
    }
}
