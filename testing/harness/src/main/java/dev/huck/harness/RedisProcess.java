package dev.huck.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process of a redis-server on loopback. It saves no dump by itself. */
public final class RedisProcess implements AutoCloseable {
    private final int port;
    private final Process process;

    /**
     * Starts it, and waits until it has loaded its files.
     *
     * @param program {@code redis-server}, or another one with its options
     * @param folder for its files and its output
     */
    public RedisProcess(Starter starter, String program, Path folder, int port, List<String> options)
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
        try (Wire wire = new Wire(port)) {
            return !(wire.call("PING") instanceof Wire.Failure failure
                    && failure.message().startsWith("LOADING"));
        }
    }

    public int port() {
        return port;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public long pid() {
        return process.pid();
    }

    /** Kills it, and waits for its end. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Asks it to stop, and kills it if that takes too long. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        kill();
    }
}
