package dev.huck.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The exit code and the output of a program that has finished.
 *
 * @param code the program's exit code
 * @param out the program's standard output
 * @param err the program's standard error
 */
public record ProgramResult(int code, String out, String err) {
    /** Runs a program to completion in a folder, which also receives the output files. */
    public static ProgramResult of(Path folder, List<String> command) throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = LauncherEnvironment.builder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            long seconds = 2 * Await.TIMEOUT.toSeconds();
            if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
                throw new AssertionError("still running after " + seconds + " s: " + Files.readString(err));
            }
            return new ProgramResult(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }
}
