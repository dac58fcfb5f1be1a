package dev.huck.raft.core.platform.jvm;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Statistics about clients for {@code INFO}. */
public final class ClientCounters {
    /** The number of clients that are currently connected. */
    public final AtomicInteger connected = new AtomicInteger();
    /** The number of connections accepted so far. */
    public final LongAdder connections = new LongAdder();
    /** The last id given to a connection. */
    public final AtomicLong numbers = new AtomicLong();
    /** Slow commands of this node's clients. */
    public final SlowLog slowLog = new SlowLog();

    /** The setting {@code tracking-table-max-keys}; 0 for no limit. */
    public volatile long maxTrackedKeys = 1_000_000;
    /** The number of commands received. */
    public final LongAdder commands = new LongAdder();
    /** The error replies sent, by error code. */
    public final ErrorCounts errors = new ErrorCounts();

    private final long startNanos;
    private long sampleNanos;
    private long sampleCommands;
    private long rate;

    public ClientCounters(long nowNanos) {
        startNanos = nowNanos;
    }

    /** Resets the counts of connections, commands and errors to zero. */
    public synchronized void reset() {
        connections.reset();
        commands.reset();
        errors.reset();
        sampleCommands = 0;
    }

    /** Returns the commands per second between the last two samples, which are at least a second apart. */
    public synchronized long perSecond(long nowNanos) {
        long since = nowNanos - startNanos;
        long nanos = since - sampleNanos;
        if (nanos >= 1_000_000_000L) {
            long now = commands.sum();
            rate = (long) ((now - sampleCommands) * 1e9 / nanos);
            sampleNanos = since;
            sampleCommands = now;
        }
        return rate;
    }
}
