package dev.huck.coordination.http;

import dev.huck.harness.ProcessSignals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Runs {@code curl}. An instance keeps running in the background until it is closed. */
final class CurlProcess implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = 120_000;

    private final Path output;
    private final Process process;

    CurlProcess(Path folder, String... arguments) throws IOException {
        output = Files.createTempFile(folder, "curl", "");
        process = new ProcessBuilder(command(arguments))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static List<String> command(String... arguments) {
        // Without --no-buffer, curl would buffer its output, which is not a terminal.
        List<String> command = new ArrayList<>(List.of("curl", "--noproxy", "*", "--no-buffer"));
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** Runs curl to completion and returns its output. */
    static String run(String... arguments) throws Exception {
        Process process =
                new ProcessBuilder(command(arguments)).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return printed;
    }

    /** Runs curl repeatedly until its output matches the pattern. */
    static String retryUntil(String pattern, String... arguments) throws Exception {
        Pattern wanted = Pattern.compile(pattern);
        long end = System.currentTimeMillis() + TIMEOUT_MILLIS;
        String printed = run(arguments);
        while (!wanted.matcher(printed).find() && System.currentTimeMillis() < end) {
            Thread.sleep(50);
            printed = run(arguments);
        }
        return printed;
    }

    /** Waits until curl has printed the text the given number of times, and returns the whole output. */
    String await(String text, int times) throws Exception {
        long end = System.currentTimeMillis() + TIMEOUT_MILLIS;
        while (true) {
            String printed = Files.readString(output);
            if (printed.split(Pattern.quote(text), -1).length > times) {
                return printed;
            }
            if (System.currentTimeMillis() > end) {
                throw new AssertionError("no " + text + " in\n" + printed);
            }
            Thread.sleep(10);
        }
    }

    String printed() throws IOException {
        return Files.readString(output);
    }

    /** Suspends the process with SIGSTOP so that it reads nothing, or resumes it. */
    void pause(boolean isPaused) throws Exception {
        ProcessSignals.send(process, isPaused ? "STOP" : "CONT");
    }

    /** Terminates the process, as Ctrl-C would. */
    void interrupt() {
        process.destroy();
    }

    @Override
    public void close() {
        interrupt();
    }
}
