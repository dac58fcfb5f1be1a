package dev.huck.bench.cluster;

import dev.huck.bench.load.ResourceMonitor;
import dev.huck.harness.ChildProcesses;
import dev.huck.harness.RedisProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A single redis-server with an append-only file. */
public final class RedisBaselineServer implements ServerUnderTest {
    private final RedisProcess process;

    /**
     * Starts the redis-server process.
     *
     * @param folder the folder for the append-only file
     * @param appendFsync when to sync the file: always, everysec, no
     */
    public RedisBaselineServer(ChildProcesses children, Path folder, String appendFsync) throws IOException {
        List<String> options = List.of(
                "--appendonly",
                "yes",
                "--appendfsync",
                appendFsync,
                // Disables AOF rewrites: they run in a child process, whose CPU time would not be counted.
                "--auto-aof-rewrite-percentage",
                "0");
        process = new RedisProcess(children, "redis-server", folder, BenchmarkHost.freePort(), options);
    }

    /** Returns the version of redis-server, or "unknown" if it is not on the PATH. */
    static String version() {
        return BenchmarkHost.firstOutputLine("redis-server", "--version");
    }

    /** Whether redis-server is installed. */
    public static boolean isInstalled() {
        return !version().equals(BenchmarkHost.UNKNOWN);
    }

    @Override
    public String address() {
        return process.address();
    }

    @Override
    public ResourceMonitor resourceMonitor() throws IOException {
        return new ResourceMonitor(List.of(process.pid()), List.of());
    }

    @Override
    public void close() {
        process.kill();
    }
}
