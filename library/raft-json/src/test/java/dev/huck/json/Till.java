package dev.huck.json;

import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** A service with events, callers, an internal method and a write after a recovery. */
@Emits(Till.Event.class)
@KnowsCaller
interface Till {
    sealed interface Event {}

    record Paid(String user, long amount, Instant time) implements Event {}

    record Recovered() implements Event {}

    /** Returns the new total. */
    @Write
    long pay(long amount) throws Negative;

    @Write
    void payLater(long amount, Duration delay);

    @Write(internal = true)
    void settle(long amount) throws Negative;

    @AfterRecovery
    @Write(internal = true)
    void recovered();

    @Read
    long paidByCaller();

    @Read
    int recoveries();

    final class Negative extends Exception {
        private static final long serialVersionUID = 1;
    }

    static Machine machine() {
        return Machines.of(Till.class, new Totals());
    }

    final class Totals implements Till {
        private final Map<String, Long> paid = new TreeMap<>();
        private long total;
        private int recoveries;

        @Override
        public long pay(long amount) throws Negative {
            if (amount < 0) {
                throw new Negative();
            }
            String user = CallContext.caller().orElse("nobody");
            paid.merge(user, amount, Long::sum);
            CallContext.emit(new Paid(user, amount, CallContext.write().now()));
            total += amount;
            return total;
        }

        @Override
        public void payLater(long amount, Duration delay) {
            CallContext.schedule(Till.class, delay, till -> till.settle(amount));
        }

        @Override
        public void settle(long amount) throws Negative {
            pay(amount);
        }

        @Override
        public void recovered() {
            recoveries++;
            CallContext.emit(new Recovered());
        }

        @Override
        public long paidByCaller() {
            return paid.getOrDefault(CallContext.caller().orElseThrow(), 0L);
        }

        @Override
        public int recoveries() {
            return recoveries;
        }
    }
}
