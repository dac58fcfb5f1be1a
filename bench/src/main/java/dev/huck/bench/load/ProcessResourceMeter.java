package dev.huck.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the resources that a process uses. */
final class ProcessResourceMeter {
    private final ProcessHandle process;
    private Duration begin = Duration.ZERO;

    ProcessResourceMeter(ProcessHandle process) {
        this.process = process;
    }

    void begin() throws IOException {
        begin = cpuTime();
    }

    /**
     * Returns the CPU time since the measurement began, in microseconds; the operating system counts it in hundredths
     * of a second.
     */
    double micros() throws IOException {
        return cpuTime().minus(begin).toNanos() / 1e3;
    }

    ProcessResourceUsage usage(long operations) throws IOException {
        String status = Files.readString(Path.of("/proc", "" + process.pid(), "status"));
        return new ProcessResourceUsage(
                process.pid(),
                micros() / operations,
                megabytes(status, "VmRSS"),
                megabytes(status, "RssAnon"),
                megabytes(status, "VmHWM"));
    }

    /** Returns the process's user plus system CPU time, which on Linux comes from {@code /proc/PID/stat}. */
    private Duration cpuTime() throws IOException {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new IOException("can't read the CPU time of process " + process.pid()));
    }

    /** Parses a status line such as {@code VmRSS: 1024 kB}, and returns the value in megabytes. */
    static double megabytes(String status, String name) throws IOException {
        Matcher line = Pattern.compile("^" + name + ":\\s+(\\d+) kB$", Pattern.MULTILINE)
                .matcher(status);
        if (!line.find()) {
            throw new IOException("the operating system does not report " + name);
        }
        return Long.parseLong(line.group(1)) / 1024.0;
    }
}
