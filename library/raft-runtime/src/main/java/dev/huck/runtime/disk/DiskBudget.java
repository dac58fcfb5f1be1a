package dev.huck.runtime.disk;

import dev.huck.raft.api.Options;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the logs of all replicas of a node within the space that the log of a single group takes: two snapshot
 * intervals and the tail. Each replica still has the whole interval, so a busy replica among idle ones takes no more
 * snapshots than a single group. Also drives the node's {@link FullDiskGuard}. Thread-safe; the checks run on the
 * node's {@code files} thread.
 */
public final class DiskBudget {
    /** The logs are checked this many times while they grow by their limit. A log is compacted at most that often. */
    private static final int CHECKS_PER_LIMIT = 8;

    /** Larger settings mean "never", and must not overflow. */
    private static final long MAX_SETTING_BYTES = Long.MAX_VALUE / 4;

    private final Options options;
    private final EventThread thread;
    private final List<ReplicaDiskUsage> replicas = new CopyOnWriteArrayList<>();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();

    /** Null in an environment whose disk can't become full. */
    private final @Nullable FullDiskGuard guard;

    /** The value of {@link #writtenBytes} at which the next check is due. */
    private volatile long nextCheckAt = Long.MAX_VALUE;

    private final Set<ReplicaDiskUsage> compacting = new HashSet<>();

    public DiskBudget(NodeEnvironment environment, Options options, EventThread thread) {
        this.options = options;
        this.thread = thread;
        this.guard = environment
                .space()
                .map(meter -> new FullDiskGuard(environment, meter, thread, this::requestCheck))
                .orElse(null);
    }

    /** Returns the usage of one more replica, which counts once it has been {@linkplain #add added}. */
    public ReplicaDiskUsage newReplica() {
        return new ReplicaDiskUsage(this);
    }

    public void add(ReplicaDiskUsage replica) {
        if (replica.isAttached()) {
            replicas.add(replica);
            requestCheck();
        }
    }

    public void remove(ReplicaDiskUsage replica) {
        replicas.remove(replica);
    }

    /** Whether writes that add data must be refused. */
    public boolean isDiskFull() {
        return guard != null && guard.isFull();
    }

    void requireSpaceForSnapshot() throws IOException {
        if (guard != null) {
            guard.requireSpaceForSnapshot();
        }
    }

    /** Returns by how many bytes all logs have grown since the node started. */
    long writtenBytes() {
        return writtenBytes.get();
    }

    void onLogGrown(long bytes) {
        if (writtenBytes.addAndGet(bytes) >= nextCheckAt) {
            nextCheckAt = Long.MAX_VALUE;
            requestCheck();
        }
    }

    public void requestCheck() {
        if ((guard != null || replicas.size() > 1) && isCheckQueued.compareAndSet(false, true)) {
            thread.execute(this::check);
        }
    }

    private void check() {
        isCheckQueued.set(false);
        List<ReplicaDiskUsage> all = List.copyOf(replicas);
        long step = MAX_SETTING_BYTES;
        if (all.size() > 1) {
            long limit = limit(all);
            compactBeyond(limit, all);
            step = limit / CHECKS_PER_LIMIT / all.size();
        }
        if (guard != null) {
            step = Math.min(step, guard.check(all));
        }
        nextCheckAt = writtenBytes() + step;
    }

    private long limit(List<ReplicaDiskUsage> all) {
        long snapshotBytes =
                all.stream().mapToLong(each -> each.snapshots().newestBytes()).sum();
        return 2 * Math.min(MAX_SETTING_BYTES, options.snapshotIntervalBytes(snapshotBytes))
                + Math.min(MAX_SETTING_BYTES, options.logTailBytes());
    }

    /**
     * Compacts logs until the others fit. Large and old logs come first: by size alone, the logs of idle replicas would
     * stay for ever, and leave a busy replica only the rest.
     */
    private void compactBeyond(long limit, List<ReplicaDiskUsage> all) {
        compacting.retainAll(all);
        long total = all.stream()
                .filter(each -> !compacting.contains(each))
                .mapToLong(ReplicaDiskUsage::logBytes)
                .sum();
        while (total > limit) {
            ReplicaDiskUsage next = all.stream()
                    .filter(each -> !compacting.contains(each)
                            && each.age() >= limit / CHECKS_PER_LIMIT
                            && each.logBytes() >= limit / CHECKS_PER_LIMIT / all.size())
                    .max(Comparator.comparingDouble(each -> (double) each.logBytes() * (double) each.age()))
                    .orElse(null);
            if (next == null) {
                return;
            }
            total -= next.logBytes();
            compacting.add(next);
            next.log()
                    .compact(
                            false,
                            () -> thread.execute(() -> {
                                next.resetAge();
                                compacting.remove(next);
                                requestCheck();
                            }));
        }
    }
}
