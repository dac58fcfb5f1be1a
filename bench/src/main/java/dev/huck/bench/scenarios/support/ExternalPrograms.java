package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.ServerUnderTest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs programs that come with Redis or the JDK. */
public final class ExternalPrograms {
    private ExternalPrograms() {}

    /** Runs {@code redis-cli} or {@code redis-benchmark} against a server, and returns what it printed. */
    public static String redis(String program, ServerUnderTest server, @Nullable Path input, String... arguments)
            throws IOException {
        String[] address = server.address().split(":");
        List<String> command = new ArrayList<>(List.of(program, "-h", address[0], "-p", address[1]));
        command.addAll(List.of(arguments));
        return run(command, input);
    }

    public static String run(List<String> command, @Nullable Path input) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Process process;
        try {
            process = (input == null ? builder : builder.redirectInput(input.toFile())).start();
        } catch (IOException e) {
            throw new ScenarioSkippedException("there is no " + command.get(0) + " on the PATH");
        }
        try {
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(command.get(0) + " failed: " + printed);
            }
            return printed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            process.destroy();
        }
    }
}
