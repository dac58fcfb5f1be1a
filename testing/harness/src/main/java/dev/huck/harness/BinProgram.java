package dev.huck.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A program of the folder bin that runs, as a user calls it, by the Java that runs the tests. */
public final class BinProgram implements AutoCloseable {
    private final Process process;
    private final BufferedReader out;

    public BinProgram(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Home.bin(name).toString());
        command.addAll(Arrays.asList(arguments));
        process = Launchers.builder(command).redirectErrorStream(true).start();
        out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Everything that it prints from now on up to a line with a text in it, which may never come. */
    public String printed(String until) throws IOException {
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

    /** Kills it, and waits. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Asks it to end, and waits a minute for that. */
    public boolean terminate() throws InterruptedException {
        process.destroy();
        return process.waitFor(60, TimeUnit.SECONDS);
    }

    /** Ends it, at first by asking. */
    @Override
    public void close() throws IOException {
        process.destroy();
        process.onExit().completeOnTimeout(process, 60, TimeUnit.SECONDS).join();
        process.destroyForcibly();
        out.close();
    }
}
