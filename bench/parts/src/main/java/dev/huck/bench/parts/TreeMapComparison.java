package dev.huck.bench.parts;

import dev.huck.bench.parts.BenchmarkOrders.Order;
import dev.huck.json.TestService;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Compares a table with {@code TreeMap}s of a million rows, without a cluster. */
final class TreeMapComparison {
    private static final int ROWS = 1_000_000;
    private static final int BATCH = 100;
    private static final int TURNS = 9;

    private record Place(String customer, long id) {}

    private TreeMapComparison() {}

    static void run() {
        compareHeap();
        NavigableMap<Long, Order> map = new TreeMap<>();
        BenchmarkOrders table = TestService.of(BenchmarkOrders.class, new BenchmarkOrders.Plain())
                .proxy();
        compareRate("put", first -> table.put(first, BATCH), first -> {
            for (long number = first; number < first + BATCH; number++) {
                map.put(Order.idOf(number), Order.of(number));
            }
        });
        long[] sums = new long[2];
        compareRate("get", first -> sums[0] += table.get(first, BATCH), first -> {
            for (long number = first; number < first + BATCH; number++) {
                sums[1] += Objects.requireNonNull(map.get(Order.idOf(number))).cents();
            }
        });
        if (sums[0] != sums[1]) {
            throw new IllegalStateException("the table has other rows than the map");
        }
    }

    private static void compareHeap() {
        long empty = usedHeap();
        BenchmarkOrders table = TestService.of(BenchmarkOrders.class, new BenchmarkOrders.Indexed())
                .proxy();
        secondsOf(first -> table.put(first, BATCH));
        long withTable = usedHeap();
        Map<Long, Order> rows = new TreeMap<>();
        Map<Place, Order> index =
                new TreeMap<>(Comparator.comparing(Place::customer).thenComparingLong(Place::id));
        for (int number = 0; number < ROWS; number++) {
            Order order = Order.of(number);
            rows.put(order.id(), order);
            index.put(new Place(order.customer(), order.id()), order);
        }
        long withMaps;
        try {
            withMaps = usedHeap();
        } finally {
            Reference.reachabilityFence(List.of(table, rows, index));
        }
        System.out.printf(
                Locale.ROOT,
                "heap for a row and its index entry: %d bytes; in two TreeMaps: %d%n",
                (withTable - empty) / ROWS,
                (withMaps - withTable) / ROWS);
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static void compareRate(String name, LongConsumer table, LongConsumer map) {
        double[] ratios = new double[TURNS];
        Arrays.setAll(ratios, turn -> secondsOf(map) / secondsOf(table));
        Arrays.sort(ratios);
        System.out.printf(Locale.ROOT, "%s, relative to a TreeMap: %.2f%n", name, ratios[TURNS / 2]);
    }

    private static double secondsOf(LongConsumer batch) {
        long start = System.nanoTime();
        for (long first = 0; first < ROWS; first += BATCH) {
            batch.accept(first);
        }
        return (System.nanoTime() - start) / 1e9;
    }
}
