package dev.huck.bench.parts;

import dev.huck.client.HuckClient;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Measures transfers between accounts in a table on three nodes, in turns with PostgreSQL. */
public final class BankComparison {
    private static final int ACCOUNTS = 1_000_000;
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

    private static final class Accounts implements Bank {
        private final Table<Integer, Long> balances = Table.create();

        @Override
        public void open(int first, int count) {
            for (int account = first; account < first + count; account++) {
                balances.put(account, BALANCE);
            }
        }

        @Override
        public void transfer(int payer, int payee, long amount) {
            if (balances.merge(payer, -amount, Long::sum) < 0) {
                throw new CommandException("OVERDRAWN " + payer);
            }
            balances.merge(payee, amount, Long::sum);
        }
    }

    private BankComparison() {}

    /** Runs a node. */
    public static void main(String[] arguments) {
        HuckServer.of("bank", () -> Machines.of(Bank.class, new Accounts())).run(arguments);
    }

    static void run(Path postgresPrograms, String heap) throws Exception {
        try (PostgresBank postgres = new PostgresBank(postgresPrograms);
                ServiceCluster cluster = new ServiceCluster(BankComparison.class, heap)) {
            postgres.start(ACCOUNTS, BALANCE);
            postgres.rate(THREADS, TURN_SECONDS);
            for (int number = 0; number < 3; number++) {
                cluster.start(number);
            }
            try (HuckClient client = cluster.connect()) {
                Bank bank = client.as(Bank.class);
                for (int first = 0; first < ACCOUNTS; first += BATCH) {
                    bank.open(first, BATCH);
                }
                rate(bank, WARM_UP_SECONDS);
                double[] ofHuck = new double[TURNS];
                double[] ofPostgres = new double[TURNS];
                for (int turn = 0; turn < TURNS; turn++) {
                    ofHuck[turn] = rate(bank, TURN_SECONDS);
                    ofPostgres[turn] = postgres.rate(THREADS, TURN_SECONDS);
                }
                Arrays.sort(ofHuck);
                Arrays.sort(ofPostgres);
                System.out.printf(
                        Locale.ROOT,
                        "transfers in a second: %,.0f; PostgreSQL: %,.0f; ratio: %.2f%n",
                        ofHuck[TURNS / 2],
                        ofPostgres[TURNS / 2],
                        ofHuck[TURNS / 2] / ofPostgres[TURNS / 2]);
            }
        }
    }

    private static double rate(Bank bank, int seconds) throws Exception {
        long start = System.nanoTime();
        Callable<Long> caller = () -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            long count = 0;
            for (; System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds); count++) {
                bank.transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), 1);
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
