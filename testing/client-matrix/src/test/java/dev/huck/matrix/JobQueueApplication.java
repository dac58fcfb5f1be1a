package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A job queue with its worker, running as an external program. The program adds jobs until its input ends, and then
 * prints {@code stopped}. It prints {@code added N} when a job is acknowledged, {@code done N} when the job's result
 * has arrived, and {@code error REASON} on an error.
 */
final class JobQueueApplication implements RedisBackedApplication {
    private final Process process;
    private final Set<String> added = new HashSet<>();
    private final List<String> done = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> others = new ArrayList<>();
    private boolean isStopped;

    JobQueueApplication(String... command) throws IOException {
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread reader = new Thread(
                () -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(this::parseLine), "jobs");
        reader.setDaemon(true);
        reader.start();
    }

    private synchronized void parseLine(String line) {
        String rest = line.substring(line.indexOf(' ') + 1);
        switch (line.split(" ", 2)[0]) {
            case "added" -> added.add(rest);
            case "done" -> done.add(rest);
            case "error" -> errors.add(rest);
            case "stopped" -> isStopped = true;
            default -> others.add(line);
        }
    }

    @Override
    public synchronized long progress() {
        return done.size();
    }

    @Override
    public String finish(NodeProcess node) throws Exception {
        process.getOutputStream().close();
        ClusterProcesses.await("all jobs", () -> isComplete() ? true : null);
        synchronized (this) {
            assertEquals(new HashSet<>(done).size(), done.size(), "jobs were done twice");
            assertEquals(List.of(), errors);
            return added.size() + " jobs, each done once";
        }
    }

    private synchronized boolean isComplete() {
        return isStopped && missing().isEmpty();
    }

    private Set<String> missing() {
        Set<String> missing = new TreeSet<>(added);
        done.forEach(missing::remove);
        return missing;
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    @Override
    public synchronized String toString() {
        return missing().size() + " of " + added.size() + " jobs are not done; errors: " + errors + "; it printed:\n"
                + String.join("\n", others);
    }
}
