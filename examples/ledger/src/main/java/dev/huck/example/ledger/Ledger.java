package dev.huck.example.ledger;

import dev.huck.json.CallContext;
import dev.huck.json.Table;
import dev.huck.raft.api.*;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.spring.HuckService;
import java.time.Duration;
import java.util.*;
import java.util.Map;
import java.util.Optional;

@Emits(Ledger.Posting.class)
interface Ledger {
    @Write
    Posting pay(Payment payment);

    @Write("Reserves the money for a time, and returns the hold's id.")
    long hold(Payment payment, int seconds);

    @Write
    Posting capture(long hold);

    @Write(internal = true)
    void expire(long hold);

    @Read
    Map<String, Long> balances();

    record Payment(String from, String to, long amount) {
        public Payment {
            if (amount <= 0 || !from.matches("\\w{1,40}") || !to.matches("\\w{1,40}")) {
                throw new IllegalArgumentException("a payment needs two account names and a positive amount");
            }
        }
    }

    record Posting(long number, String from, String to, long amount) {}

    @HuckService
    class Books implements Ledger {
        private final Table<String, Long> balances = Table.create();
        private final Table<Long, Payment> holds = Table.create();
        private long postings;

        Books() {
            balances.put("bank", 1_000_000_000_000L);
        }

        @Override
        public Posting pay(Payment payment) {
            return post(payment.from(), payment.to(), payment.amount());
        }

        @Override
        public long hold(Payment payment, int seconds) {
            if (seconds < 1) {
                throw new CommandException("ERR a hold must last at least one second");
            }
            long id = post(payment.from(), "(held)", payment.amount()).number();
            holds.put(id, payment);
            CallContext.schedule(Ledger.class, Duration.ofSeconds(seconds), ledger -> ledger.expire(id));
            return id;
        }

        @Override
        public Posting capture(long hold) {
            Payment payment = Optional.ofNullable(holds.remove(hold))
                    .orElseThrow(() -> new CommandException("NOHOLD the hold has ended, or never existed"));
            return post("(held)", payment.to(), payment.amount());
        }

        @Override
        public void expire(long hold) {
            Optional.ofNullable(holds.remove(hold)).ifPresent(held -> post("(held)", held.from(), held.amount()));
        }

        @Override
        public Map<String, Long> balances() {
            return balances;
        }

        private Posting post(String from, String to, long amount) {
            if (balances.getOrDefault(from, 0L) < amount) {
                throw new CommandException("OVERDRAWN " + from + " has too little money");
            }
            balances.merge(from, -amount, Long::sum);
            balances.merge(to, amount, Long::sum);
            Posting posting = new Posting(++postings, from, to, amount);
            CallContext.emit(posting);
            return posting;
        }
    }
}
