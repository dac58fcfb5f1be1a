package dev.huck.bench.parts;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.HeapMeter;
import dev.huck.runtime.env.NodeEnvironment;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A node's environment that counts the syncs of its logs, the messages to its peers, and the hand-overs to its event
 * threads from other threads. Counting allocates almost nothing.
 */
final class CountingEnvironment implements NodeEnvironment {
    private final NodeEnvironment real;
    private final List<EventThread> threads = new CopyOnWriteArrayList<>();
    private final AtomicLong handOvers = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private final String group;
    private final Map<String, CountingLogStore> logs;

    CountingEnvironment(NodeEnvironment real) {
        this(real, Groups.DEFAULT, new ConcurrentHashMap<>());
    }

    private CountingEnvironment(NodeEnvironment real, String group, Map<String, CountingLogStore> logs) {
        this.real = real;
        this.group = group;
        this.logs = logs;
    }

    long handOvers() {
        return handOvers.get();
    }

    long messages() {
        return messages.get();
    }

    long syncs() {
        return logs.values().stream().mapToLong(CountingLogStore::syncs).sum();
    }

    /** Returns the logs of the node's replicas, by the names of their groups. */
    Map<String, CountingLogStore> logs() {
        return logs;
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
        CountingLogStore log = new CountingLogStore(real.openLog(durability));
        logs.put(group, log);
        return log;
    }

    /** A folder's name is that of its group, followed by a dot and the replica's number. */
    @Override
    public NodeEnvironment openReplicaFolder(String folder) throws IOException {
        return new CountingEnvironment(
                real.openReplicaFolder(folder), folder.substring(0, folder.lastIndexOf('.')), logs);
    }

    @Override
    public Transport openTransport() throws IOException {
        Transport transport = real.openTransport();
        InvocationHandler counter = (proxy, method, arguments) -> {
            if (method.getName().equals("send")) {
                messages.incrementAndGet();
            }
            try {
                return method.invoke(transport, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, counter);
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
    public void close() {
        real.close();
    }
}
