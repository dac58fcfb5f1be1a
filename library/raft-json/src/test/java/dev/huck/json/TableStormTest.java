package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.storm.Storm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a bank in storms, whose nodes keep their tables in the heap or on disk. */
class TableStormTest {
    private static final int ACCOUNTS = 20;
    private static final long SUM = 100L * ACCOUNTS;

    record Cheque(long number, int payee, long amount) {}

    @Emits(String.class)
    public interface Bank {
        @Write
        void transfer(int from, int to, long amount);

        /** The money returns to the payer unless the cheque is cashed in time. */
        @Write
        long issue(int payer, int payee, long amount);

        @Write(internal = true)
        void expire(long number, int payer);

        @Write(waits = true)
        CompletionStage<Long> cash(int payee);

        @Read
        long sum();
    }

    static final class Accounts implements Bank {
        private final Table<Integer, Long> balances = Table.create();
        private final Index<Long, Long> byBalance = balances.index(balance -> balance);
        private final Table<Long, Cheque> cheques = Table.create();
        private final Index<Integer, Cheque> byPayee = cheques.index(Cheque::payee);
        private long fees;
        private long lastNumber;

        Accounts() {
            for (int account = 0; account < ACCOUNTS; account++) {
                balances.put(account, SUM / ACCOUNTS);
            }
        }

        @Override
        public void transfer(int from, int to, long amount) {
            CallContext.retainKey(Duration.ofSeconds(3));
            balances.merge(from, -amount - 1, Long::sum);
            failAtRandom();
            fees++;
            CallContext.emit(from + " pays " + to);
            failAtRandom();
            balances.merge(to, amount, Long::sum);
        }

        private static void failAtRandom() {
            if (CallContext.write().random().nextInt(8) == 0) {
                throw new CommandException("ERR planned");
            }
        }

        @Override
        public long issue(int payer, int payee, long amount) {
            long number = ++lastNumber;
            balances.merge(payer, -amount, Long::sum);
            CallContext.schedule(Bank.class, Duration.ofMillis(50 * amount), bank -> bank.expire(number, payer));
            failAtRandom();
            cheques.put(number, new Cheque(number, payee, amount));
            return number;
        }

        @Override
        public void expire(long number, int payer) {
            Cheque cheque = cheques.remove(number);
            if (cheque != null) {
                balances.merge(payer, cheque.amount, Long::sum);
                CallContext.emit("expired " + number);
            }
        }

        @Override
        public CompletionStage<Long> cash(int payee) {
            Optional<Cheque> oldest = byPayee.get(payee).first();
            oldest.ifPresentOrElse(
                    cheque -> balances.merge(payee, cheques.remove(cheque.number).amount, Long::sum),
                    () -> CallContext.waitForChange(Duration.ofMillis(300)));
            return CompletableFuture.completedFuture(oldest.map(Cheque::amount).orElse(0L));
        }

        @Override
        public long sum() {
            return fees
                    + byBalance.stream().mapToLong(Long::longValue).sum()
                    + byPayee.stream().mapToLong(Cheque::amount).sum();
        }
    }

    private static void step(Bank bank, RandomGenerator random) {
        try {
            switch (random.nextInt(3)) {
                case 0 -> bank.transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), random.nextInt(50));
                case 1 -> bank.issue(random.nextInt(ACCOUNTS), random.nextInt(3), random.nextInt(50));
                default -> {
                    var unused = bank.cash(random.nextInt(3));
                }
            }
        } catch (CommandException planned) {
            assertEquals("ERR planned", planned.getMessage());
        }
        assertEquals(SUM, bank.sum());
    }

    /** Few keys, so that some calls are repetitions, and some come after their key has expired. */
    private static Command command(RandomGenerator random) {
        int key = random.nextInt(200);
        return switch (random.nextInt(20)) {
            case 0 -> Command.of("raft", "feed", "retain", 1_024 << random.nextInt(3));
            case 1 -> Command.of("raft", "feed", "read", 0);
            default -> Command.of("huck.once", "key " + key, "transfer", key % ACCOUNTS, key / 10, key % 50);
        };
    }

    private static Storm storm() {
        return Storm.of(() -> Machines.of(Bank.class, new Accounts()))
                .commands(TableStormTest::command)
                .calls(Bank.class, TableStormTest::step);
    }

    @Test
    @Tag("ci")
    void sumNeverChangesOnMixedStores() {
        storm().seeds(3).run();
    }

    /** Gives each shard a bank of its own, because only shards are further groups in a storm. */
    private static final class Branch extends ForwardingMachine implements Sharding {
        private final CommandTable commands = CommandTable.builder()
                .write("transfer", Arity.arity(3), delegate().commands()::run, spec -> spec.keys(1, 1, 1))
                .write("share", Arity.arity(0), (context, command, reply) -> reply.ok(), spec -> spec.flags("internal"))
                .build();

        Branch() {
            super(Machines.of(Bank.class, new Accounts()));
        }

        @Override
        public CommandTable commands() {
            return commands;
        }

        @Override
        public void command(Applier applier, Command command) {
            commands.dispatch(applier, command);
        }

        @Override
        public Sharding sharding() {
            return this;
        }

        @Override
        public boolean hasKeys() {
            return false;
        }

        @Override
        public boolean isShared(Command command) {
            return false;
        }

        @Override
        public boolean changesSharedState(Command command) {
            return false;
        }

        @Override
        public Command sharedState(int shard, int shards, int shardsPerNode) {
            return Command.of("share");
        }

        @Override
        public void check(Command command) {}
    }

    private static Storm shardedStorm() {
        return Storm.of(Branch::new)
                .commands(random -> Command.of("transfer", random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), 1))
                .sharded();
    }

    @Test
    @Tag("long")
    void replicasOfGroupsAgreeOnMixedStores() {
        shardedStorm().seeds(20).run();
    }

    @Test
    @Tag("long")
    @Timeout(1_200)
    void sumNeverChangesInManyStorms() {
        storm().from(4).seeds(100).run();
    }

    @Test
    @Tag("ci")
    void seedDecidesWhereTheTablesAre() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        storm().replay(12, first::add);
        storm().replay(12, second::add);
        assertIterableEquals(first, second);
        for (String event : List.of("writes to its tables early", "commits its tables", "deletes its tables")) {
            assertTrue(first.stream().anyMatch(line -> line.contains(event)), event);
        }
    }
}
