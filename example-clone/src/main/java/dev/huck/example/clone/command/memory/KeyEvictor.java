package dev.huck.example.clone.command.memory;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.KeyAccessStats.AccessRecord;
import dev.huck.example.clone.store.RecentlyReadKeys;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.ReplicatedSettings.EvictionPolicy;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data within {@code maxmemory} by evicting keys before a write, or by refusing the write. Sizes, access
 * statistics and random numbers are the same on every node, so all nodes evict the same keys.
 */
public final class KeyEvictor {
    private static final String OOM_ERROR = "OOM command not allowed when used memory > 'maxmemory'.";
    private static final String HEAP_FULL_ERROR =
            OOM_ERROR + " A node's heap is full: delete something, or start all nodes with a larger heap (-Xmx)";
    private static final int AGE_SAMPLES = 16;

    private final Database database;
    private CommandTable commands = CommandTable.EMPTY;
    /** Whether a write command is running, inside which further commands of a script or transaction may run. */
    private boolean isInWrite;
    /**
     * Whether memory was full when the running write started and the write has changed nothing yet. A script that has
     * already written is not stopped halfway.
     */
    private boolean isOutOfMemory;

    private long evicted;

    /** A key that may be evicted. */
    private record EvictionCandidate(int database, byte[] key) {}

    public KeyEvictor(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(
                RecentlyReadKeys.COMMAND,
                atLeast(3),
                this::recordReads,
                spec -> spec.flags("internal", "admin")
                        .check(KeyEvictor::checkReads)
                        .help("Notes the keys that a node's clients have read; not for clients.", "db key count ..."));
    }

    /** Sets the command table, whose {@code denyoom} flags mark the commands that need memory. */
    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    /** Wraps a write handler so that keys are evicted first if the data exceeds {@code maxmemory}. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (database.dataLimit() == 0 || context.hasWaited()) {
                handler.run(context, command, reply);
                return;
            }
            boolean isNested = isInWrite;
            if (!isNested) {
                if (isOverLimit() && !mayBlock(command)) {
                    evict(context);
                }
                isOutOfMemory = database.isHeapFull() || (isOverLimit() && !canEvict());
            }
            if (isOutOfMemory) {
                admit(command, isNested);
            }
            isInWrite = true;
            try {
                handler.run(context, command, reply);
            } finally {
                isInWrite = isNested;
                isOutOfMemory &= isNested;
            }
        };
    }

    /**
     * Whether the command may block. The signals and messages of a command that blocks are dropped, so a tick evicts
     * keys on its behalf.
     */
    private boolean mayBlock(Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null && spec.flags().contains("blocking");
    }

    private void admit(Command command, boolean isNested) {
        CommandSpec spec = commands.spec(command);
        if (needsMemory(spec)) {
            throw new CommandException(oomError());
        }
        isOutOfMemory = !(isNested && spec != null && spec.flags().contains("write"));
    }

    /**
     * Checks before a transaction starts that there is memory for it. Each script in the transaction is checked when
     * that script runs.
     *
     * @throws CommandException if memory is full and a command of the transaction needs memory
     */
    public void admitTransaction(List<Command> parts) {
        if (isOutOfMemory && parts.stream().map(commands::spec).anyMatch(KeyEvictor::needsMemory)) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + oomError());
        }
    }

    static boolean needsMemory(@Nullable CommandSpec spec) {
        return spec != null && spec.flags().contains("denyoom");
    }

    /**
     * Checks that there is memory for a function, or for a script that declares flags, before it starts.
     *
     * @throws CommandException if memory is full and the script may write but lacks the flag {@code allow-oom}
     */
    public void admitScript(boolean mayWrite, boolean writesWhenFull) {
        if (isOutOfMemory && mayWrite) {
            if (!writesWhenFull) {
                throw new CommandException(oomError());
            }
            isOutOfMemory = false;
        }
    }

    private String oomError() {
        return database.isHeapFull() ? HEAP_FULL_ERROR : OOM_ERROR;
    }

    private boolean isOverLimit() {
        long limit = database.dataLimit();
        return limit != 0 && database.estimatedBytes() > limit;
    }

    /** Whether the data exceeds {@code maxmemory} and {@link #evict} has a key to remove. */
    public boolean isDue() {
        return isOverLimit() && canEvict();
    }

    /** Whether the policy allows some key to be evicted. */
    boolean canEvict() {
        return candidates() > 0;
    }

    /**
     * Evicts keys while the data exceeds the limit, but at most one batch, so that other clients are not delayed
     * noticeably.
     */
    public void evict(WriteContext context) {
        int selected = database.selected();
        for (int left = Database.EXPIRY_BATCH_SIZE; left > 0 && isDue(); left--) {
            EvictionCandidate victim = chooseVictim(context);
            database.select(victim.database);
            database.evict(context, victim.key);
            evicted++;
        }
        database.select(selected);
    }

    private long candidates() {
        long count = 0;
        for (int number = 0; number < Database.COUNT; number++) {
            count += candidates(database.contents(number));
        }
        return count;
    }

    private long candidates(@Nullable DatabaseContents contents) {
        EvictionPolicy policy = database.settings().policy();
        if (contents == null || policy == EvictionPolicy.NOEVICTION) {
            return 0;
        }
        return policy.isVolatile ? contents.countKeysWithDeadline() : contents.keys.size();
    }

    private EvictionCandidate chooseVictim(WriteContext context) {
        ReplicatedSettings settings = database.settings();
        if (settings.policy() == EvictionPolicy.VOLATILE_TTL) {
            return nextToExpire();
        }
        long now = ExpiryIndex.now(context);
        Comparator<AccessRecord> order = Comparator.comparingLong(AccessRecord::millis);
        if (settings.policy().isLfu) {
            order = Comparator.<AccessRecord>comparingInt(use -> use.frequencyAt(now))
                    .thenComparing(order);
        }
        long count = candidates();
        EvictionCandidate victim = nth(context.random().nextLong(count));
        if (settings.policy().tracksAccess) {
            AccessRecord least = accessOf(victim);
            for (int i = 1; i < settings.samples(); i++) {
                EvictionCandidate other = nth(context.random().nextLong(count));
                AccessRecord use = accessOf(other);
                if (order.compare(use, least) < 0) {
                    victim = other;
                    least = use;
                }
            }
        }
        return victim;
    }

    /** Estimates when the next keys that LRU evicts were last used. Changes no state, so each node may ask at any time. */
    long oldestAccessMillis() {
        ReplicatedSettings settings = database.settings();
        long count = settings.maxMemory() != 0 && settings.policy().tracksAccess && !settings.policy().isLfu
                ? candidates()
                : 0;
        long samples = Math.min(count, AGE_SAMPLES);
        return LongStream.range(0, samples)
                .map(i -> accessOf(nth(i * count / samples)).millis())
                .sorted()
                .skip(samples / 8) // A few stale keys must not make a shard evict its new ones too.
                .findFirst()
                .orElse(MemorySharing.NO_ACCESS_TIME);
    }

    private AccessRecord accessOf(EvictionCandidate candidate) {
        return database.accessTracker().of(database.open(candidate.database).accessStats, candidate.key);
    }

    private EvictionCandidate nth(long rank) {
        int number = 0;
        long left = rank;
        while (left >= candidates(database.contents(number))) {
            left -= candidates(database.contents(number++));
        }
        DatabaseContents contents = database.open(number);
        return new EvictionCandidate(
                number,
                database.settings().policy().isVolatile ? contents.deadlines.nth(left) : contents.keys.nth(left));
    }

    private EvictionCandidate nextToExpire() {
        int first = -1;
        for (int number = 0; number < Database.COUNT; number++) {
            if (candidates(database.contents(number)) > 0
                    && (first < 0
                            || database.open(number).deadlines.next()
                                    < database.open(first).deadlines.next())) {
                first = number;
            }
        }
        return new EvictionCandidate(first, database.open(first).deadlines.nth(0));
    }

    /** Returns the number of keys evicted since this node started or restored a snapshot. */
    public long evicted() {
        return evicted;
    }

    /** Sets the number of evicted keys to zero. */
    public void resetEvictedCount() {
        evicted = 0;
    }

    private static void checkReads(Command reads) {
        if (reads.count() % 3 != 0) {
            throw CommandException.syntax();
        }
        for (int i = 0; i < reads.count(); i += 3) {
            NumericArguments.database(reads, i);
            if (reads.integer(i + 2) < 1 || reads.integer(i + 2) > RecentlyReadKeys.MAX_READS_PER_KEY) {
                throw CommandException.syntax();
            }
        }
    }

    private void recordReads(WriteContext context, Command reads, Reply reply) {
        for (int i = 0; i < reads.count() && database.settings().policy().tracksAccess; i += 3) {
            DatabaseContents contents = database.contents(NumericArguments.database(reads, i));
            byte[] key = reads.bytes(i + 1);
            if (contents != null && contents.keys.get(key) != null) {
                AccessRecord before = database.accessTracker().of(contents.accessStats, key);
                contents.accessStats.put(
                        key,
                        before.afterAccesses(ExpiryIndex.now(context), (int) reads.integer(i + 2), context.random()));
            }
        }
        reply.ok();
    }
}
