package dev.huck.bench.http;

import dev.huck.json.Table;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.spring.HuckService;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;

/** The measured service. It has {@link #KEYS} orders of each size from the start, so that each read finds one. */
interface Orders {
    int KEYS = 100;
    int SMALL_LINES = 1;
    int LARGE_LINES = 100;

    record Line(String article, int count, long cents) {}

    record Order(String customer, List<Line> lines) {
        static Order withLines(int lines) {
            return new Order(
                    "anna",
                    IntStream.range(0, lines)
                            .mapToObj(line -> new Line("article-" + line, line + 1, 1_999L + line))
                            .toList());
        }
    }

    /** Replaces an order, and returns the number of writes so far. */
    @Write
    long put(String key, Order order);

    @Read
    Order find(String key);

    @HuckService
    final class State implements Orders {
        private final Table<String, Order> orders = Table.create();
        private long writes;

        State() {
            for (int lines : new int[] {SMALL_LINES, LARGE_LINES}) {
                for (int key = 0; key < KEYS; key++) {
                    orders.put(String.format(Locale.ROOT, "%d-%012d", lines, key), Order.withLines(lines));
                }
            }
        }

        @Override
        public long put(String key, Order order) {
            orders.put(key, order);
            return ++writes;
        }

        @Override
        public Order find(String key) {
            return Objects.requireNonNull(orders.get(key), key);
        }
    }
}
