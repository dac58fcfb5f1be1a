package dev.huck.bench.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Monitors the resource usage of the server's processes and of the load generator's own process. */
public final class Watch {
    private final ProcessMeter generator = new ProcessMeter(ProcessHandle.current());
    private final List<ProcessMeter> servers = new ArrayList<>();
    private final List<GcLog> logs = new ArrayList<>();

    /**
     * Creates a monitor, which starts measuring when {@link #begin} is called.
     *
     * @param pids the process ids of the servers
     * @param gcLogs the files that the servers' JVMs write with {@code -Xlog:gc}
     */
    public Watch(List<Long> pids, List<Path> gcLogs) throws IOException {
        for (long pid : pids) {
            servers.add(new ProcessMeter(
                    ProcessHandle.of(pid).orElseThrow(() -> new IOException("there is no process " + pid))));
        }
        gcLogs.forEach(log -> logs.add(new GcLog(log)));
    }

    /** Starts the measurement. */
    public void begin() throws IOException {
        for (GcLog log : logs) {
            log.begin();
        }
        for (ProcessMeter server : servers) {
            server.begin();
        }
        generator.begin();
    }

    /** Returns the resources used since the measurement began, with CPU time divided by the number of operations. */
    public Usage end(long operations) throws IOException {
        double generatorMicros = generator.micros() / operations;
        List<ProcessUse> processes = new ArrayList<>();
        for (ProcessMeter server : servers) {
            processes.add(server.use(operations));
        }
        List<GcPauses> pauses = new ArrayList<>();
        for (GcLog log : logs) {
            pauses.add(log.pauses());
        }
        return new Usage(generatorMicros, processes, pauses);
    }
}
