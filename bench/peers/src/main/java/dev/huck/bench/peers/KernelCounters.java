package dev.huck.bench.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the events that Linux counts in {@code /proc}. */
final class KernelCounters {
    private KernelCounters() {}

    /**
     * Returns the totals of some processes by their names in a table. The reads and writes are the system calls of the
     * families {@code read} and {@code write}, without {@code send} and {@code recv}. The packets are those of the whole
     * host.
     */
    static Map<String, Long> read(List<Long> pids) throws IOException {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (long pid : pids) {
            Path process = Path.of("/proc", "" + pid);
            try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                for (Path thread : threads.toList()) {
                    try {
                        String status = Files.readString(thread.resolve("status"));
                        counts.merge("wake-ups", field(status, "voluntary_ctxt_switches", 0), Long::sum);
                        counts.merge(
                                "preemptions and yields", field(status, "nonvoluntary_ctxt_switches", 0), Long::sum);
                    } catch (IOException e) {
                        if (Files.exists(thread)) {
                            throw e;
                        }
                    }
                }
            }
            String io = Files.readString(process.resolve("io"));
            counts.merge("reads", field(io, "syscr", 0), Long::sum);
            counts.merge("writes", field(io, "syscw", 0), Long::sum);
        }
        counts.put("loopback packets", field(Files.readString(Path.of("/proc/net/dev")), "lo", 1));
        return counts;
    }

    /** Returns a number of the line that begins with a name and a colon. */
    private static long field(String text, String name, int column) throws IOException {
        return text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(name + ":"))
                .map(line ->
                        Long.valueOf(line.substring(name.length() + 1).strip().split("\\s+", -1)[column]))
                .findFirst()
                .orElseThrow(() -> new IOException("the operating system does not report " + name));
    }
}
