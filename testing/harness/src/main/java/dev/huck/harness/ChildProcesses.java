package dev.huck.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Tracks the child processes of a run, and kills them and deletes their files however the JVM exits. */
public final class ChildProcesses implements ProcessStarter, AutoCloseable {
    private final AutoCloseable cleanup;
    private final List<Process> running = new ArrayList<>();
    private final Thread atExit = new Thread(this::kill, "end-children");
    private boolean ended;

    /**
     * Registers the shutdown hook that kills the child processes.
     *
     * @param cleanup closed when all processes have ended, to delete their files
     */
    public ChildProcesses(AutoCloseable cleanup) {
        this.cleanup = cleanup;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    @Override
    public synchronized Process start(ProcessBuilder builder) throws IOException {
        if (ended) {
            throw new IOException("the run is ending");
        }
        Process process = builder.start();
        running.removeIf(other -> !other.isAlive());
        running.add(process);
        return process;
    }

    /** Kills a process and waits until it has ended. */
    public synchronized void kill(Process process) {
        process.destroyForcibly();
        process.onExit().join();
        running.remove(process);
    }

    private synchronized void kill() {
        ended = true;
        List.copyOf(running).forEach(this::kill);
        try {
            cleanup.close();
        } catch (Exception e) {
            System.err.println("can't delete the files of the run: " + e);
        }
    }

    @Override
    public void close() {
        kill();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the hook cannot be removed.
        }
    }
}
