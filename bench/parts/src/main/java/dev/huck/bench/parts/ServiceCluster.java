package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.client.HuckClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The processes of a typed service's nodes, with the JVM flags that the manual recommends. */
final class ServiceCluster implements AutoCloseable {
    private final Class<?> mainClass;
    private final String heap;
    private final String tableStore;
    private final ScratchFolder scratch;
    private final Map<Integer, Process> nodes = new HashMap<>();
    private final List<Integer> ports = new ArrayList<>();

    ServiceCluster(Class<?> mainClass, String heap, String tableStore) throws IOException {
        this.tableStore = tableStore;
        scratch = new ScratchFolder(ProjectPaths.FOLDER.resolve(Path.of("target", "bench-tables-" + tableStore)));
        this.mainClass = mainClass;
        this.heap = heap;
    }

    static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    HuckClient connect() {
        return HuckClient.connect(address(0));
    }

    private String address(int number) {
        return "127.0.0.1:" + ports.get(number);
    }

    /** Starts a node, and returns the seconds until it is ready. */
    double start(int number) throws IOException, InterruptedException {
        if (number == ports.size()) {
            ports.add(freePort());
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-cp",
                System.getProperty("java.class.path"),
                mainClass.getName(),
                "--table-store",
                tableStore,
                "-a",
                address(number),
                "-d",
                scratch.folder().resolve("node" + number).toString()));
        if (number > 0) {
            command.addAll(List.of("-j", address(0)));
        }
        long start = System.nanoTime();
        Path log = scratch.folder().resolve("node" + number + ".log");
        Process node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        nodes.put(number, node);
        while (!isReady(ports.get(number))) {
            if (node.waitFor(100, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("a node has ended: " + Files.readString(log));
            }
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private static boolean isReady(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("RAFT READY\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == '+';
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Ends a node as {@code kill -9} does. */
    void kill(int number) throws InterruptedException {
        Objects.requireNonNull(nodes.remove(number)).destroyForcibly().waitFor();
    }

    /** Returns the greatest resident memory that any running node has had, in MiB. */
    long peakResidentMebibytes() throws IOException {
        long peak = 0;
        for (Process node : nodes.values()) {
            try (Stream<String> lines = Files.lines(Path.of("/proc", String.valueOf(node.pid()), "status"))) {
                String line = lines.filter(each -> each.startsWith("VmHWM:"))
                        .findFirst()
                        .orElseThrow();
                peak = Math.max(peak, Long.parseLong(line.replaceAll("\\D", "")) >> 10);
            }
        }
        return peak;
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(node -> node.destroyForcibly().onExit().join());
        scratch.close();
    }
}
