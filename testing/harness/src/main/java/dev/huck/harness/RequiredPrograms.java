package dev.huck.harness;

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
