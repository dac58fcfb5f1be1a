package dev.huck.example.clone.memory;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.common.Arguments;
import dev.huck.example.clone.data.Contents;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Reads;
import dev.huck.example.clone.data.Settings;
import dev.huck.example.clone.data.Settings.Policy;
import dev.huck.example.clone.data.Uses.Use;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data within {@code maxmemory} by evicting keys before a write, or by refusing the write. Sizes, access
 * statistics and random numbers are the same on every node, so all nodes evict the same keys.
 */
public final class Eviction {
    private static final String FULL = "OOM command not allowed when used memory > 'maxmemory'.";

    private final Database database;
    private CommandTable commands = CommandTable.EMPTY;
    /** Whether a write command is running, inside which further commands of a script or transaction may run. */
    private boolean isInWrite;
    /**
     * Whether memory was full when the running write started and the write has changed nothing yet. A script that has
     * already written is not stopped halfway.
     */
    private boolean refuses;

    private long evicted;

    /** A key that may be evicted. */
    private record Candidate(int database, byte[] key) {}

    public Eviction(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(Reads.COMMAND, atLeast(3), this::read, spec -> spec.flags("internal", "admin")
                .check(Eviction::checkReads)
                .help("Notes the keys that a node's clients have read; not for clients.", "db key count ..."));
    }

    /** Sets the command table, whose {@code denyoom} flags mark the commands that need memory. */
    public void consistOf(CommandTable table) {
        commands = table;
    }

    /** Wraps a write handler so that keys are evicted first if the data exceeds {@code maxmemory}. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (database.settings().maxMemory() == 0 || context.hasWaited()) {
                handler.run(context, command, reply);
                return;
            }
            boolean isPart = isInWrite;
            if (!isPart) {
                if (isOver() && !mayWait(command)) {
                    evict(context);
                }
                refuses = isOver() && candidates() == 0;
            }
            if (refuses) {
                admit(command, isPart);
            }
            isInWrite = true;
            try {
                handler.run(context, command, reply);
            } finally {
                isInWrite = isPart;
                refuses &= isPart;
            }
        };
    }

    /**
     * Whether the command may block. The signals and messages of a command that blocks are dropped, so a tick evicts
     * keys on its behalf.
     */
    private boolean mayWait(Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null && spec.flags().contains("blocking");
    }

    private void admit(Command command, boolean isPart) {
        CommandSpec spec = commands.spec(command);
        if (needsMemory(spec)) {
            throw new CommandException(FULL);
        }
        refuses = !(isPart && spec != null && spec.flags().contains("write"));
    }

    /**
     * Checks before a transaction starts that there is memory for it. Each script in the transaction is checked when
     * that script runs.
     *
     * @throws CommandException if memory is full and a command of the transaction needs memory
     */
    public void admitTransaction(List<Command> parts) {
        if (refuses && parts.stream().map(commands::spec).anyMatch(Eviction::needsMemory)) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + FULL);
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
        if (refuses && mayWrite) {
            if (!writesWhenFull) {
                throw new CommandException(FULL);
            }
            refuses = false;
        }
    }

    private boolean isOver() {
        long limit = database.settings().maxMemory();
        return limit != 0 && database.weight() > limit;
    }

    /** Whether the data exceeds {@code maxmemory} and {@link #evict} has a key to remove. */
    public boolean isDue() {
        return isOver() && candidates() > 0;
    }

    /**
     * Evicts keys while the data exceeds the limit, but at most one batch, so that other clients are not delayed
     * noticeably.
     */
    public void evict(WriteContext context) {
        int selected = database.selected();
        for (int left = Database.TOGETHER; left > 0 && isDue(); left--) {
            Candidate victim = victim(context);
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

    private long candidates(@Nullable Contents contents) {
        Policy policy = database.settings().policy();
        if (contents == null || policy == Policy.NOEVICTION) {
            return 0;
        }
        return policy.isVolatile ? contents.expiring() : contents.keys.size();
    }

    private Candidate victim(WriteContext context) {
        Settings settings = database.settings();
        if (settings.policy() == Policy.VOLATILE_TTL) {
            return nextToExpire();
        }
        long now = Deadlines.now(context);
        Comparator<Use> order = Comparator.comparingLong(Use::millis);
        if (settings.policy().isByFrequency) {
            order = Comparator.<Use>comparingInt(use -> use.frequencyAt(now)).thenComparing(order);
        }
        long count = candidates();
        Candidate victim = nth(context.random().nextLong(count));
        if (settings.policy().isByUse) {
            Use least = use(victim);
            for (int i = 1; i < settings.samples(); i++) {
                Candidate other = nth(context.random().nextLong(count));
                Use use = use(other);
                if (order.compare(use, least) < 0) {
                    victim = other;
                    least = use;
                }
            }
        }
        return victim;
    }

    private Use use(Candidate candidate) {
        return database.usage().of(database.open(candidate.database).uses, candidate.key);
    }

    private Candidate nth(long rank) {
        int number = 0;
        long left = rank;
        while (left >= candidates(database.contents(number))) {
            left -= candidates(database.contents(number++));
        }
        Contents contents = database.open(number);
        return new Candidate(
                number,
                database.settings().policy().isVolatile ? contents.deadlines.nth(left) : contents.keys.nth(left));
    }

    private Candidate nextToExpire() {
        int first = -1;
        for (int number = 0; number < Database.COUNT; number++) {
            if (candidates(database.contents(number)) > 0
                    && (first < 0
                            || database.open(number).deadlines.next()
                                    < database.open(first).deadlines.next())) {
                first = number;
            }
        }
        return new Candidate(first, database.open(first).deadlines.nth(0));
    }

    /** Returns the number of keys evicted since this node started or restored a snapshot. */
    public long evicted() {
        return evicted;
    }

    private static void checkReads(Command reads) {
        if (reads.count() % 3 != 0) {
            throw CommandException.syntax();
        }
        for (int i = 0; i < reads.count(); i += 3) {
            Arguments.database(reads, i);
            if (reads.integer(i + 2) < 1 || reads.integer(i + 2) > Reads.MOST_TIMES) {
                throw CommandException.syntax();
            }
        }
    }

    private void read(WriteContext context, Command reads, Reply reply) {
        for (int i = 0; i < reads.count() && database.settings().policy().isByUse; i += 3) {
            Contents contents = database.contents(Arguments.database(reads, i));
            byte[] key = reads.bytes(i + 1);
            if (contents != null && contents.keys.get(key) != null) {
                Use before = database.usage().of(contents.uses, key);
                contents.uses.put(
                        key, before.again(Deadlines.now(context), (int) reads.integer(i + 2), context.random()));
            }
        }
        reply.ok();
    }
}
