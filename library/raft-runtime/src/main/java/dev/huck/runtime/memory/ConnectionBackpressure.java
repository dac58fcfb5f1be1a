package dev.huck.runtime.memory;

import dev.huck.raft.api.spi.ClientConnection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts one connection's commands in progress and their memory, and stops reading from the connection while there are
 * too many. Thread-safe.
 */
public final class ConnectionBackpressure {
    /**
     * The maximum number of commands that a connection may have in progress before the node stops reading from it. In
     * bytes, the limit is {@link ClientMemoryBudget#connectionLimit}, which a single command may exceed.
     */
    public static final int MAX_OPERATIONS = 4096;

    private final ClientConnection connection;
    private final ClientMemoryBudget budget;
    private final AtomicInteger outstanding = new AtomicInteger();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicBoolean paused = new AtomicBoolean();
    /**
     * Whether a command is going to detach the connection, so that the engine must not read the bytes after that
     * command.
     */
    private volatile boolean suspended;

    private volatile boolean allowsReading = true;
    /** The other backpressure of the same connection; null if there is none. */
    private volatile @Nullable ConnectionBackpressure partner;

    public ConnectionBackpressure(ClientConnection connection, ClientMemoryBudget budget) {
        this.connection = connection;
        this.budget = budget;
    }

    /** Returns a second backpressure with its own counts. The connection is read only while both allow it. */
    public ConnectionBackpressure newPartner() {
        ConnectionBackpressure other = new ConnectionBackpressure(connection, budget);
        other.partner = this;
        partner = other;
        return other;
    }

    /** Whether no command is in progress, so that the connection's thread may write replies itself. */
    public boolean isIdle() {
        return outstanding.get() == 0;
    }

    /** Counts new operations; must be called before another thread sees the operations. */
    public void begin(int count) {
        outstanding.addAndGet(count);
    }

    /** Counts operations whose replies have been sent, and releases their memory. */
    public void end(int count, long bytes) {
        release(bytes);
        outstanding.addAndGet(-count);
        resumeIfDrained();
    }

    /** Reserves memory from the budget, and returns whether it was available. */
    public boolean tryReserve(long bytes) {
        long before = reservedBytes.getAndAdd(bytes);
        if (budget.account(before, before + bytes)) {
            return true;
        }
        release(bytes);
        return false;
    }

    /** Reserves memory for a reply that can't be refused, which may exceed the budget by an eighth. */
    public boolean tryReserveBeyondLimit(long bytes) {
        long before = reservedBytes.getAndAdd(bytes);
        if (budget.accountWithReserve(before, before + bytes)) {
            return true;
        }
        release(bytes);
        return false;
    }

    private void release(long bytes) {
        long before = reservedBytes.getAndAdd(-bytes);
        budget.account(before, before - bytes);
    }

    /** Memory of the connection's commands and their recorded replies, in bytes. */
    public long reservedBytes() {
        return reservedBytes.get();
    }

    /** Returns the maximum length of a reply that has to wait for earlier replies, given the bytes already recorded. */
    public long maxRecordedReplyBytes(long recorded) {
        return Math.max(0, Math.min(budget.room(), budget.connectionLimit() - recorded));
    }

    /** Whether the commands of all connections take more than half of the memory budget. */
    public boolean isMemoryLow() {
        return budget.held() > budget.limit() / 2;
    }

    /** Whether there is memory for this many bytes. */
    public boolean hasMemoryFor(long bytes) {
        return bytes <= budget.room();
    }

    /** Whether the connection is not read because of its load, so that this node can't notice if the client leaves. */
    public boolean isPaused() {
        return paused.get();
    }

    /** Stops reading from the connection while it has too many commands or bytes in progress. */
    public void pauseIfFull() {
        if ((outstanding.get() < MAX_OPERATIONS && reservedBytes.get() < budget.connectionLimit()) || paused.get()) {
            return;
        }
        // The order matters: a thread that sees the flag and resumes reading does so after reading was stopped here.
        allowReading(false);
        paused.set(true);
        resumeIfDrained();
    }

    /**
     * Stops reading from the connection until {@link #resumeReading}, regardless of its load. Called on the
     * connection's thread.
     */
    public void suspendReading() {
        suspended = true;
        allowReading(false);
    }

    /** Resumes reading from the connection as soon as its load allows. */
    public void resumeReading() {
        suspended = false;
        paused.set(true);
        resumeIfDrained();
    }

    private void resumeIfDrained() {
        if (!suspended
                && paused.get()
                && outstanding.get() <= MAX_OPERATIONS / 2
                && reservedBytes.get() <= budget.connectionLimit() / 2
                && paused.compareAndSet(true, false)) {
            allowReading(true);
        }
    }

    /** Repeats the call if another thread has changed a flag meanwhile, so that the last call has the current value. */
    private void allowReading(boolean isAllowed) {
        allowsReading = isAllowed;
        boolean reading;
        do {
            reading = mayRead();
            connection.setReading(reading);
        } while (reading != mayRead());
    }

    private boolean mayRead() {
        ConnectionBackpressure other = partner;
        return allowsReading && (other == null || other.allowsReading);
    }
}
