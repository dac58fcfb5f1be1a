package dev.huck.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A program started through its launcher in {@code bin}, on the JVM of the tests, whose output is read line by line.
 */
public final class LauncherProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader out;

    public LauncherProcess(String name, String... arguments) throws IOException {
        this(Map.of(), name, arguments);
    }

    /** Starts a program with additional environment variables. */
    public LauncherProcess(Map<String, String> environment, String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(RepositoryPaths.bin(name).toString());
        command.addAll(Arrays.asList(arguments));
        ProcessBuilder builder = LauncherEnvironment.builder(command);
        builder.environment().putAll(environment);
        process = builder.redirectErrorStream(true).start();
        out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /**
     * Reads the program's output through the next line that contains {@code until}, or to its end. There is no timeout.
     */
    public String readUntil(String until) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            System.out.println(line);
            all.append(line).append('\n');
            if (line.contains(until)) {
                break;
            }
        }
        return all.toString();
    }

    public long pid() {
        return process.pid();
    }

    public int awaitExit() throws InterruptedException {
        return process.waitFor();
    }

    /** Kills the process and waits for it to exit. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGTERM, and returns whether the process exited within a minute. */
    public boolean terminate() throws InterruptedException {
        process.destroy();
        return process.waitFor(60, TimeUnit.SECONDS);
    }

    /** Sends SIGTERM, and kills the process if it is still running after a minute. */
    @Override
    public void close() throws IOException {
        process.destroy();
        process.onExit().completeOnTimeout(process, 60, TimeUnit.SECONDS).join();
        process.destroyForcibly();
        out.close();
    }
}
