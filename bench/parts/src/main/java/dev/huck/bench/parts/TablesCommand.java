package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.client.HuckClient;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Implements {@code huck-bench tables}. */
@CommandLine.Command(
        name = "huck-bench tables",
        description = "Measures tables: beside a TreeMap, on one node, and on three nodes.",
        mixinStandardHelpOptions = true)
public final class TablesCommand implements Callable<Integer> {
    private static final int BATCH = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private enum Part {
        MAPS,
        EMBEDDED,
        CLUSTER
    }

    @Option(names = "--rows", description = "the rows on the nodes (default: ${DEFAULT-VALUE})")
    private long rows = 1_000_000;

    @Option(names = "--heap", description = "each node's heap (default: ${DEFAULT-VALUE})")
    private String heap = "1g";

    @Option(names = "--parts", split = ",", description = "some of ${COMPLETION-CANDIDATES} (default: all)")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    private final Map<Integer, Process> nodes = new HashMap<>();
    private final List<String> addresses = new ArrayList<>();

    private TablesCommand() {}

    /** Runs the benchmark. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new TablesCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (parts.contains(Part.MAPS)) {
            TreeMapComparison.run();
        }
        if (parts.contains(Part.EMBEDDED)) {
            try (ScratchFolder scratch = BenchmarkTempFolders.createEmpty()) {
                EmbeddedTableRates.run(scratch.folder());
            }
        }
        if (parts.contains(Part.CLUSTER)) {
            try (ScratchFolder scratch = BenchmarkTempFolders.createEmpty()) {
                try {
                    measureCluster(scratch.folder());
                } finally {
                    for (Process node : nodes.values()) {
                        node.destroyForcibly().waitFor();
                    }
                }
            }
        }
        return 0;
    }

    private void measureCluster(Path folder) throws Exception {
        for (int number = 0; number < 3; number++) {
            start(folder, number);
        }
        try (HuckClient client = HuckClient.connect(addresses.get(0));
                HuckClient admin = HuckClient.connect(addresses.get(0))) {
            BenchmarkOrders orders = client.as(BenchmarkOrders.class);
            for (long first = 0; first < rows; first += BATCH) {
                orders.put(first, BATCH);
            }
            String term = info(admin, "raft_term");
            printLongestWait("3 s without either", orders, () -> TimeUnit.SECONDS.sleep(3));
            printLongestWait("a snapshot", orders, () -> admin.call(TIMEOUT, Command.of("RAFT", "SNAPSHOT", "NOW")));
            printLongestWait("a comparison", orders, () -> admin.call(TIMEOUT, Command.of("RAFT", "COMPARE")));
            System.out.println("election meanwhile: " + (term.equals(info(admin, "raft_term")) ? "no" : "yes"));
        }
        Process follower = Objects.requireNonNull(nodes.get(2));
        follower.destroy();
        follower.waitFor();
        System.out.printf(Locale.ROOT, "restart of a node: %.1f s%n", start(folder, 2));
        System.out.printf(Locale.ROOT, "a new node joins: %.1f s%n", start(folder, 3));
    }

    private static String info(HuckClient client, String field) {
        return client.call("INFO")
                .asString()
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .findFirst()
                .orElseThrow();
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    private void printLongestWait(String during, BenchmarkOrders orders, Task task) throws Exception {
        FutureTask<Boolean> running = new FutureTask<>(() -> {
            task.run();
            return true;
        });
        new Thread(running).start();
        long longest = 0;
        for (long number = 0; !running.isDone(); number++) {
            long start = System.nanoTime();
            orders.put(number % rows, 1);
            longest = Math.max(longest, System.nanoTime() - start);
        }
        running.get();
        System.out.println(
                "longest wait of a write during " + during + ": " + TimeUnit.NANOSECONDS.toMillis(longest) + " ms");
    }

    /** Starts a node, and returns the seconds until it is ready. */
    private double start(Path folder, int number) throws IOException, InterruptedException {
        if (number == addresses.size()) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                addresses.add("127.0.0.1:" + free.getLocalPort());
            }
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-cp",
                System.getProperty("java.class.path"),
                BenchmarkOrders.class.getName(),
                "-a",
                addresses.get(number),
                "-d",
                folder.resolve("node" + number).toString()));
        if (number > 0) {
            command.addAll(List.of("-j", addresses.get(0)));
        }
        long start = System.nanoTime();
        Path log = folder.resolve("node" + number + ".log");
        Process node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        nodes.put(number, node);
        while (!isReady(addresses.get(number))) {
            if (node.waitFor(100, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("a node has ended: " + Files.readString(log));
            }
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private static boolean isReady(String address) {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.substring(address.indexOf(':') + 1)))) {
            socket.getOutputStream().write("RAFT READY\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == '+';
        } catch (IOException notListening) {
            return false;
        }
    }
}
