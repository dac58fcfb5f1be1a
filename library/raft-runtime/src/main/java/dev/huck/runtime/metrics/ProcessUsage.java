package dev.huck.runtime.metrics;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the memory and CPU usage of this process. Values that only Linux provides are empty on other systems. */
public final class ProcessUsage {
    /** Linux reports CPU time in hundredths of a second, whatever the kernel's timer frequency is. */
    private static final double TICKS_PER_SECOND = 100;
    /** Matches the user and system time, which are the 12th and 13th field after the program's name. */
    private static final Pattern CPU_TICKS = Pattern.compile(".*\\) (?:\\S+ ){11}(\\d+) (\\d+) ");

    private ProcessUsage() {}

    /** The CPU time of the process in user mode and in the kernel. */
    public record CpuSeconds(double user, double system) {}

    /** Returns the CPU time so far. Where the system does not separate the two kinds, all of it counts as user time. */
    public static Optional<CpuSeconds> cpu() {
        Matcher ticks = CPU_TICKS.matcher(read("self/stat"));
        if (ticks.lookingAt()) {
            return Optional.of(new CpuSeconds(
                    Long.parseLong(ticks.group(1)) / TICKS_PER_SECOND,
                    Long.parseLong(ticks.group(2)) / TICKS_PER_SECOND));
        }
        return ProcessHandle.current().info().totalCpuDuration().map(cpu -> new CpuSeconds(cpu.toNanos() / 1e9, 0));
    }

    /** Returns the resident set size. */
    public static OptionalLong residentBytes() {
        return bytes("self/status", "VmRSS");
    }

    /** Returns the computer's memory. */
    public static OptionalLong systemBytes() {
        return bytes("meminfo", "MemTotal");
    }

    /** Returns how many more files the process may open. */
    public static OptionalLong freeFiles() {
        Matcher limit = Pattern.compile("Max open files\\s+(\\d+)").matcher(read("self/limits"));
        String[] open = Path.of("/proc/self/fd").toFile().list();
        return limit.find() && open != null
                ? OptionalLong.of(Long.parseLong(limit.group(1)) - open.length)
                : OptionalLong.empty();
    }

    /** Returns the sum of the highest usages of the heap's pools. */
    public static long peakHeapBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getPeakUsage)
                .mapToLong(peak -> peak == null ? 0 : peak.getUsed())
                .sum();
    }

    private static OptionalLong bytes(String file, String field) {
        Matcher size = Pattern.compile(field + ":\\s*(\\d+) kB").matcher(read(file));
        return size.find() ? OptionalLong.of(Long.parseLong(size.group(1)) << 10) : OptionalLong.empty();
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of("/proc", file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The system is not Linux.
        }
    }
}
