package dev.huck.service.http.console;

import dev.huck.json.CallContext;
import dev.huck.json.Index;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A service with a parameter of each kind, and with each part of the state. */
@Emits(Store.Order.class)
public interface Store {
    enum Status {
        OPEN,
        PAID
    }

    record Order(long id, String customer, long cents, Status status, Optional<String> note) {}

    sealed interface Discount {}

    record Percent(double rate) implements Discount {}

    record Both(Discount first, Discount second) implements Discount {}

    enum Voucher implements Discount {
        WELCOME,
        BIRTHDAY
    }

    record Category(String name, List<Category> children, Optional<Category> parent) {}

    record Offer(
            Category category,
            Map<Integer, Boolean> sizes,
            Discount discount,
            Optional<Instant> until,
            Optional<Status> status) {}

    final class TooExpensive extends Exception {
        private static final long serialVersionUID = 1;

        final long limit;

        TooExpensive(long limit) {
            super("the order is above the limit");
            this.limit = limit;
        }
    }

    @Write("Places an order, which expires after a day.")
    Order place(String customer, long cents, Optional<String> note) throws TooExpensive;

    @Write
    void expire(long id);

    @Write("Divides an order's price.")
    long split(long id, int parts);

    @Write(value = "Takes the oldest order, and waits if there is none.", waits = true)
    Optional<Order> take(Duration timeout);

    @Read("Counts the orders.")
    int count();

    @Read("Returns its argument as Java prints it.")
    String preview(Offer offer);

    static Machine machine() {
        return Machines.of(Store.class, new Orders());
    }

    final class Orders implements Store {
        private static final long LIMIT = Long.MAX_VALUE - 1;

        private final Table<Long, Order> orders = Table.create();
        private final Index<String, Order> byCustomer = orders.index(Order::customer);
        private long lastId;

        @Override
        public Order place(String customer, long cents, Optional<String> note) throws TooExpensive {
            if (cents > LIMIT) {
                throw new TooExpensive(LIMIT);
            }
            Order order = new Order(++lastId, customer, cents, Status.OPEN, note);
            orders.put(order.id(), order);
            CallContext.emit(order);
            CallContext.schedule(Store.class, Duration.ofDays(1), store -> store.expire(order.id()));
            return order;
        }

        @Override
        public void expire(long id) {
            orders.remove(id);
        }

        @Override
        public long split(long id, int parts) {
            return Optional.ofNullable(orders.get(id)).orElseThrow().cents() / parts;
        }

        @Override
        public Optional<Order> take(Duration timeout) {
            if (orders.isEmpty()) {
                CallContext.waitForChange(timeout);
            }
            return Optional.ofNullable(orders.pollFirstEntry()).map(Map.Entry::getValue);
        }

        @Override
        public int count() {
            return byCustomer.size();
        }

        @Override
        public String preview(Offer offer) {
            return offer.toString();
        }
    }
}
