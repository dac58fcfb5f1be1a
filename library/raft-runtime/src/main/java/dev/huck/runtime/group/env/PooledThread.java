package dev.huck.runtime.group.env;

import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.ReplicaIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** A real thread of {@link SharedThreadPools}, and what its users need to know of each other. Thread-safe. */
final class PooledThread {
    final EventThread thread;

    private final AtomicInteger users = new AtomicInteger();
    private volatile @Nullable Object running;
    private @Nullable FrameBundler bundler;

    /** The number of callers between {@link #hold} and {@link #release}, and the tasks that wait for a release. */
    private final AtomicInteger holds = new AtomicInteger();

    private final List<Runnable> held = new ArrayList<>();

    /** The group that log messages name. Used only on the thread. */
    private String loggedGroup = "";

    PooledThread(EventThread thread) {
        this.thread = thread;
    }

    int users() {
        return users.get();
    }

    void addUsers(int count) {
        users.addAndGet(count);
    }

    /** Submits a task to the thread. */
    void execute(Runnable task) {
        if (holds.get() == 0 || !addIfHeld(task)) {
            thread.execute(task);
        }
    }

    private synchronized boolean addIfHeld(Runnable task) {
        return holds.get() > 0 && held.add(task);
    }

    /** Collects the submitted tasks until the next {@link #release}, so that they wake the thread once. */
    synchronized void hold() {
        holds.incrementAndGet();
    }

    synchronized void release() {
        try {
            if (!held.isEmpty()) {
                thread.executeAll(held);
            }
        } finally {
            held.clear();
            holds.decrementAndGet();
        }
    }

    /** Runs a user's task. Called on the thread. */
    void run(Object user, String group, Runnable task) {
        if (!loggedGroup.equals(group) && thread.isCurrent()) {
            loggedGroup = group;
            MDC.put(ReplicaIdentity.LOG_KEY, group);
        }
        runAs(user, task);
    }

    /** Runs a user's task, also on a caller in the thread's place, whose own log messages keep their group. */
    void runOnAnyThread(Object user, String group, Runnable task) {
        String before = MDC.get(ReplicaIdentity.LOG_KEY);
        MDC.put(ReplicaIdentity.LOG_KEY, group);
        try {
            runAs(user, task);
        } finally {
            if (before == null) {
                MDC.remove(ReplicaIdentity.LOG_KEY);
            } else {
                MDC.put(ReplicaIdentity.LOG_KEY, before);
            }
        }
    }

    private void runAs(Object user, Runnable task) {
        running = user;
        try {
            task.run();
        } finally {
            running = null;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isRunningAnother(Object user) {
        Object current = running;
        return current != null && current != user;
    }

    /** Returns the bundler for the frames of the event loops that run on this thread. */
    synchronized FrameBundler bundler(Transport transport) {
        if (bundler == null) {
            bundler = new FrameBundler(transport, thread);
        }
        return bundler;
    }
}
