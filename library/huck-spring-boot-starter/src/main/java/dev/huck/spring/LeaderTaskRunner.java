package dev.huck.spring;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Options;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Runs the {@link LeaderTask} beans only while all other beans are usable. The node lives longer than that, and a task may
 * itself depend on the node.
 */
final class LeaderTaskRunner implements ApplicationListener<ContextRefreshedEvent>, SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTaskRunner.class);

    /** Tasks stop after the web server, whose last phase is 2,048 below the default. */
    private static final int PHASE = DEFAULT_PHASE - 4096;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final ConfigurableApplicationContext context;
    private final CountDownLatch refreshed = new CountDownLatch(1);

    /** The threads that are within a task. Guarded by this. */
    private final Set<Thread> running = new HashSet<>();

    private volatile boolean isStopped;

    LeaderTaskRunner(ConfigurableApplicationContext context) {
        this.context = context;
    }

    void addTo(Options.Builder options) {
        for (String name : context.getBeanNamesForType(
                LeaderTask.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false)) {
            LeaderOf mark = context.findAnnotationOnBean(name, LeaderOf.class);
            String wanted = mark == null ? Groups.DEFAULT : mark.value();
            options.whileLeader(wanted, group -> (client, term) -> {
                if (group.equals(wanted)) {
                    run(name, client, term);
                }
            });
        }
    }

    private void run(String beanName, Client client, long term) throws Exception {
        refreshed.await();
        synchronized (this) {
            if (isStopped) {
                return;
            }
            running.add(Thread.currentThread());
        }
        try {
            context.getBean(beanName, LeaderTask.class).run(client, term);
        } catch (Exception e) {
            if (!isStopped) {
                throw e;
            }
        } finally {
            synchronized (this) {
                running.remove(Thread.currentThread());
                notifyAll();
            }
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            refreshed.countDown();
        }
    }

    /** Does nothing, because a later phase may still fail. The tasks start when the context has been refreshed. */
    @Override
    public void start() {}

    @Override
    public synchronized void stop() {
        if (!context.isClosed()) {
            return; // The context is only paused, and its node continues to lead.
        }
        isStopped = true;
        running.forEach(Thread::interrupt);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            while (!running.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        running.forEach(
                thread -> LOG.warn("the leader task on the thread {} ignores its interruption", thread.getName()));
    }

    @Override
    public boolean isRunning() {
        return !isStopped;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
