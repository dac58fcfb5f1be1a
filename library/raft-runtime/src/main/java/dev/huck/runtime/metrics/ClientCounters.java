package dev.huck.runtime.metrics;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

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

    /** The calls of each command. */
    public final CommandStatistics calls = new CommandStatistics();
    /** The rate of executed commands. State machine thread only. */
    public final RateSampler callRate;
    /** The rate of bytes received from clients. State machine thread only. */
    public final RateSampler inputRate;
    /** The rate of bytes sent to clients. State machine thread only. */
    public final RateSampler outputRate;

    private volatile LongUnaryOperator share = limit -> limit;
    private volatile LongSupplier trackingLimit = () -> maxTrackedKeys == 0 ? Long.MAX_VALUE : maxTrackedKeys;
    private final Set<Runnable> shardWakers = ConcurrentHashMap.newKeySet();

    private final Supplier<Map<String, Long>> transport;
    private Map<String, Long> transportAtReset = Map.of();

    /** @param transport returns the transport's counters, which never decrease */
    public ClientCounters(long nowNanos, Supplier<Map<String, Long>> transport) {
        this.transport = transport;
        this.callRate = new RateSampler(nowNanos);
        this.inputRate = new RateSampler(nowNanos);
        this.outputRate = new RateSampler(nowNanos);
    }

    /** Sets {@link #maxTrackedKeys}, and lets the node's shards apply it. */
    public void setMaxTrackedKeys(long max) {
        maxTrackedKeys = max;
        shardWakers.forEach(Runnable::run);
    }

    /**
     * Makes a shard use the slow log of its node, and a share of the node's {@code tracking-table-max-keys}.
     *
     * @param share returns the shard's share of a limit
     * @param wake called when the limit has changed
     * @return ends the calls of {@code wake}
     */
    public Runnable shareWith(ClientCounters node, LongUnaryOperator share, Runnable wake) {
        slowLog.redirectTo(node.slowLog);
        this.share = share;
        trackingLimit = () -> share.applyAsLong(node.trackingLimit());
        node.shardWakers.add(wake);
        return () -> node.shardWakers.remove(wake);
    }

    /** Returns this group's share of a limit of its node; only shards divide a limit. */
    public long shareOf(long limit) {
        return share.applyAsLong(limit);
    }

    /** Returns the most keys that this group may track. */
    public long trackingLimit() {
        return trackingLimit.getAsLong();
    }

    /** Returns the transport's counts since the last reset, sorted by name. State machine thread only. */
    public Map<String, Long> transportCounts() {
        Map<String, Long> counts = new TreeMap<>(transport.get());
        counts.replaceAll((name, count) -> count - transportAtReset.getOrDefault(name, 0L));
        return counts;
    }

    /** Resets the counts of connections, commands, errors and bytes to zero. State machine thread only. */
    public void reset(long nowNanos) {
        connections.reset();
        errors.reset();
        calls.reset();
        transportAtReset = transport.get();
        callRate.reset(nowNanos);
        inputRate.reset(nowNanos);
        outputRate.reset(nowNanos);
    }
}
