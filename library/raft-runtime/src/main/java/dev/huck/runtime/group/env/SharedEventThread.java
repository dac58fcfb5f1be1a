package dev.huck.runtime.group.env;

import dev.huck.runtime.env.EventThread;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** One replica's share of a pooled thread. Closing it leaves the real thread running. */
final class SharedEventThread implements EventThread {
    private final PooledThread pooled;
    private final String group;
    private final LongSupplier clock;
    private final long tickNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The timers are cancelled on closing, because they would keep a dropped replica's state in memory. */
    private final Set<SharedTimer> timers = new LinkedHashSet<>();

    private volatile boolean isClosed;

    /** @param tickNanos longer delays end at a multiple of this, so that the timers of all users fire together; 0 for none */
    SharedEventThread(PooledThread pooled, String group, LongSupplier clock, long tickNanos) {
        this.pooled = pooled;
        this.group = group;
        this.clock = clock;
        this.tickNanos = tickNanos;
        pooled.addUsers(1);
    }

    PooledThread pooled() {
        return pooled;
    }

    @Override
    public void execute(Runnable task) {
        if (!isClosed) {
            pooled.execute(() -> {
                if (!ended.isDone()) {
                    pooled.run(this, group, task);
                }
            });
        }
    }

    @Override
    public void runOrExecute(Runnable task) {
        if (!isClosed) {
            pooled.thread.runOrExecute(() -> {
                if (!ended.isDone()) {
                    pooled.runOnAnyThread(this, group, task);
                }
            });
        }
    }

    @Override
    public void enableDeferring() {
        pooled.thread.enableDeferring();
    }

    @Override
    public synchronized Timer schedule(long delayNanos, Runnable task) {
        if (isClosed) {
            return () -> {};
        }
        boolean isRounded = tickNanos > 0 && delayNanos > tickNanos;
        long extra = isRounded ? Math.floorMod(-(clock.getAsLong() + delayNanos), tickNanos) : 0;
        SharedTimer timer = new SharedTimer(task);
        timers.add(timer);
        timer.real = pooled.thread.schedule(delayNanos + extra, timer::fire);
        return timer;
    }

    @Override
    public boolean isCurrent() {
        return pooled.thread.isCurrent();
    }

    @Override
    public boolean isUsedByAnother() {
        return pooled.isRunningAnother(this);
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            List.copyOf(timers).forEach(SharedTimer::cancel);
            pooled.addUsers(-1);
            pooled.execute(() -> ended.complete(null));
        }
    }

    /** Returns a future that completes when this share is closed and its last task has run. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    private synchronized boolean remove(SharedTimer timer) {
        return timers.remove(timer);
    }

    private final class SharedTimer implements Timer {
        private final Runnable task;
        private Timer real = () -> {};

        SharedTimer(Runnable task) {
            this.task = task;
        }

        void fire() {
            if (remove(this)) {
                pooled.run(SharedEventThread.this, group, task);
            }
        }

        @Override
        public void cancel() {
            if (remove(this)) {
                real.cancel();
            }
        }
    }
}
