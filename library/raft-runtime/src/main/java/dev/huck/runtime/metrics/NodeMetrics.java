package dev.huck.runtime.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's metrics: named counters, which only go up, gauges, and latency histograms. Thread-safe and lock-free, but
 * only one thread adds to each {@link LatencyHistogram}.
 */
public final class NodeMetrics {
    private static final long MILLISECOND = 1_000_000;

    private final ConcurrentHashMap<String, LongAdder> counters = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> gauges = new ConcurrentHashMap<>();
    private final LatencyHistogram syncs = newCoarseHistogram();
    private final LatencyHistogram commits = newCoarseHistogram();
    private final Map<Long, LatencyHistogram> roundTrips = new ConcurrentHashMap<>();
    private final Map<String, LatencyHistogram> commands = new ConcurrentHashMap<>();

    private volatile Supplier<Map<String, Long>> groupFigures = Map::of;

    /** The metrics of the node's running replicas of other groups. Guarded by this. */
    private final List<NodeMetrics> replicas = new ArrayList<>();

    /** The commands of the replicas that have stopped, so that the node's totals never decrease. Guarded by this. */
    private final Map<String, LatencyHistogram> formerCommands = new TreeMap<>();

    private final LatencyHistogram formerSyncs = newCoarseHistogram();
    private final LatencyHistogram formerCommits = newCoarseHistogram();

    /** The metrics of the node, if these are a replica's. */
    private volatile @Nullable NodeMetrics node;

    public void add(String name, long amount) {
        LongAdder counter = counters.get(name);
        if (counter == null) {
            counter = counters.computeIfAbsent(name, any -> new LongAdder());
        }
        counter.add(amount);
    }

    /** Returns a counter's value. */
    public long get(String name) {
        LongAdder counter = counters.get(name);
        return counter == null ? 0 : counter.sum();
    }

    /** Registers a gauge, whose supplier any thread may call. */
    public void addGauge(String name, LongSupplier value) {
        gauges.put(name, value);
    }

    /** Sets the source of {@link #groupFigures}, which must not block. */
    public void setGroupFigures(Supplier<Map<String, Long>> source) {
        groupFigures = source;
    }

    /** Returns the figures about this node's replicas of other groups, which it reports to other members. */
    public Map<String, Long> groupFigures() {
        return groupFigures.get();
    }

    /** Returns all gauges, sorted by name. */
    public Map<String, Long> gauges() {
        Map<String, Long> all = new TreeMap<>();
        gauges.forEach((name, value) -> all.put(name, value.getAsLong()));
        return all;
    }

    /** Returns all counters, sorted by name. */
    public Map<String, Long> all() {
        Map<String, Long> all = new TreeMap<>();
        counters.forEach((name, counter) -> all.put(name, counter.sum()));
        return all;
    }

    /** Durations of log syncs, recorded by the log thread. */
    public LatencyHistogram syncs() {
        return syncs;
    }

    /**
     * Time from appending an entry to the leader's log until a majority has it, recorded by the event loop's thread.
     */
    public LatencyHistogram commits() {
        return commits;
    }

    /** Round-trip times of heartbeats to a member, recorded by the event loop's thread. */
    public LatencyHistogram roundTrips(long member) {
        return roundTrips.computeIfAbsent(member, any -> newFineHistogram());
    }

    /** Execution times of clients' commands by command name, recorded by the state machine's thread. */
    public Map<String, LatencyHistogram> commands() {
        return commands;
    }

    /** Creates a histogram for durations that may be shorter than a millisecond. */
    public static LatencyHistogram newFineHistogram() {
        return new LatencyHistogram(MILLISECOND / 16, 17);
    }

    private static LatencyHistogram newCoarseHistogram() {
        return new LatencyHistogram(MILLISECOND, 14);
    }

    /** Returns a copy of {@link #syncs}, added up over all groups of this node. */
    public LatencyHistogram syncsOfAllGroups() {
        return sum(NodeMetrics::syncs, formerSyncs);
    }

    /** Returns a copy of {@link #commits}, added up over all groups of this node. */
    public LatencyHistogram commitsOfAllGroups() {
        return sum(NodeMetrics::commits, formerCommits);
    }

    private synchronized LatencyHistogram sum(
            Function<NodeMetrics, LatencyHistogram> histogram, LatencyHistogram former) {
        LatencyHistogram all = newCoarseHistogram();
        all.addAll(histogram.apply(this));
        all.addAll(former);
        replicas.forEach(replica -> all.addAll(histogram.apply(replica)));
        return all;
    }

    /** Returns a copy of {@link #commands}, added up over all groups of this node and sorted by name. */
    public synchronized Map<String, LatencyHistogram> commandsOfAllGroups() {
        Map<String, LatencyHistogram> all = new TreeMap<>();
        addAll(commands, all);
        addAll(formerCommands, all);
        replicas.forEach(replica -> addAll(replica.commands, all));
        return all;
    }

    /** Creates the metrics of a replica of another group, which must be {@linkplain #detach detached} when it stops. */
    public synchronized NodeMetrics forReplica() {
        NodeMetrics replica = new NodeMetrics();
        replica.node = this;
        replicas.add(replica);
        return replica;
    }

    /** Lets the node forget a replica's metrics, except for its durations so far. */
    public void detach() {
        NodeMetrics parent = node;
        if (parent != null) {
            parent.remove(this);
        }
    }

    private synchronized void remove(NodeMetrics replica) {
        if (replicas.remove(replica)) {
            addAll(replica.commands, formerCommands);
            formerSyncs.addAll(replica.syncs);
            formerCommits.addAll(replica.commits);
        }
    }

    private static void addAll(Map<String, LatencyHistogram> from, Map<String, LatencyHistogram> to) {
        from.forEach((name, times) ->
                to.computeIfAbsent(name, any -> newFineHistogram()).addAll(times));
    }
}
