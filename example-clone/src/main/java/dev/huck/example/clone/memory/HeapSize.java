package dev.huck.example.clone.memory;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Room;
import dev.huck.example.clone.data.Settings;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the size of this node's heap to the log, for {@link Room}, if the log has another. A larger size is replaced at
 * once and a smaller one once a minute, so that unequal nodes do not keep overwriting each other. It waits for a client's
 * write to do so: a node that has never taken one can still be added to another cluster. Any thread that routes commands.
 */
public final class HeapSize {
    /** Instead of a size: nothing is written. */
    public static final long UNKNOWN = 0;

    /** The write may be on its way, or lost. */
    private static final long AGAIN_NANOS = Duration.ofMillis(100).toNanos();

    private static final long RAISE_NANOS = Duration.ofMinutes(1).toNanos();

    private final Database database;
    private final CommandTable commands;
    private final long bytes;
    private final LongSupplier nanoTime;

    private volatile long sentAt;

    public HeapSize(Database database, CommandTable commands, long bytes, LongSupplier nanoTime) {
        this.database = database;
        this.commands = commands;
        this.bytes = bytes;
        this.nanoTime = nanoTime;
        this.sentAt = nanoTime.getAsLong() - RAISE_NANOS;
    }

    /** A command is routed. */
    public void before(Caller caller, Command command) {
        long logged = database.settings().heapSize();
        // Machines of the same kind seldom have exactly the same memory.
        boolean differs = Math.abs(logged - bytes) > bytes / 8;
        if (!differs || bytes == UNKNOWN || caller == Caller.NONE || !goesToLog(commands.spec(command))) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - sentAt >= (logged != UNKNOWN && logged < bytes ? RAISE_NANOS : AGAIN_NANOS)) {
            sentAt = now;
            caller.propose(Command.of("config-set", Settings.HEAP_SIZE, bytes));
        }
    }

    private static boolean goesToLog(@Nullable CommandSpec spec) {
        return spec != null
                && !spec.flags().contains("internal")
                && (spec.flags().contains("write") || spec.flags().contains("may_grow"));
    }
}
