package dev.huck.runtime.apply;

import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The threads for concurrent reads, which start on demand. They share one queue, so that no read waits behind a slow one while a thread is free. */
final class ReadThreadPool {
    private static final int MIN_THREADS = 2;
    private static final int MAX_THREADS = 16;

    private final NodeEnvironment environment;
    private final int maxThreads;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Deque<EventThread> idle = new ConcurrentLinkedDeque<>();
    private final List<EventThread> all = new ArrayList<>();

    ReadThreadPool(NodeEnvironment environment) {
        this.environment = environment;
        maxThreads = Math.max(MIN_THREADS, Math.min(environment.processors(), MAX_THREADS));
    }

    /** State machine thread only. */
    void execute(Runnable task) {
        tasks.add(task);
        EventThread thread = idle.poll();
        if (thread == null && all.size() < maxThreads) {
            thread = environment.newThread("reads-" + (all.size() + 1));
            all.add(thread);
        }
        if (thread != null) {
            EventThread chosen = thread;
            thread.execute(() -> drain(chosen));
        }
    }

    private void drain(EventThread thread) {
        do {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            idle.push(thread);
        } while (!tasks.isEmpty() && idle.remove(thread));
    }

    /** State machine thread only. */
    void close() {
        all.forEach(EventThread::close);
    }
}
