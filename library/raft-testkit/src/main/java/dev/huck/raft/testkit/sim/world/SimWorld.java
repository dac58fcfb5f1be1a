package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's virtual time and its queue of all future events. Single-threaded. The same seed gives the same events
 * in the same order on every JDK and computer.
 */
public final class SimWorld {
    /** Is called after each event of the simulation. */
    public interface EventObserver {
        void after(SimEvent event);
    }

    private final SimEventQueue queue = new SimEventQueue();
    private final long seed;
    private final @Nullable Consumer<String> trace;
    private @Nullable EventObserver observer;
    private @Nullable String violation;
    private long now;
    private long spent;
    private long sequence;
    private long events;
    private long hash;

    /**
     * Creates an empty world at time 0.
     *
     * @param seed the seed of all random choices in the run
     * @param trace receives a line for each event; null for no trace
     */
    public SimWorld(long seed, @Nullable Consumer<String> trace) {
        this.seed = seed;
        this.trace = trace;
        this.hash = SimRandom.mix(seed);
    }

    /**
     * Returns the random generator for one purpose.
     *
     * @param purpose the purpose's name
     * @return a new generator that always starts with the same numbers
     */
    public SimRandom random(String purpose) {
        return SimRandom.of(seed, purpose);
    }

    public void observer(EventObserver watcher) {
        this.observer = watcher;
    }

    /**
     * Returns the current virtual time.
     *
     * @return nanoseconds since the start, including the time the running event has spent
     */
    public long now() {
        return now + spent;
    }

    /**
     * Returns when the running event began. All events scheduled for earlier times have happened.
     *
     * @return nanoseconds since the start
     */
    public long eventStartNanos() {
        return now;
    }

    /**
     * Advances virtual time within the running event, as a blocking call would. The rest of the event takes effect that
     * much later.
     */
    public void spend(long nanos) {
        spent += nanos;
    }

    /**
     * Schedules an event.
     *
     * @param at the virtual time; an earlier time than that of the running event is treated as now
     * @param host the node's number, or -1
     * @param detail identifies the event's content, for the trace hash
     * @param process the event is skipped if this process is dead by then; null for none
     */
    public SimEvent scheduleAt(
            long at, EventType kind, int host, long detail, @Nullable SimProcess process, Runnable action) {
        SimEvent event = new SimEvent(Math.max(at, now), sequence++, kind, host, detail, process, action);
        queue.add(event);
        return event;
    }

    /**
     * Schedules an event that belongs to no node.
     *
     * @param delay the time from now
     * @param detail identifies the event's content, for the trace hash
     */
    public void scheduleIn(long delay, EventType kind, long detail, Runnable action) {
        scheduleAt(now() + delay, kind, -1, detail, null, action);
    }

    /** Reschedules an event of a paused process for now, after all events that were deferred before it. */
    void resume(SimEvent event) {
        event.at = now;
        event.sequence = sequence++;
        queue.add(event);
    }

    /**
     * Runs the next event.
     *
     * @return false if no event is left or an invariant is violated
     */
    public boolean step() {
        while (violation == null) {
            SimEvent event = queue.poll();
            if (event == null) {
                return false;
            }
            if (isDue(event)) {
                runEvent(event);
                return violation == null;
            }
        }
        return false;
    }

    private boolean isDue(SimEvent event) {
        SimProcess process = event.process;
        if (event.cancelled || (process != null && !process.isAlive())) {
            return false;
        }
        if (process != null && process.isPaused()) {
            process.defer(event);
            return false;
        }
        return true;
    }

    private void runEvent(SimEvent event) {
        now = event.at;
        spent = 0;
        events++;
        addToHash(now);
        addToHash(((long) event.kind.code << 32) | (event.host + 1));
        addToHash(event.detail);
        event.action.run();
        if (observer != null) {
            observer.after(event);
        }
        // The time spent only delays the events that this event has scheduled. Other threads run meanwhile.
        spent = 0;
    }

    private void addToHash(long value) {
        hash = SimRandom.mix(hash * 31 + value);
    }

    /**
     * Reports a violated invariant. The first violation ends the run.
     *
     * @param invariant the invariant's name
     * @param message a description of the observed violation
     */
    public void violated(String invariant, String message) {
        if (violation == null) {
            violation = invariant + ": " + message + " (at " + time(now()) + ", event " + events + ")";
            trace(-1, "VIOLATION " + violation);
        }
    }

    /** Returns the first violation; null if there is none. */
    public @Nullable String violation() {
        return violation;
    }

    /** Returns the number of events so far. */
    public long events() {
        return events;
    }

    /** Returns a hash of the time, node, kind and content of all events so far. */
    public long hash() {
        return hash;
    }

    /** Returns whether the run is traced. Check this before building a trace line, to save the cost. */
    public boolean isTraced() {
        return trace != null;
    }

    /**
     * Writes a line to the trace.
     *
     * @param host the node's number, or -1
     */
    public void trace(int host, String line) {
        if (trace != null) {
            trace.accept(time(now()) + (host < 0 ? "      " : "  n" + (host + 1) + "  ") + line);
        }
    }

    private static String time(long nanos) {
        long micros = nanos / 1000;
        String fraction = String.valueOf(1_000_000 + micros % 1_000_000).substring(1);
        return micros / 1_000_000 + "." + fraction;
    }
}
