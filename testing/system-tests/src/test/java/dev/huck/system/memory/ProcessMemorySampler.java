package dev.huck.system.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Samples the anonymous resident memory of a process a hundred times a second, and records the peak. This covers heap,
 * buffers, stacks and compiled code, but not mapped files.
 */
final class ProcessMemorySampler {
    private static final long INTERVAL_MILLIS = 10;

    private final Path status;
    private final Thread thread = new Thread(this::run, "memory");
    private volatile long peakBytes;
    private volatile boolean stopped;

    /** Whether this system reports the memory of processes in {@code /proc}. */
    static boolean isSupported() {
        return Files.exists(Path.of("/proc/self/status"));
    }

    ProcessMemorySampler(long pid) {
        status = Path.of("/proc/" + pid + "/status");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the current anonymous resident memory, in bytes. */
    long currentBytes() throws IOException {
        try (Stream<String> lines = Files.lines(status)) {
            return lines.filter(line -> line.startsWith("RssAnon:"))
                    .map(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst()
                    .orElseThrow(() -> new IOException(status + " has no RssAnon line"));
        }
    }

    /** Returns the highest sampled memory, in bytes. */
    long peakBytes() throws IOException {
        peakBytes = Math.max(peakBytes, currentBytes());
        return peakBytes;
    }

    private void run() {
        try {
            while (!stopped) {
                peakBytes();
                Thread.sleep(INTERVAL_MILLIS);
            }
        } catch (IOException | InterruptedException e) {
            // The process has exited; a later request for the peak throws an IOException.
        }
    }

    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
