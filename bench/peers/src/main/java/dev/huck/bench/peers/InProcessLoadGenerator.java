package dev.huck.bench.peers;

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
    private long sent;

    InProcessLoadGenerator(BenchmarkedRaftNode peer, int outstanding) {
        this.peer = peer;
        this.outstanding = outstanding;
    }

    /** Submits commands for the given time, then waits until all of them are answered. */
    LoadMeasurement run(long nanos) {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < nanos && failure.get() == null) {
            submit();
            awaitAnswers(outstanding - 1, begin + nanos);
        }
        awaitAnswers(0, System.nanoTime() + REPLY_TIMEOUT_NANOS);
        double seconds = (System.nanoTime() - begin) / 1e9;
        if (answered.get() < sent) {
            failure.compareAndSet(null, sent - answered.get() + " commands are not answered");
        }
        return new LoadMeasurement(
                sent,
                sent / seconds,
                latencies.getValueAtPercentile(50) / NANOS_PER_MICRO,
                latencies.getValueAtPercentile(99) / NANOS_PER_MICRO,
                failure.get());
    }

    private void submit() {
        long begin = System.nanoTime();
        sent++;
        peer.submit(command, reason -> {
            latencies.recordValue(System.nanoTime() - begin);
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

    /** Waits until at most the given number of commands is in flight, or the deadline has passed. */
    private void awaitAnswers(int maxInFlight, long deadline) {
        while (sent - answered.get() > maxInFlight) {
            waiting = true;
            if (sent - answered.get() > maxInFlight) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return;
                }
                peer.awaitAnswer(left);
            }
        }
    }
}
