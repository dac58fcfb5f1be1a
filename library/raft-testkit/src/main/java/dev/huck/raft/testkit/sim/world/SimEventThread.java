package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.runtime.env.EventThread;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process. It runs tasks one at a time in the order in which they were submitted, each as a
 * separate event after a short delay. It stops when the process dies.
 */
public final class SimEventThread implements EventThread {
    private static final long MICRO = 1_000L;

    private final SimWorld world;
    private final SimProcess process;
    private final String name;
    private final int number;
    private final SimRandom random;
    private final DoubleSupplier lateTimers;
    private final ToLongFunction<String> stalls;
    /**
     * The queued tasks, ordered by time of submission. A long task may submit at a later virtual time than a task that
     * starts after it.
     */
    private final List<QueuedTask> inbox = new ArrayList<>();

    private final Runnable nextTurn = this::runNextTask;
    private @Nullable SimEvent turn;
    private long busyUntil;
    private boolean stalled;
    private boolean closed;
    private boolean hasLatency = true;

    private record QueuedTask(long since, Runnable task) {}

    public SimEventThread(
            SimWorld world,
            SimProcess process,
            String name,
            int number,
            SimRandom random,
            DoubleSupplier lateTimers,
            ToLongFunction<String> stalls) {
        this.stalls = stalls;
        this.lateTimers = lateTimers;
        this.world = world;
        this.process = process;
        this.name = name;
        this.number = number;
        this.random = random;
    }

    /** Makes each task start at the moment at which it is submitted. */
    public void removeLatency() {
        hasLatency = false;
    }

    @Override
    public void execute(Runnable task) {
        if (closed || !process.isAlive()) {
            return;
        }
        long since = world.now();
        int place = inbox.size();
        while (place > 0 && inbox.get(place - 1).since > since) {
            place--;
        }
        inbox.add(place, new QueuedTask(since, task));
        if (place == 0) {
            scheduleNextTask();
        }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        long due = world.now() + process.worldNanos(Math.max(0, delayNanos));
        if (random.chance(lateTimers.getAsDouble())) {
            due += random.nextLong(400_000 * MICRO);
        }
        SimEvent event =
                world.scheduleAt(due, EventType.TIMER, process.host().number(), number, process, () -> execute(task));
        return () -> event.cancelled = true;
    }

    /** Rejects new tasks; tasks that were already submitted still run. */
    @Override
    public void close() {
        closed = true;
    }

    private void scheduleNextTask() {
        if (turn != null) {
            turn.cancelled = true;
        }
        long at = Math.max(inbox.get(0).since, busyUntil) + (hasLatency ? wakeUpNanos() : 0);
        turn = world.scheduleAt(at, EventType.TASK, process.host().number(), number, process, nextTurn);
    }

    private void runNextTask() {
        turn = null;
        // The stall comes before the task, not within it. Otherwise other threads would immediately see work that the
        // task submits only seconds later.
        long stall = stalled ? 0 : stalls.applyAsLong(name);
        stalled = stall > 0;
        if (stalled) {
            busyUntil = world.now() + stall;
            scheduleNextTask();
            return;
        }
        Runnable task = inbox.remove(0).task;
        process.run(name, task);
        busyUntil = world.now();
        if (!inbox.isEmpty()) {
            scheduleNextTask();
        }
    }

    /** Returns the thread's wake-up latency: usually a few microseconds, sometimes more when the scheduler is late. */
    private long wakeUpNanos() {
        return random.chance(0.01) ? random.nextLong(2_000 * MICRO) : MICRO + random.nextLong(20 * MICRO);
    }
}
