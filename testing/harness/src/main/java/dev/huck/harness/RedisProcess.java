package dev.huck.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A redis-server process on the loopback interface, with automatic RDB saves turned off. */
public final class RedisProcess implements AutoCloseable {
    private final int port;
    private final Process process;

    /**
     * Starts the server and waits until it has loaded its data files.
     *
     * @param program {@code redis-server}, or a compatible server that takes the same options
     * @param folder the folder for the server's data files and log
     */
    public RedisProcess(ProcessStarter starter, String program, Path folder, int port, List<String> options)
            throws IOException {
        this.port = port;
        Path log = Files.createDirectories(folder).resolve("redis.log");
        List<String> command = new ArrayList<>(
                List.of(program, "--port", "" + port, "--bind", "127.0.0.1", "--save", "", "--dir", "" + folder));
        command.addAll(options);
        process = starter.start(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()));
        try {
            Await.retrying("answer of " + program, () -> !process.isAlive() || isLoaded() ? process : null);
            if (!process.isAlive()) {
                throw new IOException(program + " has ended: " + Files.readString(log));
            }
        } catch (IOException e) {
            kill();
            throw e;
        }
    }

    private boolean isLoaded() throws IOException {
        try (RespTestClient wire = new RespTestClient(port)) {
            return !(wire.call("PING") instanceof RespTestClient.ErrorReply failure
                    && failure.message().startsWith("LOADING"));
        }
    }

    public int port() {
        return port;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns the process, for example to send it a signal. */
    public Process process() {
        return process;
    }

    public long pid() {
        return process.pid();
    }

    /** Kills the server and waits for it to exit. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM, and kills the server if it is still running after ten seconds. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        kill();
    }
}
