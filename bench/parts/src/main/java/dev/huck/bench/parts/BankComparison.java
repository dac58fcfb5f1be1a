package dev.huck.bench.parts;

import dev.huck.client.HuckClient;
import dev.huck.json.Index;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Measures transfers between accounts in a table on three nodes, in turns with PostgreSQL or with another table store. */
public final class BankComparison {
    /** So many accounts fit into the default cache of a table store. */
    private static final int CACHED_ACCOUNTS = 500_000;

    private static final int BATCH = 1_000;
    private static final long BALANCE = 1_000_000;
    private static final int THREADS = 64;
    private static final int WARM_UP_SECONDS = 30;
    private static final int TURN_SECONDS = 5;
    private static final int TURNS = 3;

    /** The measured service. */
    public interface Bank {
        /** Opens the accounts with some numbers. */
        @Write
        void open(int first, int count);

        /** Moves money. */
        @Write
        void transfer(int payer, int payee, long amount);
    }

    /** A row of about 100 bytes. */
    record Account(long balance, String owner, String note) {
        Account plus(long amount) {
            return new Account(balance + amount, owner, note);
        }
    }

    static final class Accounts implements Bank {
        final Table<Integer, Account> accounts = Table.create();
        final Index<String, Account> byOwner = accounts.index(Account::owner);

        @Override
        public void open(int first, int count) {
            for (int id = first; id < first + count; id++) {
                accounts.put(id, new Account(BALANCE, "owner" + id, "n".repeat(80)));
            }
        }

        @Override
        public void transfer(int payer, int payee, long amount) {
            if (add(payer, -amount) < 0) {
                throw new CommandException("OVERDRAWN " + payer);
            }
            add(payee, amount);
        }

        private long add(int id, long amount) {
            Account account = Objects.requireNonNull(accounts.get(id)).plus(amount);
            accounts.put(id, account);
            return account.balance();
        }
    }

    /** Runs transfers for a turn, and returns their number in a second. */
    private interface Turn {
        double run() throws Exception;
    }

    private BankComparison() {}

    /** Runs a node. */
    public static void main(String[] arguments) {
        HuckServer.of("bank", () -> Machines.of(Bank.class, new Accounts())).run(arguments);
    }

    static void besidePostgres(Path postgresPrograms, int accounts, String heap, String tableStore) throws Exception {
        try (PostgresBank postgres = new PostgresBank(postgresPrograms);
                ServiceCluster cluster = new ServiceCluster(BankComparison.class, heap, tableStore)) {
            postgres.start(accounts, BALANCE);
            postgres.rate(THREADS, TURN_SECONDS);
            try (HuckClient client = open(cluster, accounts)) {
                compare(warmUp(client, accounts), "PostgreSQL", () -> postgres.rate(THREADS, TURN_SECONDS));
            }
        }
    }

    static void diskBesideHeap(String heap) throws Exception {
        try (ServiceCluster disk = new ServiceCluster(BankComparison.class, heap, "rocksdb");
                ServiceCluster inHeap = new ServiceCluster(BankComparison.class, heap, "heap");
                HuckClient ofDisk = open(disk, CACHED_ACCOUNTS);
                HuckClient ofHeap = open(inHeap, CACHED_ACCOUNTS)) {
            compare(warmUp(ofDisk, CACHED_ACCOUNTS), "in the heap", warmUp(ofHeap, CACHED_ACCOUNTS));
        }
    }

    /** Starts three nodes with the accounts. */
    private static HuckClient open(ServiceCluster cluster, int accounts) throws Exception {
        cluster.start(0);
        HuckClient client = cluster.connect();
        Bank bank = client.as(Bank.class);
        for (int first = 0; first < accounts; first += BATCH) {
            bank.open(first, BATCH);
        }
        cluster.start(1);
        cluster.start(2);
        return client;
    }

    private static Turn warmUp(HuckClient client, int accounts) throws Exception {
        Bank bank = client.as(Bank.class);
        rate(bank, accounts, WARM_UP_SECONDS);
        return () -> rate(bank, accounts, TURN_SECONDS);
    }

    private static void compare(Turn measured, String name, Turn baseline) throws Exception {
        double[] rates = new double[TURNS];
        double[] baselineRates = new double[TURNS];
        for (int turn = 0; turn < TURNS; turn++) {
            rates[turn] = measured.run();
            baselineRates[turn] = baseline.run();
        }
        Arrays.sort(rates);
        Arrays.sort(baselineRates);
        System.out.printf(
                Locale.ROOT,
                "transfers in a second: %,.0f; %s: %,.0f; ratio: %.2f%n",
                rates[TURNS / 2],
                name,
                baselineRates[TURNS / 2],
                rates[TURNS / 2] / baselineRates[TURNS / 2]);
    }

    private static double rate(Bank bank, int accounts, int seconds) throws Exception {
        long start = System.nanoTime();
        Callable<Long> caller = () -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            long count = 0;
            for (; System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds); count++) {
                bank.transfer(random.nextInt(accounts), random.nextInt(accounts), 1);
            }
            return count;
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            long total = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(THREADS, caller))) {
                total += count.get();
            }
            return total * 1e9 / (System.nanoTime() - start);
        } finally {
            threads.shutdown();
        }
    }
}
