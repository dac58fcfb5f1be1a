package dev.huck.released.orders;

import dev.huck.client.HuckClient;
import dev.huck.json.CallContext;
import dev.huck.json.KnowsCaller;
import dev.huck.json.Machines;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A typed service, which {@code testing/released/make} compiles against a release. Version 1 of the program is this file
 * without the lines that end with the comment "v2". The script also derives three incompatible programs, by replacing text.
 */
@Emits(Orders.Placed.class)
@KnowsCaller
public interface Orders {
    @Write("Adds to the stock of an article.")
    CompletionStage<Long> restock(String article, long count);

    @Write("Takes the items out of the stock, and returns the order's number.")
    long place(Request request, Optional<LocalDate> due) throws OutOfStock;

    @Write
    void ship(long number, Carrier carrier);

    @Write @Since(2) // v2
    boolean cancel(long number); // v2

    @Write("Returns the version of the service that is in use.")
    int activeVersion();

    @Write("Schedules a call of remind, and returns the timer's id.")
    long remindLater(String text, long seconds);

    @Write("Adds to the reminders, and then throws if the text ends with 'fails'.")
    void remind(String text);

    @Write
    boolean cancelReminder(long timer);

    @Read
    List<String> reminders();

    @Read
    Optional<Order> order(long number);

    @Read
    List<Order> orders(Status status);

    @Read
    Map<String, Long> stock();

    @Read
    List<String> history();

    enum Status {
        OPEN,
        SHIPPED,
        @Since(2) CANCELLED, // v2
    }

    enum Carrier {
        POST,
        @Since(2) COURIER, // v2
    }

    record Item(String article, int count, BigDecimal price) {}

    record Placed(long number, String user) {}

    record Request(
            String customer,
            @Since(2) String note, // v2
            List<Item> items) {}

    record Order(
            long number,
            @Since(2) int points, // v2
            Request request,
            Optional<LocalDate> due,
            Instant placed,
            UUID token,
            Status status) {
        Order with(Status other) {
            return new Order(
                    number,
                    points, // v2
                    request, due, placed, token, other);
        }
    }

    final class OutOfStock extends Exception {
        private static final long serialVersionUID = 1;

        final long missing;
        @Since(2) long available; // v2

        OutOfStock(Item item, long inStock) {
            super("too few of " + item.article());
            missing = item.count() - inStock;
            available = inStock; // v2
        }
    }

    final class Shop implements Orders {
        private final Map<String, Long> stock = new TreeMap<>();
        private final Map<Long, Order> orders = new TreeMap<>();
        /** Has a line for each write that was executed, with the version under which it ran. */
        private final List<String> history = new ArrayList<>();
        private final List<String> reminders = new ArrayList<>();
        @Since(2) private final List<Long> cancelled = new ArrayList<>(); // v2

        @Override
        public CompletionStage<Long> restock(String article, long count) {
            addHistory("restock " + article);
            CallContext.retainKey(Duration.ofDays(3650));
            return CompletableFuture.completedFuture(stock.merge(article, count, Long::sum));
        }

        @Override
        public long place(Request request, Optional<LocalDate> due) throws OutOfStock {
            // An exception does not undo this change.
            addHistory("place for " + request.customer());
            for (Item item : request.items()) {
                long inStock = stock.getOrDefault(item.article(), 0L);
                if (inStock < item.count()) {
                    throw new OutOfStock(item, inStock);
                }
            }
            request.items().forEach(item -> stock.merge(item.article(), (long) -item.count(), Long::sum));
            WriteContext context = CallContext.write();
            long number = orders.size() + 1;
            UUID token = new UUID(context.random().nextLong(), context.random().nextLong());
            orders.put(number, new Order(
                    number,
                    context.version() >= 2 ? 10 * request.items().size() : 0, // v2
                    request, due, context.now(), token, Status.OPEN));
            CallContext.emit(new Placed(number, CallContext.caller().orElse("")));
            return number;
        }

        @Override
        public void ship(long number, Carrier carrier) {
            addHistory("ship " + number + " by " + carrier);
            if (!orders.containsKey(number)) {
                throw new IllegalArgumentException("no order has the number " + number);
            }
            orders.put(number, orders.get(number).with(Status.SHIPPED));
        }

        @Override // v2
        public boolean cancel(long number) { // v2
            addHistory("cancel " + number + " after " + cancelled); // v2
            cancelled.add(number); // v2
            return orders.computeIfPresent(number, (key, order) -> order.with(Status.CANCELLED)) != null; // v2
        } // v2

        @Override
        public int activeVersion() {
            return CallContext.write().version();
        }

        @Override
        public long remindLater(String text, long seconds) {
            return CallContext.schedule(Orders.class, Duration.ofSeconds(seconds), service -> service.remind(text));
        }

        @Override
        public void remind(String text) {
            reminders.add(text);
            if (text.endsWith("fails")) {
                throw new IllegalArgumentException(text);
            }
        }

        @Override
        public boolean cancelReminder(long timer) {
            return CallContext.cancel(timer);
        }

        @Override
        public List<String> reminders() {
            return reminders;
        }

        @Override
        public Optional<Order> order(long number) {
            return Optional.ofNullable(orders.get(number));
        }

        @Override
        public List<Order> orders(Status status) {
            return orders.values().stream().filter(order -> order.status() == status).toList();
        }

        @Override
        public Map<String, Long> stock() {
            return stock;
        }

        @Override
        public List<String> history() {
            return history;
        }

        private void addHistory(String write) {
            history.add("v" + CallContext.write().version() + " " + write);
        }
    }

    static void main(String[] arguments) {
        HuckServer.of("orders", () -> Machines.of(Orders.class, new Shop())).run(arguments);
    }

    /** Calls the service through a proxy, and prints results that depend only on the service's state. */
    final class Customer {
        public static void main(String[] nodes) throws OutOfStock {
            try (HuckClient client = HuckClient.connect(nodes)) {
                Orders orders = client.as(Orders.class);
                print(orders.restock("ink", 3).toCompletableFuture().join());
                long number = orders.place(request(2), Optional.empty());
                orders.ship(number, Carrier.POST);
                Order order = orders.order(number).orElseThrow();
                print(number + " " + order.status() + " " + order.request());
                try {
                    orders.place(request(1000), Optional.of(LocalDate.of(2030, 5, 17)));
                } catch (OutOfStock e) {
                    print(e.getMessage() + ": " + e.missing + " are missing");
                }
                print(orders.order(1).orElseThrow() + " " + orders.order(0) + " " + orders.stock());
            }
        }

        /** The prefix distinguishes a result from log messages. */
        private static void print(Object result) {
            System.out.println("result " + result);
        }

        private static Request request(int count) {
            return new Request(
                    "proxy",
                    "fragile", // v2
                    List.of(new Item("ink", count, new BigDecimal("0.50"))));
        }
    }
}
