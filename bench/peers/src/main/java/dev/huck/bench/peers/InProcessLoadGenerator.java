package dev.huck.bench.peers;

import dev.huck.bench.compare.AlternatingRunner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of commands in flight at a node, submitting them from its own thread as an application would.
 */
final class InProcessLoadGenerator {
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final double NANOS_PER_MICRO = 1e3;

    private final byte[] command = ReplicatedCounter.command();
    private final BenchmarkedRaftNode peer;
    private final int outstanding;
    private final Thread thread = Thread.currentThread();
    private final Histogram latencies = new ConcurrentHistogram(3);
    private final AtomicLong answered = new AtomicLong();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private volatile boolean waiting;
    private volatile long measurementStart = Long.MAX_VALUE;
    private long sent;

    InProcessLoadGenerator(BenchmarkedRaftNode peer, int outstanding) {
        this.peer = peer;
        this.outstanding = outstanding;
    }

    /** Submits commands for a lead-in and then for the given time, and waits until all of them are answered. */
    LoadMeasurement run(long nanos) {
        submitFor((long) (AlternatingRunner.LEAD_IN_SECONDS * 1e9), outstanding);
        long begin = System.nanoTime();
        long before = answered.get();
        measurementStart = begin;
        submitFor(nanos, 2L * outstanding);
        long measured = answered.get() - before;
        double seconds = (System.nanoTime() - begin) / 1e9;
        awaitAnswers(0);
        return new LoadMeasurement(
                sent,
                seconds,
                measured / seconds,
                latencies.getValueAtPercentile(50) / NANOS_PER_MICRO,
                latencies.getValueAtPercentile(99) / NANOS_PER_MICRO,
                failure.get());
    }

    /** Submits commands for the given time, and longer if a slow library has not given that many answers by then. */
    private void submitFor(long nanos, long minAnswers) {
        long begin = System.nanoTime();
        long wanted = answered.get() + minAnswers;
        while ((System.nanoTime() - begin < nanos || answered.get() < wanted) && failure.get() == null) {
            submit();
            awaitAnswers(outstanding - 1);
        }
    }

    private void submit() {
        long begin = System.nanoTime();
        sent++;
        peer.submit(command, reason -> {
            if (begin >= measurementStart) {
                latencies.recordValue(System.nanoTime() - begin);
            }
            if (reason != null) {
                failure.compareAndSet(null, reason);
            }
            answered.incrementAndGet();
            if (waiting && !thread.equals(Thread.currentThread())) {
                waiting = false;
                LockSupport.unpark(thread);
            }
        });
    }

    /** Waits until at most the given number of commands is in flight, or fails the load after a timeout. */
    private void awaitAnswers(int maxInFlight) {
        if (sent - answered.get() <= maxInFlight) {
            return;
        }
        long deadline = System.nanoTime() + REPLY_TIMEOUT_NANOS;
        for (waiting = true; sent - answered.get() > maxInFlight; waiting = true) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                failure.compareAndSet(null, sent - answered.get() + " commands are not answered");
                return;
            }
            peer.awaitAnswer(left);
        }
        waiting = false;
    }
}
