package dev.huck.bench.parts;

import dev.huck.bench.parts.BenchmarkOrders.Order;
import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Measures the rate of reads, and what waiting calls cost other writes, on one node in this process. */
final class EmbeddedTableRates {
    private static final int ROWS = 1_000_000;
    private static final int WAITING = 5_000;
    private static final int IN_FLIGHT = 256;
    private static final int TURNS = 7;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The measured service. */
    public interface Orders {
        /** Puts the row with a number. */
        @Write
        CompletionStage<Void> put(long number);

        /** Returns the sum of 100 rows from a random key on. */
        @Read
        CompletionStage<Long> sum(long number);

        /** Waits for a row. */
        @Write(waits = true)
        CompletionStage<Boolean> take(long number);
    }

    private static final class OrderTable implements Orders {
        private final Table<Long, Order> orders = Table.create();

        @Override
        public CompletionStage<Void> put(long number) {
            orders.put(Order.idOf(number), Order.of(number));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Long> sum(long number) {
            return CompletableFuture.completedFuture(orders.tailMap(Order.idOf(number)).values().stream()
                    .limit(100)
                    .mapToLong(Order::cents)
                    .sum());
        }

        @Override
        public CompletionStage<Boolean> take(long number) {
            boolean isFound = orders.remove(Order.idOf(number)) != null;
            if (!isFound) {
                CallContext.waitForChange(TIMEOUT);
            }
            return CompletableFuture.completedFuture(isFound);
        }
    }

    private EmbeddedTableRates() {}

    static void run(Path folder) {
        try (Node node = Node.open(folder, "127.0.0.1:0", () -> Machines.of(Orders.class, new OrderTable()))) {
            Client client = node.client();
            Orders orders = client.as(Orders.class, TIMEOUT);
            rateOf(ROWS, orders::put);

            double[] reads = new double[TURNS];
            for (int turn = 0; turn < TURNS; turn++) {
                reads[turn] = rateOf(ROWS / 20, orders::sum);
            }
            System.out.printf(
                    Locale.ROOT,
                    "reads of 100 rows on %d cores: %,.0f a second%n",
                    Runtime.getRuntime().availableProcessors(),
                    median(reads));

            double[] costs = new double[TURNS];
            for (int turn = 0; turn < TURNS; turn++) {
                double alone = rateOf(ROWS / 5, orders::put);
                List<CompletableFuture<Boolean>> waiting = startWaitingCalls(client, orders);
                costs[turn] = alone / rateOf(ROWS / 5, orders::put);
                rateOf(WAITING, number -> orders.put(ROWS + number));
                if (!waiting.stream().allMatch(CompletableFuture::join)) {
                    throw new IllegalStateException("a waiting call has missed its row");
                }
            }
            System.out.printf(
                    Locale.ROOT,
                    "time of a write beside %,d waiting calls, relative to none: %.2f%n",
                    WAITING,
                    median(costs));
        }
    }

    private static List<CompletableFuture<Boolean>> startWaitingCalls(Client client, Orders orders) {
        List<CompletableFuture<Boolean>> calls = LongStream.range(ROWS, ROWS + WAITING)
                .mapToObj(number -> orders.take(number).toCompletableFuture())
                .toList();
        while (!client.send("info")
                .toCompletableFuture()
                .join()
                .asString()
                .contains("raft_waiting_commands:" + WAITING + "\r")) {
            if (calls.stream().anyMatch(CompletableFuture::isDone)) {
                calls.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
                throw new IllegalStateException("a call has not waited");
            }
        }
        return calls;
    }

    private static double rateOf(int count, LongFunction<CompletionStage<?>> call) {
        long start = System.nanoTime();
        CompletableFuture<?>[] running = new CompletableFuture<?>[IN_FLIGHT];
        Arrays.fill(running, CompletableFuture.completedFuture(true));
        for (int number = 0; number < count; number++) {
            running[number % IN_FLIGHT].join();
            running[number % IN_FLIGHT] = call.apply(number).toCompletableFuture();
        }
        CompletableFuture.allOf(running).join();
        return count * 1e9 / (System.nanoTime() - start);
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}
