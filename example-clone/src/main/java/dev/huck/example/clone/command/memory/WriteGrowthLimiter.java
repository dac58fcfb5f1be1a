package dev.huck.example.clone.command.memory;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.LimitException;
import dev.huck.example.clone.store.Savepoint;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;

/**
 * Limits how much data one script or transaction may add. The engine checks the heap only before an entry is proposed,
 * and an entry that exhausts the heap would crash every node, again on each restart. The estimated data size is the
 * same on all nodes, so all nodes stop at the same command. A write that may meet a limit halfway runs within a {@link Savepoint}.
 */
public final class WriteGrowthLimiter {
    private static final long MAX_GROWTH_BYTES = 256 << 20;
    private static final long NOT_MEASURED = -1;
    /** An upper bound on the memory overhead of one stored argument. */
    private static final int MAX_ARGUMENT_OVERHEAD_BYTES = 128;
    /** A transaction may add the heap's size divided by this number without a check, beyond its own arguments. */
    private static final int UNCHECKED_HEAP_DIVISOR = 64;

    private static final String TRANSACTION_ERROR = "EXECABORT Transaction discarded because of: ";

    private final Database database;
    private CommandTable commands = CommandTable.EMPTY;
    private boolean isInWrite;
    private boolean isImport;
    private boolean isLimited;
    /**
     * The data size before the first nested command. Measuring flushes the buffered tree writes, so simple commands
     * skip the measurement.
     */
    private long initialDataBytes;
    /** The most memory that the arguments of the nested commands so far take when they are stored. */
    private long argumentBytes;

    public WriteGrowthLimiter(Database database) {
        this.database = database;
    }

    /** Whether a write is running that may add more data than it has bytes, which an import does not. */
    public boolean isInShortWrite() {
        return isInWrite && !isImport;
    }

    /** Sets the command table, whose {@code denyoom} flags mark the commands that need memory. */
    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    /**
     * Wraps a write handler so that a command which needs memory is refused once its script or transaction has added
     * too much data.
     */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            boolean isNested = isInWrite;
            if (!isNested) {
                // An import has no limit, because it must accept everything that the source server accepted.
                isImport = command.name().equals("import");
                isLimited = !isImport;
                initialDataBytes = NOT_MEASURED;
                argumentBytes = 0;
                database.memoryGuard().setCountsWaste(context);
            } else {
                if (database.savepoint().isSet()) {
                    database.savepoint().check(database.estimatedBytes());
                }
                if (isLimited) {
                    admit(context, command);
                }
            }
            boolean wasLimited = isLimited;
            isLimited = isLimited && !isLimitedByHeap(context, command);
            isInWrite = true;
            try {
                if (isNested || !needsSavepoint(context, command)) {
                    handler.run(context, command, reply);
                } else {
                    String prefix = command.name().endsWith("transaction") ? TRANSACTION_ERROR : "";
                    database.savepoint().run(handler, context, command, reply, prefix);
                }
            } finally {
                isInWrite = isNested;
                isLimited = wasLimited;
                if (!isNested) {
                    database.memoryGuard().setCountsWaste(null);
                }
            }
        };
    }

    /** Any other write checks its limits before its first change, and has a short reply. */
    private boolean needsSavepoint(WriteContext context, Command command) {
        return context.version() >= CommandVersionGate.HUCK_2_VERSION
                && switch (command.name()) {
                    case "transaction",
                            "lean-transaction",
                            "eval",
                            "evalsha",
                            "fcall",
                            "script-as",
                            "script-in-shard",
                            "hgetdel",
                            "hgetex",
                            "xautoclaim",
                            "xclaim",
                            "xreadgroup" -> true;
                    case "set" -> command.count() > 2 && hasLongValues();
                    case "blmove",
                            "blmpop",
                            "blpop",
                            "brpop",
                            "brpoplpush",
                            "bzmpop",
                            "bzpopmax",
                            "bzpopmin",
                            "getdel",
                            "getex",
                            "getset",
                            "lmove",
                            "lmpop",
                            "lpop",
                            "rpop",
                            "rpoplpush",
                            "spop",
                            "zmpop",
                            "zpopmax",
                            "zpopmin" -> hasLongValues();
                    default -> false;
                };
    }

    /** A buffered write may have replaced the last long value, and the nodes execute such writes at different times. */
    private boolean hasLongValues() {
        return database.hasLongValues() && database.estimatedBytes() > 0 && database.hasLongValues();
    }

    /** Whether the command is a script whose growth only the heap size limits, so that it can finish if it fits. */
    private boolean isLimitedByHeap(WriteContext context, Command command) {
        return (command.name().startsWith("eval") || command.name().startsWith("fcall"))
                && database.settings().heapSize() != 0
                && !CommandVersionGate.isBeforeRedis74(context);
    }

    private void admit(WriteContext context, Command part) {
        long dataBytes = database.estimatedBytes();
        if (initialDataBytes == NOT_MEASURED) {
            initialDataBytes = dataBytes;
        } else if (dataBytes - initialDataBytes > MAX_GROWTH_BYTES && KeyEvictor.needsMemory(commands.spec(part))) {
            throw new LimitException("ERR this script or transaction has added more than " + (MAX_GROWTH_BYTES >> 20)
                    + " MB of data, which is the limit; split it into several");
        }
        // The guard does not check a command that adds only a few kilobytes,
        // but a transaction may have many such commands.
        long heap = database.settings().heapSize();
        long excess = dataBytes - initialDataBytes - argumentBytes;
        if (heap != 0
                && excess > heap / UNCHECKED_HEAP_DIVISOR
                && !CommandVersionGate.isBeforeRedis8(context)
                && KeyEvictor.needsMemory(commands.spec(part))) {
            database.memoryGuard().checkFurtherGrowth(excess, part.encodedLength());
        }
        argumentBytes += 2L * part.encodedLength() + (long) MAX_ARGUMENT_OVERHEAD_BYTES * part.count();
    }
}
