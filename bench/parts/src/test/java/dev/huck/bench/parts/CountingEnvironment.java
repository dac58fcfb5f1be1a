package dev.huck.bench.parts;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.env.DiskSpace;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.env.HeapMeter;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's environment that counts the syncs of its log, and the hand-overs to its event threads from other threads.
 * Counting allocates almost nothing.
 */
final class CountingEnvironment implements NodeEnvironment {
    private final NodeEnvironment real;
    private final List<EventThread> threads = new CopyOnWriteArrayList<>();
    private final AtomicLong handOvers = new AtomicLong();
    private @Nullable CountingLogStore log;

    CountingEnvironment(NodeEnvironment real) {
        this.real = real;
    }

    long handOvers() {
        return handOvers.get();
    }

    CountingLogStore log() {
        return Objects.requireNonNull(log);
    }

    /** Returns the node's event threads. Tasks that are given to these are not counted. */
    List<EventThread> threads() {
        return threads;
    }

    @Override
    public EventThread newThread(String name) {
        EventThread thread = real.newThread(name);
        threads.add(thread);
        return new CountingThread(thread, handOvers);
    }

    private record CountingThread(EventThread real, AtomicLong handOvers) implements EventThread {
        private void count() {
            if (!real.isCurrent()) {
                handOvers.incrementAndGet();
            }
        }

        @Override
        public void execute(Runnable task) {
            count();
            real.execute(task);
        }

        @Override
        public void executeAll(List<Runnable> tasks) {
            count();
            real.executeAll(tasks);
        }

        /** A task that the caller runs at once is no hand-over. */
        @Override
        public void runOrExecute(Runnable task) {
            Thread caller = Thread.currentThread();
            real.runOrExecute(() -> {
                if (!caller.equals(Thread.currentThread())) {
                    handOvers.incrementAndGet();
                }
                task.run();
            });
        }

        @Override
        public void enableDeferring() {
            real.enableDeferring();
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            count();
            return real.schedule(delayNanos, task);
        }

        @Override
        public boolean isCurrent() {
            return real.isCurrent();
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @Override
    public LogStore openLog(Durability durability) throws IOException {
        log = new CountingLogStore(real.openLog(durability));
        return log;
    }

    @Override
    public long nanoTime() {
        return real.nanoTime();
    }

    @Override
    public long wallNanos() {
        return real.wallNanos();
    }

    @Override
    public String bootId() {
        return real.bootId();
    }

    @Override
    public RandomGenerator random() {
        return real.random();
    }

    @Override
    public long memoryBudget(long wanted) {
        return real.memoryBudget(wanted);
    }

    @Override
    public Optional<HeapMeter> heap() {
        return real.heap();
    }

    @Override
    public Disk disk() {
        return real.disk();
    }

    @Override
    public Optional<DiskSpace.DiskSpaceMeter> space() {
        return real.space();
    }

    @Override
    public String setLogAside(boolean again) throws IOException {
        return real.setLogAside(again);
    }

    @Override
    public Transport openTransport() throws IOException {
        return real.openTransport();
    }

    @Override
    public void close() {
        real.close();
    }
}
