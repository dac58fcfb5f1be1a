package dev.huck.json;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A service that counts the runs of its timers, with its state in the heap or on disk. */
interface Alarms {
    @Write
    long set(String name, long delayMillis);

    /** Sets timers that are due at once, so that they meet in one tick. */
    @Write
    default List<Long> setTogether(List<String> names) {
        return names.stream().map(name -> set(name, 0)).toList();
    }

    @Write
    boolean cancel(long timer);

    /** Counts a run, and then throws an {@link Error} if the name is "fatal". */
    @Write
    void ring(String name);

    /** This is a write, so that it is never stale. */
    @Write
    long rings(String name);

    static Machine machine(boolean isOnDisk) {
        return Machines.of(Alarms.class, isOnDisk ? new OnDisk() : new InHeap());
    }

    interface Counting extends Alarms {
        Map<String, Long> counters();

        @Override
        default long set(String name, long delayMillis) {
            return CallContext.schedule(Alarms.class, Duration.ofMillis(delayMillis), alarms -> alarms.ring(name));
        }

        @Override
        default boolean cancel(long timer) {
            return CallContext.cancel(timer);
        }

        @Override
        default void ring(String name) {
            counters().merge(name, 1L, Long::sum);
            if (name.equals("fatal")) {
                throw new AssertionError("planted");
            }
        }

        @Override
        default long rings(String name) {
            return counters().getOrDefault(name, 0L);
        }
    }

    class InHeap implements Counting {
        private final Map<String, Long> counters = new TreeMap<>();

        @Override
        public Map<String, Long> counters() {
            return counters;
        }
    }

    final class OnDisk extends FileStore implements Counting {
        @Override
        public Map<String, Long> counters() {
            return counters;
        }
    }
}
