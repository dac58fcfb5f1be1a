package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.client.HuckClient;
import dev.huck.raft.api.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Implements {@code huck-bench tables}. */
@CommandLine.Command(
        name = "huck-bench tables",
        description = "Measures tables: beside a TreeMap, on one node, on three nodes, and beside PostgreSQL.",
        mixinStandardHelpOptions = true)
public final class TablesCommand implements Callable<Integer> {
    private static final int BATCH = 1_000;
    private static final int STARTS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private enum Part {
        MAPS,
        EMBEDDED,
        CLUSTER,
        TRANSFERS,
        DISK
    }

    @Option(names = "--rows", description = "the rows on the nodes (default: ${DEFAULT-VALUE})")
    private long rows = 1_000_000;

    @Option(names = "--heap", description = "each node's heap (default: ${DEFAULT-VALUE})")
    private String heap = "1g";

    @Option(
            names = "--table-store",
            description = "where the nodes of CLUSTER and TRANSFERS keep their tables (default: ${DEFAULT-VALUE})")
    private String tableStore = "heap";

    @Option(names = "--parts", split = ",", description = "some of ${COMPLETION-CANDIDATES} (default: all)")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--postgres",
            description = "the folder of PostgreSQL's programs, such as /usr/lib/postgresql/15/bin")
    private @Nullable Path postgres;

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
            try (ServiceCluster cluster = new ServiceCluster(BenchmarkOrders.class, heap, tableStore)) {
                measure(cluster);
            }
        }
        if (parts.contains(Part.TRANSFERS) && postgres == null) {
            System.out.println("SKIPPED transfers: --postgres is missing");
        } else if (parts.contains(Part.TRANSFERS) && postgres != null) {
            BankComparison.besidePostgres(postgres, Math.toIntExact(rows), heap, tableStore);
        }
        if (parts.contains(Part.DISK)) {
            BankComparison.diskBesideHeap(heap);
        }
        return 0;
    }

    private void measure(ServiceCluster cluster) throws Exception {
        cluster.start(0);
        try (HuckClient client = cluster.connect();
                HuckClient admin = cluster.connect()) {
            BenchmarkOrders orders = client.as(BenchmarkOrders.class);
            long start = System.nanoTime();
            for (long first = 0; first < rows; first += BATCH) {
                orders.put(first, BATCH);
            }
            System.out.printf(Locale.ROOT, "one node loads the rows: %.1f s%n", (System.nanoTime() - start) / 1e9);
            for (int number = 1; number < 3; number++) {
                System.out.printf(Locale.ROOT, "a new node joins: %.1f s%n", cluster.start(number));
            }
            String term = info(admin, "raft_term");
            printLongestWait("10 s without either", orders, () -> TimeUnit.SECONDS.sleep(10));
            printLongestWait(
                    "a backup",
                    orders,
                    () -> admin.call(TIMEOUT, Command.of("RAFT", "GROUP", "BACKUP"))
                            .orThrow());
            printLongestWait(
                    "a comparison",
                    orders,
                    () -> admin.call(TIMEOUT, Command.of("RAFT", "COMPARE")).orThrow());
            System.out.println("election meanwhile: " + (term.equals(info(admin, "raft_term")) ? "no" : "yes"));
        }
        System.out.println("greatest resident memory of a node: " + cluster.peakResidentMebibytes() + " MiB");
        for (int i = 0; i < STARTS; i++) {
            cluster.kill(2);
            System.out.printf(Locale.ROOT, "restart of a killed node: %.1f s%n", cluster.start(2));
        }
        System.out.printf(Locale.ROOT, "a new node joins: %.1f s%n", cluster.start(3));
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
        long begin = System.nanoTime();
        long writes = 0;
        for (; !running.isDone(); writes++) {
            long start = System.nanoTime();
            orders.put(ThreadLocalRandom.current().nextLong(rows), 1);
            longest = Math.max(longest, System.nanoTime() - start);
        }
        running.get();
        System.out.printf(
                Locale.ROOT,
                "longest wait of a write during %s: %d ms (%,d writes in %.1f s)%n",
                during,
                TimeUnit.NANOSECONDS.toMillis(longest),
                writes,
                (System.nanoTime() - begin) / 1e9);
    }
}
