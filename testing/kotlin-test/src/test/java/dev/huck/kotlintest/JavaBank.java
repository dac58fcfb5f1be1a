package dev.huck.kotlintest;

import dev.huck.json.CallContext;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The service of Bank.kt, in Java. */
@Emits(JavaBank.Posting.class)
public interface JavaBank {
    record AccountId(String name) {}

    sealed interface Reason {}

    record Cash() implements Reason {}

    record Invoice(int number) implements Reason {}

    record Posting(AccountId account, long amount, Reason reason) {
        public Posting {
            if (amount == 0) {
                throw new IllegalArgumentException("the amount is zero");
            }
        }
    }

    final class Overdrawn extends RuntimeException {
        private static final long serialVersionUID = 1;

        public final long missing;

        Overdrawn(long missing) {
            super(missing + " are missing");
            this.missing = missing;
        }
    }

    @Write
    long post(Posting posting) throws Overdrawn;

    @Write
    void postLater(Posting posting, Duration delay);

    @Read
    List<Posting> history(AccountId account);

    final class State implements JavaBank {
        private final Map<AccountId, List<Posting>> postings = new LinkedHashMap<>();

        @Override
        public long post(Posting posting) {
            long balance = history(posting.account()).stream()
                            .mapToLong(Posting::amount)
                            .sum()
                    + posting.amount();
            if (balance < 0) {
                throw new Overdrawn(-balance);
            }
            postings.computeIfAbsent(posting.account(), account -> new ArrayList<>())
                    .add(posting);
            CallContext.emit(posting);
            return balance;
        }

        @Override
        public void postLater(Posting posting, Duration delay) {
            CallContext.schedule(JavaBank.class, delay, bank -> bank.post(posting));
        }

        @Override
        public List<Posting> history(AccountId account) {
            return postings.getOrDefault(account, List.of());
        }
    }
}
