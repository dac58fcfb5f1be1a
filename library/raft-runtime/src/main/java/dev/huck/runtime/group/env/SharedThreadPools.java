package dev.huck.runtime.group.env;

import dev.huck.runtime.env.NodeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The threads that all replicas of a node share, in one bounded pool for each job. A replica's stage stays on one thread,
 * because state machines and log stores rely on that. Thread-safe.
 */
public final class SharedThreadPools {
    /** State machines and logs may block, so this many replicas have a thread of their own. */
    private static final int MAX_BLOCKING_THREADS = 16;

    private static final int MAX_BACKGROUND_THREADS = 2;

    /** Event loops never block, so few threads serve them all. */
    private static final int PROCESSORS_PER_LOOP = 4;

    /** The timers of the event loops fire together, this many times in a heartbeat interval. */
    private static final int TICKS_PER_HEARTBEAT = 4;

    private final NodeEnvironment environment;
    private final long tickNanos;

    /** Differs between nodes with the same clock, whose election timers would otherwise often fire together. */
    private final long tickOffset;

    private final Map<String, List<PooledThread>> pools = new TreeMap<>();

    /** A copy of all threads, for callers that must not wait for the monitor. */
    private volatile List<PooledThread> all = List.of();

    private volatile List<PooledThread> loops = List.of();

    public SharedThreadPools(NodeEnvironment environment, Duration heartbeat) {
        this.environment = environment;
        this.tickNanos = Math.max(1, heartbeat.toNanos() / TICKS_PER_HEARTBEAT);
        this.tickOffset = new SplittableRandom(environment.nanoTime()).nextLong(tickNanos);
    }

    /** Returns a share of the least used thread for a job, which starts a new thread while the pool has room. */
    synchronized SharedEventThread acquire(String job, String group) {
        List<PooledThread> pool = pools.computeIfAbsent(job, none -> new ArrayList<>());
        PooledThread chosen =
                pool.stream().min(Comparator.comparingInt(PooledThread::users)).orElse(null);
        if (chosen == null || (chosen.users() > 0 && pool.size() < maxThreads(job))) {
            chosen = new PooledThread(environment.newThread("group-" + job + "-" + (pool.size() + 1)));
            pool.add(chosen);
            all = pools.values().stream().flatMap(List::stream).toList();
            loops = List.copyOf(pools.getOrDefault("loop", List.of()));
        }
        return new SharedEventThread(
                chosen, group, () -> environment.nanoTime() + tickOffset, job.equals("loop") ? tickNanos : 0);
    }

    private int maxThreads(String job) {
        return switch (job) {
            case "loop" -> Math.max(1, environment.processors() / PROCESSORS_PER_LOOP);
            case "machine", "log" -> MAX_BLOCKING_THREADS;
            default -> MAX_BACKGROUND_THREADS;
        };
    }

    /**
     * Delivers frames to many event loops, and wakes the loops afterwards. The loops then answer in one bundle.
     *
     * @param delivery must not block
     */
    public void deliverTogether(Runnable delivery) {
        List<PooledThread> held = loops;
        held.forEach(PooledThread::hold);
        try {
            delivery.run();
        } finally {
            held.forEach(PooledThread::release);
        }
    }

    /** Whether the caller runs on a thread of a pool. */
    public boolean isCurrent() {
        return all.stream().anyMatch(each -> each.thread.isCurrent());
    }
}
