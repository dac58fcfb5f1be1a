package dev.huck.bench.parts;

import dev.huck.json.Index;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.time.Instant;
import java.util.Objects;

/** The service of {@link TablesCommand}: rows of about 100 bytes with one index, whose keys are in random order. */
public interface BenchmarkOrders {
    /** A row. */
    record Order(long id, String customer, long cents, Instant time, String note) {
        static long idOf(long number) {
            return number * 0x9E3779B97F4A7C15L;
        }

        static Order of(long number) {
            return new Order(
                    idOf(number),
                    "customer" + number % 10_000,
                    number,
                    Instant.ofEpochSecond(1_900_000_000L + number),
                    "n".repeat(50) + number);
        }
    }

    /** Puts the rows with some numbers. */
    @Write
    void put(long first, int count);

    /** Gets the rows with some numbers, and returns a sum of them. */
    @Read
    long get(long first, int count);

    /** A table without an index, to compare with one {@code TreeMap}. */
    class Plain implements BenchmarkOrders {
        final Table<Long, Order> orders = Table.create();

        @Override
        public void put(long first, int count) {
            for (long number = first; number < first + count; number++) {
                orders.put(Order.idOf(number), Order.of(number));
            }
        }

        @Override
        public long get(long first, int count) {
            long sum = 0;
            for (long number = first; number < first + count; number++) {
                sum += Objects.requireNonNull(orders.get(Order.idOf(number))).cents();
            }
            return sum;
        }
    }

    /** The table with its index. */
    final class Indexed extends Plain {
        final Index<String, Order> byCustomer = orders.index(Order::customer);
    }

    /** Runs a node. */
    static void main(String[] arguments) {
        HuckServer.of("orders", () -> Machines.of(BenchmarkOrders.class, new Indexed()))
                .run(arguments);
    }
}
