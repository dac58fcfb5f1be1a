package dev.huck.bench.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Monitors the resource usage of the server's processes and of the load generator's own process. */
public final class ResourceMonitor {
    private final ProcessResourceMeter generator = new ProcessResourceMeter(ProcessHandle.current());
    private final List<ProcessResourceMeter> servers = new ArrayList<>();
    private final List<GcLogReader> logs = new ArrayList<>();

    /**
     * Creates a monitor, which starts measuring when {@link #begin} is called.
     *
     * @param pids the process ids of the servers
     * @param gcLogs the files that the servers' JVMs write with {@code -Xlog:gc}
     */
    public ResourceMonitor(List<Long> pids, List<Path> gcLogs) throws IOException {
        for (long pid : pids) {
            servers.add(new ProcessResourceMeter(
                    ProcessHandle.of(pid).orElseThrow(() -> new IOException("there is no process " + pid))));
        }
        gcLogs.forEach(log -> logs.add(new GcLogReader(log)));
    }

    /** Starts the measurement. */
    public void begin() throws IOException {
        for (GcLogReader log : logs) {
            log.begin();
        }
        for (ProcessResourceMeter server : servers) {
            server.begin();
        }
        generator.begin();
    }

    /** Returns the resources used since the measurement began, with CPU time divided by the number of operations. */
    public ResourceUsage end(long operations) throws IOException {
        double generatorMicros = generator.micros() / operations;
        List<ProcessResourceUsage> processes = new ArrayList<>();
        for (ProcessResourceMeter server : servers) {
            processes.add(server.usage(operations));
        }
        List<GcPauses> pauses = new ArrayList<>();
        for (GcLogReader log : logs) {
            pauses.add(log.pauses());
        }
        return new ResourceUsage(generatorMicros, processes, pauses);
    }
}
