package dev.huck.runtime.comparison;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.machine.StateChoice;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how this replica differs from others, in results or in state, and describes that for the cluster's status.
 * Thread-safe.
 */
public final class DivergenceStatus {
    /** A rebuild may take less time than an operator's next look at the status, and its cause remains. */
    private static final long REBUILD_REPORTED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final String LOOK_FOR_CAUSE =
            " Look for nondeterministic code, a read that changes the state, or faulty hardware.";

    private static final String NOT_SERVED =
            "MACHINE this node's state may differ from the state that is served (see RAFT HEALTH); nothing was done, ask another node";

    private final long self;
    private final String group;
    private final LongSupplier clock;
    private final LongSupplier leader;
    private final Supplier<StateChoice> choice;
    private final SuspicionTracker suspicion;
    private long lastLeader;
    /** Spares each command the lock until the first undecided difference. */
    private volatile boolean hasBeenUndecided;

    private Configuration configuration = Configuration.EMPTY;

    /** The members that differ from this replica although no majority has decided, each with the finding. */
    private final Map<Long, StateDivergence> undecided = new TreeMap<>();

    /** The last finding that this replica differs from the majority. */
    private @Nullable StateDivergence own;

    private boolean isRebuilt;
    private boolean isUnrecoverable;
    private boolean isSuperseded;
    private boolean awaitsOperator;

    /** What has last happened to the state, as the end of a sentence about it; null for nothing. */
    private @Nullable String event;

    private long eventAt;

    /** The sentence about the copy of the last differing state. */
    private String copy = "";

    /**
     * @param clock a monotonic clock
     * @param leader returns the leader's store id, or 0
     */
    public DivergenceStatus(
            long self,
            String group,
            LongSupplier clock,
            LongSupplier leader,
            Supplier<StateChoice> choice,
            SuspicionTracker suspicion) {
        this.suspicion = suspicion;
        this.choice = choice;
        this.leader = leader;
        this.self = self;
        this.group = group;
        this.clock = clock;
    }

    long self() {
        return self;
    }

    SuspicionTracker suspicion() {
        return suspicion;
    }

    synchronized void onConfiguration(Configuration applied) {
        configuration = applied;
        undecided.keySet().removeIf(member -> applied.member(member) == null);
    }

    synchronized void onDivergence(StateDivergence finding) {
        for (long member : finding.others()) {
            if (finding.outlier() == 0 && configuration.member(member) != null) {
                undecided.put(member, finding);
                hasBeenUndecided = true;
            } else {
                undecided.remove(member); // The outlier reports its own problem.
            }
        }
        if (finding.outlier() == self) {
            own = finding;
            isRebuilt = false;
        }
    }

    /** Reports that this replica is rebuilt although no majority has found it wrong. */
    synchronized void onRebuildWithoutMajority(StateDivergence finding) {
        own = finding;
        isRebuilt = false;
    }

    /** Returns the error for clients unless this replica's state is the one that is served; otherwise null. */
    public @Nullable String refusal() {
        StateChoice applied = choice.get();
        boolean refuses = applied.isSuperseded()
                || awaitsComparison(applied)
                || (applied.provisional() == 0 ? hasBeenUndecided && awaitsChoice() : applied.provisional() != self);
        return refuses ? NOT_SERVED : null;
    }

    /** Whether the state differed before this node's start. A provisional choice outweighs that, unless a majority has found it wrong. */
    private boolean awaitsComparison(StateChoice applied) {
        return suspicion.wasOutlier() || (suspicion.fromEarlierRun() != null && applied.provisional() != self);
    }

    /** Until all members can log a choice, the leader's state is served. */
    private synchronized boolean awaitsChoice() {
        if (choice.get().canChooseIn(configuration)) {
            return isUndecided();
        }
        long known = leader.getAsLong();
        lastLeader = known == 0 ? lastLeader : known;
        return undecided.containsKey(lastLeader);
    }

    synchronized boolean isUndecided() {
        return !undecided.isEmpty();
    }

    synchronized void forgetUndecided() {
        undecided.clear();
    }

    /** @param needsOperator whether this node runs another program than the chosen one */
    synchronized void onSuperseded(boolean needsOperator) {
        isSuperseded = true;
        awaitsOperator = needsOperator;
    }

    synchronized void onChosen(long index) {
        isSuperseded = false;
        report(" was chosen at index " + index + " for all nodes." + LOOK_FOR_CAUSE);
    }

    /** @param file null if no copy was written */
    synchronized void onCopy(@Nullable String file) {
        copy = file == null
                ? " The node has no copy of the differing state."
                : " A copy of the differing state is in the file " + file + " of the replica's directory.";
    }

    private void report(String what) {
        event = what;
        eventAt = clock.getAsLong();
    }

    /** Equal results do not show that the states are equal. */
    public synchronized void onEqualResults(long member) {
        undecided.computeIfPresent(member, (same, finding) -> finding.part() == null ? null : finding);
    }

    synchronized void onEqualStates(Set<Long> members) {
        undecided.keySet().removeAll(members);
    }

    synchronized void onUnrecoverable() {
        isUnrecoverable = true;
    }

    /** An undecided difference stays until a comparison finds the states equal. */
    synchronized void onStateReplaced() {
        isUnrecoverable = false;
        if (own != null && !isRebuilt) {
            isRebuilt = true;
            report(" differed from that on the other nodes (" + own.location()
                    + "), and was rebuilt: writes that this node has answered meanwhile may have had other results."
                    + copy + LOOK_FOR_CAUSE);
        }
        StateChoice applied = choice.get();
        if (isSuperseded && !applied.isSuperseded() && applied.index() > 0) {
            isSuperseded = false;
            report(" was replaced with that of " + nodes(Set.of(applied.chosen())) + ", which was chosen at index "
                    + applied.index() + ": writes that this node had answered may have had other results."
                    + copy + LOOK_FOR_CAUSE);
        }
    }

    /**
     * Describes this replica's problem.
     *
     * @param node this node's id
     * @return null if the replica has none
     */
    public synchronized @Nullable String describe(String node) {
        String state = "The state of the group " + group + " on node " + node;
        if (own != null && !isRebuilt) {
            return state + " differs from that on the other nodes (" + own.location() + "), so the node "
                    + (isUnrecoverable
                            ? "does not serve the group. If the nodes run different programs, it may be the only node with"
                                    + " the right data: keep its directory, and start all nodes with the previous program. Otherwise"
                                    + " empty its directory, and start it with --join and --readmit."
                            : "is rebuilding it.");
        }
        StateChoice applied = choice.get();
        if (applied.isSuperseded()) {
            return state + " is not served, because that of " + nodes(Set.of(applied.chosen()))
                    + " was chosen at index " + applied.index() + "." + copy
                    + (awaitsOperator
                            ? " The two nodes run different programs. Send RAFT CHOOSE with the node that has the right data."
                            : " The node is installing the chosen state. If no node has it any more, send RAFT CHOOSE with another node.");
        }
        if (awaitsComparison(applied)) {
            return state
                    + " differed from that on other nodes before the node's start, so it is not served until all members"
                    + " have compared their states, or a majority has the same. Start the members that are down, and correct"
                    + " this node's program or settings; RAFT COMPARE repeats the comparison. If a member is lost or out of service,"
                    + " send RAFT CHOOSE with the node that has the right data.";
        }
        if (applied.provisional() != 0) {
            return state + " may differ from that on other nodes, and no majority shows which is right, so only "
                    + nodes(Set.of(applied.provisional())) + " serves until all members have compared their states."
                    + " A member that is down or out of service can't take part: start or replace it. Or send RAFT CHOOSE"
                    + " with the node that has the right data, which the others then install.";
        }
        if (!undecided.isEmpty()) {
            return state + " differs from that on " + nodes(undecided.keySet()) + " ("
                    + undecided.values().iterator().next().location()
                    + "), and no majority shows which is right, so "
                    + (applied.canChooseIn(configuration)
                            ? "the nodes are choosing one state."
                            : "only the leader's state is served. Move the leadership to a node"
                                    + " with the right data, and let the nodes that differ join again with empty directories"
                                    + " and --readmit.");
        }
        return event != null && clock.getAsLong() - eventAt < REBUILD_REPORTED_NANOS ? state + event : null;
    }

    /** Names members, such as "node 2" or "the nodes 2, 3". */
    synchronized String nodes(Collection<Long> storeIds) {
        return (storeIds.size() == 1 ? "node " : "the nodes ")
                + storeIds.stream().map(this::nodeId).sorted().collect(Collectors.joining(", "));
    }

    private String nodeId(long storeId) {
        Member member = configuration.member(storeId);
        return member == null ? "(removed)" : member.nodeId();
    }
}
