package dev.huck.system.tables;

import dev.huck.json.Index;
import dev.huck.json.Table;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;

/** A bank that keeps every transfer. Its accounts begin at zero, and may be overdrawn. */
public interface Bank {
    int ACCOUNTS = 100;

    record Transfer(long id, int from, int to, long cents, String note) {}

    @Write
    void transfer(long id, int from, int to, long cents, String note);

    @Read
    boolean has(long id);

    @Read
    long sum();

    /** Counts the accounts whose balance is not the result of their transfers. */
    @Read
    long wrongBalances();

    final class State implements Bank {
        private final Table<Integer, Long> balances = Table.create();
        private final Table<Long, Transfer> transfers = Table.create();
        private final Index<Integer, Transfer> byPayer = transfers.index(Transfer::from);

        @Override
        public void transfer(long id, int from, int to, long cents, String note) {
            balances.merge(from, -cents, Long::sum);
            transfers.put(id, new Transfer(id, from, to, cents, note));
            balances.merge(to, cents, Long::sum);
        }

        @Override
        public boolean has(long id) {
            return transfers.containsKey(id);
        }

        @Override
        public long sum() {
            return balances.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public long wrongBalances() {
            long[] expected = new long[ACCOUNTS];
            byPayer.forEach(transfer -> expected[transfer.from()] -= transfer.cents());
            transfers.values().forEach(transfer -> expected[transfer.to()] += transfer.cents());
            long wrong = 0;
            for (int account = 0; account < ACCOUNTS; account++) {
                wrong += balances.getOrDefault(account, 0L) == expected[account] ? 0 : 1;
            }
            return wrong;
        }
    }
}
