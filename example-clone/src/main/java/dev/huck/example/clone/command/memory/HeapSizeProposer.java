package dev.huck.example.clone.command.memory;

import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes this node's heap size as a replicated setting, for {@link CommandHeapGuard}, if the replicated size differs. A larger
 * replicated size is lowered immediately, but a smaller size is raised only once a minute, so that nodes with different
 * heaps do not keep overwriting each other. The proposal waits for a client's write, because a node that has never
 * accepted a write can still be added to another cluster. May be called by any thread that routes commands.
 */
public final class HeapSizeProposer {
    /** The heap size that means "unknown". An unknown size is never proposed. */
    public static final long UNKNOWN = 0;

    /** The minimum time between two proposals, since the previous proposal may be still in flight or lost. */
    private static final long RETRY_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private static final long RAISE_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final Database database;
    private final CommandTable commands;
    private final long bytes;
    private final LongSupplier nanoTime;

    private volatile long sentAt;

    public HeapSizeProposer(Database database, CommandTable commands, long bytes, LongSupplier nanoTime) {
        this.database = database;
        this.commands = commands;
        this.bytes = bytes;
        this.nanoTime = nanoTime;
        this.sentAt = nanoTime.getAsLong() - RAISE_INTERVAL_NANOS;
    }

    /**
     * Called when a command is routed. Proposes the heap size if the command is a write and the replicated size
     * differs.
     */
    @SuppressWarnings("ReferenceEquality")
    public void beforeCommand(Caller caller, Command command) {
        long logged = database.settings().heapSize();
        // Small differences are ignored, because servers of the same model seldom have exactly the same memory.
        boolean differs = Math.abs(logged - bytes) > bytes / 8;
        if (!differs || bytes == UNKNOWN || caller == Caller.NONE || !goesToLog(commands.spec(command))) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - sentAt >= (logged != UNKNOWN && logged < bytes ? RAISE_INTERVAL_NANOS : RETRY_INTERVAL_NANOS)) {
            sentAt = now;
            caller.propose(Command.of("config-set", ReplicatedSettings.HEAP_SIZE, bytes));
        }
    }

    /** Returns the replicated size, or else the size that this node would propose. The default group of shards has no writes. */
    public long effectiveSize() {
        ReplicatedSettings settings = database.settings();
        return settings.heapSize() == UNKNOWN && !settings.shard().exists() ? bytes : settings.heapSize();
    }

    private static boolean goesToLog(@Nullable CommandSpec spec) {
        return spec != null
                && !spec.flags().contains("internal")
                && (spec.flags().contains("write") || spec.flags().contains("may_grow"));
    }
}
