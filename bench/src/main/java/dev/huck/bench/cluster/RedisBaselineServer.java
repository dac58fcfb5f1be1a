package dev.huck.bench.cluster;

import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import dev.huck.harness.ProcessSignals;
import dev.huck.harness.RedisProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A single redis-server with an append-only file. */
public final class RedisBaselineServer implements ServerUnderTest, PausableServers {
    private final ChildProcesses children;
    private final Path folder;
    private final List<String> options;
    private RedisProcess process;

    /**
     * Starts the redis-server process.
     *
     * @param folder the folder for the append-only file
     * @param appendFsync when to sync the file: always, everysec, no
     */
    public RedisBaselineServer(ChildProcesses children, Path folder, String appendFsync) throws IOException {
        this.children = children;
        this.folder = folder;
        this.options = List.of(
                "--appendonly",
                "yes",
                "--appendfsync",
                appendFsync,
                // Disables AOF rewrites: they run in a child process, whose CPU time would not be counted.
                "--auto-aof-rewrite-percentage",
                "0");
        process = new RedisProcess(children, "redis-server", folder, BenchmarkHost.freePort(), options);
    }

    /** Lets the server rewrite its append-only file, as it does by default. */
    public void enableRewrites() throws IOException {
        OneShotClient.call(address(), "CONFIG", "SET", "auto-aof-rewrite-percentage", "100");
    }

    /** Rewrites the append-only file, so that it holds only an RDB snapshot, and waits for the end. */
    public void rewrite() throws IOException {
        OneShotClient.call(address(), "CONFIG", "SET", "auto-aof-rewrite-percentage", "0");
        awaitRewrite();
        OneShotClient.call(address(), "BGREWRITEAOF");
        awaitRewrite();
    }

    private void awaitRewrite() throws IOException {
        Await.retrying(
                "end of the rewrite",
                () -> OneShotClient.call(address(), "INFO", "persistence").contains("aof_rewrite_in_progress:0")
                        ? this
                        : null);
    }

    /** Starts a killed server again on another port, and waits until it has loaded its data. */
    public void restart() throws IOException {
        process = new RedisProcess(children, "redis-server", folder, BenchmarkHost.freePort(), options);
    }

    /** Whether the installed redis-server has {@code WAITAOF}, which Redis 7.2 added. */
    public static boolean hasWaitAof() {
        return !version().matches(".* v=([1-6]\\.|7\\.[01]\\.).*");
    }

    long pid() {
        return process.pid();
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
    public void pause() throws IOException {
        if (process.process().isAlive()) {
            ProcessSignals.pause(process.process());
        }
    }

    @Override
    public void resume() throws IOException {
        if (process.process().isAlive()) {
            ProcessSignals.resume(process.process());
        }
    }

    /** Kills the server and waits until it has ended. */
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
