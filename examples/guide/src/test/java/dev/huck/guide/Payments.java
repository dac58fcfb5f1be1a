package dev.huck.guide;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The service for which {@code src/test/node/client.ts} uses a generated client. */
@Emits(Payments.Event.class)
public interface Payments {
    enum Tier {
        BASIC,
        GOLD
    }

    record Account(String name, Tier tier, long balance, List<String> tags) {}

    sealed interface Event {}

    record Opened(Account account) implements Event {}

    record Paid(long number, String reference) implements Event {}

    final class Overdrawn extends Exception {
        private static final long serialVersionUID = 1;
        public final long missing;

        public Overdrawn(long missing) {
            this.missing = missing;
        }
    }

    @Write("Opens an account.")
    void open(Account account);

    @Write("Takes money from an account, and returns the payment's number.")
    long pay(String account, long amount, String reference) throws Overdrawn;

    @Read
    Optional<Account> find(String name);

    @Write(waits = true)
    Optional<Account> awaitAccount(String name, Duration timeout);

    @Read
    Map<String, Long> balances();

    final class State implements Payments {
        private final Table<String, Account> accounts = Table.create();
        private long payments;

        @Override
        public void open(Account account) {
            accounts.put(account.name(), account);
            CallContext.emit(new Opened(account));
        }

        @Override
        public long pay(String account, long amount, String reference) throws Overdrawn {
            Account from = find(account).orElseThrow(() -> new Overdrawn(amount));
            if (from.balance() < amount) {
                throw new Overdrawn(amount - from.balance());
            }
            accounts.put(account, new Account(account, from.tier(), from.balance() - amount, from.tags()));
            CallContext.emit(new Paid(++payments, reference));
            return payments;
        }

        @Override
        public Optional<Account> find(String name) {
            return Optional.ofNullable(accounts.get(name));
        }

        @Override
        public Optional<Account> awaitAccount(String name, Duration timeout) {
            if (!accounts.containsKey(name)) {
                CallContext.waitForChange(timeout);
            }
            return find(name);
        }

        @Override
        public Map<String, Long> balances() {
            return accounts.values().stream().collect(Collectors.toMap(Account::name, Account::balance));
        }
    }

    static void main(String[] arguments) {
        HuckServer.of("payments", () -> Machines.of(Payments.class, new State()))
                .run(arguments);
    }
}
