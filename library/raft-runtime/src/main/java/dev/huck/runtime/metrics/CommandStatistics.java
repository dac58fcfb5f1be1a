package dev.huck.runtime.metrics;

import dev.huck.raft.api.CommandSpec;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls of each command, and the key lookups of all commands, since the start or {@code CONFIG RESETSTAT}. State
 * machine thread only, unless stated otherwise.
 */
public final class CommandStatistics {
    private final Map<String, CommandCallCounter> byName = new ConcurrentHashMap<>();
    private long hits;
    private long misses;

    /** Returns the counter of a command. Thread-safe. */
    public CommandCallCounter of(CommandSpec spec) {
        CommandCallCounter known = byName.get(spec.name());
        return known != null
                ? known
                : byName.computeIfAbsent(
                        spec.name(), name -> new CommandCallCounter(spec.group().equals("scripting")));
    }

    public void addLookups(long moreHits, long moreMisses) {
        hits += moreHits;
        misses += moreMisses;
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    /** Returns the number of executions of all commands. */
    public long calls() {
        return byName.values().stream().mapToLong(CommandCallCounter::calls).sum();
    }

    /** Returns the counts of the commands that were called, sorted by name. */
    public SortedMap<String, CallTally> tallies() {
        SortedMap<String, CallTally> tallies = new TreeMap<>();
        byName.forEach((name, counter) -> tallies.put(name, counter.total()));
        tallies.values().removeIf(tally -> tally.calls + tally.rejected == 0);
        return tallies;
    }

    void reset() {
        byName.values().forEach(CommandCallCounter::reset);
        hits = 0;
        misses = 0;
    }
}
