package dev.huck.system.tables;

import dev.huck.guide.Jobs;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.server.HuckServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;

/** The server program of the tests of tables. Its first argument names the service. */
public final class TableServer {
    public static final String STORE = "--table-store";
    public static final String DISK = "rocksdb";
    public static final String HEAP = "heap";

    private TableServer() {}

    public static void main(String[] arguments) {
        HuckServer.of("tables", () -> machine(arguments[0])).run(Arrays.copyOfRange(arguments, 1, arguments.length));
    }

    private static Machine machine(String service) {
        return switch (service) {
            case "Bank" -> Machines.of(Bank.class, new Bank.State());
            case "Documents" -> Machines.of(Documents.class, new Documents.State());
            case "Notes" -> Machines.of(Notes.class, new Notes.State());
            case "Jobs" -> Machines.of(Jobs.class, new Jobs.State());
            default -> throw new IllegalArgumentException("there is no service " + service);
        };
    }

    /** Returns the command that runs a service in a heap of the given size. */
    public static List<String> program(Class<?> service, int heapMegabytes) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(NodeProcess.FAST_START_JVM_FLAGS.split(" ")));
        command.addAll(List.of("-Xmx" + heapMegabytes + "m", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(TableServer.class.getName(), service.getSimpleName()));
        return command;
    }

    /** Returns a cluster that has no nodes yet. */
    public static ClusterProcesses cluster(Path folder, Class<?> service, int heapMegabytes, String... options) {
        ClusterProcesses cluster = new ClusterProcesses(folder, options);
        cluster.customizeWith(node -> node.program(program(service, heapMegabytes)));
        return cluster;
    }

    /** Waits until {@code /metrics} has a sample, given by its name and labels, whose value meets a condition. */
    public static void awaitMetric(NodeProcess node, String sample, DoublePredicate condition) throws Exception {
        URL metrics = URI.create("http://" + node.address() + "/metrics").toURL();
        Await.until("the expected value of " + sample, () -> {
            try (InputStream in = metrics.openStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(sample + " "))
                        .anyMatch(line -> condition.test(Double.parseDouble(line.substring(sample.length()))));
            }
        });
    }

    /** Returns the folders of all table stores in a data directory. */
    public static List<Path> storesIn(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(path -> path.endsWith("state.tables-" + DISK)).toList();
        }
    }

    /** Lets a node answer a read from its own state. */
    public static Object readLocally(NodeProcess node, Object... read) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            client.call("RAFT", "READ", "LOW");
            return client.call(read);
        }
    }
}
