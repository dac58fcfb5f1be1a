package dev.huck.coordination.http;

import dev.huck.harness.Signals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Runs {@code curl}. One that is open goes on in the background, as in a shell of its own. */
final class Curl implements AutoCloseable {
    private static final long PATIENCE = 120_000;

    private final Path output;
    private final Process process;

    Curl(Path folder, String... arguments) throws IOException {
        output = Files.createTempFile(folder, "curl", "");
        process = new ProcessBuilder(command(arguments))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static List<String> command(String... arguments) {
        // It would keep what it gets for a while, as this is no terminal.
        List<String> command = new ArrayList<>(List.of("curl", "--noproxy", "*", "--no-buffer"));
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** Returns what it prints. */
    static String run(String... arguments) throws Exception {
        Process process =
                new ProcessBuilder(command(arguments)).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return printed;
    }

    /** Runs it again and again until it prints that. */
    static String until(String pattern, String... arguments) throws Exception {
        Pattern wanted = Pattern.compile(pattern);
        long end = System.currentTimeMillis() + PATIENCE;
        String printed = run(arguments);
        while (!wanted.matcher(printed).find() && System.currentTimeMillis() < end) {
            Thread.sleep(50);
            printed = run(arguments);
        }
        return printed;
    }

    /** Waits until it has printed something that often, and returns everything. */
    String await(String text, int times) throws Exception {
        long end = System.currentTimeMillis() + PATIENCE;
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

    /** Stops it without its knowing, so that it reads nothing, or lets it go on. */
    void pause(boolean isPaused) throws Exception {
        Signals.send(process, isPaused ? "STOP" : "CONT");
    }

    /** As with {@code ^C}. */
    void interrupt() {
        process.destroy();
    }

    @Override
    public void close() {
        interrupt();
    }
}
