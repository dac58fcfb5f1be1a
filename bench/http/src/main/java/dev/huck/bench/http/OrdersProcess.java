package dev.huck.bench.http;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.harness.ProcessSignals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process of an {@link OrdersApplication}. */
final class OrdersProcess implements PausableServers, AutoCloseable {
    private static final long START_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ScratchFolder scratch =
            new ScratchFolder(ProjectPaths.FOLDER.resolve(Path.of("target", "bench-http")));
    private final Path log = scratch.folder().resolve("log");
    private final int nodePort = freePort();
    private final int tomcatPort = freePort();
    private final Process process;

    OrdersProcess(List<String> jvmFlags) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmFlags);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                OrdersApplication.class.getName(),
                "--huck.node.directory=" + scratch.folder().resolve("data"),
                "--huck.node.address=" + nodeAddress(),
                "--server.address=127.0.0.1",
                "--server.port=" + tomcatPort,
                // By default, Tomcat closes a connection after 100 requests.
                "--server.tomcat.max-keep-alive-requests=-1"));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    String nodeAddress() {
        return "127.0.0.1:" + nodePort;
    }

    String tomcatAddress() {
        return "127.0.0.1:" + tomcatPort;
    }

    long pid() {
        return process.pid();
    }

    /** Waits until the controller answers a read, for which the node must lead. */
    void awaitReady() throws IOException, InterruptedException {
        long start = System.nanoTime();
        URI read = URI.create("http://" + tomcatAddress() + "/call/find?key=" + Orders.SMALL_LINES + "-000000000000");
        while (true) {
            try {
                read.toURL().openStream().close();
                return;
            } catch (IOException e) {
                if (process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - start > START_TIMEOUT_NANOS) {
                    throw new IOException("the application has not started: " + Files.readString(log), e);
                }
            }
        }
    }

    @Override
    public void pause() throws IOException {
        ProcessSignals.pause(process);
    }

    @Override
    public void resume() throws IOException {
        ProcessSignals.resume(process);
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        scratch.close();
    }
}
