package dev.huck.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Sends signals to processes. */
public final class ProcessSignals {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private ProcessSignals() {}

    /** Sends a signal such as {@code TERM}, and does not wait for its effect. */
    public static void send(Process process, String name) throws IOException {
        // Uses the shell's built-in kill, because not every system has the kill program.
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .redirectErrorStream(true)
                .start();
        if (kill.onExit().join().exitValue() != 0) {
            throw new IOException("can't send " + name + " to process " + process.pid());
        }
    }

    /**
     * Suspends a process with SIGSTOP, and waits until all its threads have stopped. The signal is delivered to one
     * thread, and the other threads keep running until that thread is scheduled.
     */
    public static void pause(Process process) throws IOException {
        send(process, "STOP");
        Path tasks = Path.of("/proc/" + process.pid() + "/task");
        if (Files.isDirectory(tasks)) {
            // A thread that is exiting causes an IOException, so the check is retried.
            Await.retrying("stop of process " + process.pid(), POLL_NANOS, () -> areStopped(tasks) ? tasks : null);
        }
    }

    public static void resume(Process process) throws IOException {
        send(process, "CONT");
    }

    private static boolean areStopped(Path tasks) throws IOException {
        try (Stream<Path> threads = Files.list(tasks)) {
            for (Path thread : threads.toList()) {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
                    return false;
                }
            }
        }
        return true;
    }
}
