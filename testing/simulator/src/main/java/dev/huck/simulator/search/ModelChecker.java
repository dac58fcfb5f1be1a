package dev.huck.simulator.search;

import dev.huck.raft.api.admin.Role;
import dev.huck.simulator.core.DurableState;
import dev.huck.simulator.search.ModelCheckClusterState.BoundedEvent;
import dev.huck.simulator.search.ModelCheckStep.StepType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explores every cluster state that a few consensus cores can reach within bounds, breadth first and each state once.
 * So the first violation is found in the fewest possible steps.
 */
public final class ModelChecker {
    private final ModelCheckBounds bounds;
    private final NodeStateGraph nodes;
    private final SymmetryReducingStateHasher hasher;
    private final SafetyProperties properties;
    private final NoOpMessageFilter noOpFilter;
    private final VisitedStates visited = new VisitedStates();
    private List<ModelCheckClusterState> level = new ArrayList<>();
    private List<ModelCheckClusterState> next = new ArrayList<>();
    private List<Integer> places = new ArrayList<>();
    private List<Integer> nextPlaces = new ArrayList<>();
    private long transitions;
    private @Nullable String violation;
    private int violationParent;
    private @Nullable ModelCheckStep violatingStep;

    /**
     * The result of a search.
     *
     * @param states number of cluster states, counting states that differ only in node numbering once
     * @param transitions number of events tried
     * @param nodeStates number of states of single nodes
     * @param depth number of events that lead to the deepest state
     * @param complete whether everything within the bounds was explored
     * @param violation the violated invariant; null for none
     * @param transcript the shortest sequence of events that leads to the violation, one per line; empty if there is no
     *     violation
     */
    public record SearchResult(
            int states,
            long transitions,
            int nodeStates,
            int depth,
            boolean complete,
            @Nullable String violation,
            List<String> transcript) {
        /** Returns the result as one machine-readable line. */
        public String line() {
            return "states=" + states + " transitions=" + transitions + " depth=" + depth + " complete="
                    + (complete ? "yes" : "no") + " violations=" + (violation == null ? 0 : 1);
        }
    }

    public ModelChecker(ModelCheckBounds bounds) {
        this.bounds = bounds;
        this.nodes = new NodeStateGraph(bounds);
        this.hasher = new SymmetryReducingStateHasher(nodes, bounds.nodes());
        this.properties = new SafetyProperties(nodes);
        this.noOpFilter = new NoOpMessageFilter(nodes, bounds);
    }

    /**
     * Explores all states within the bounds, or until an invariant is violated.
     *
     * @param progress is notified after each level of the search
     */
    public SearchResult run(SearchProgressListener progress) {
        ModelCheckClusterState first = first();
        visited.add(hasher.of(first), -1, 0);
        next.add(first);
        nextPlaces.add(0);
        int depth = 0;
        boolean complete = true;
        while (!next.isEmpty() && violation == null) {
            if ((bounds.depth() > 0 && depth == bounds.depth())
                    || (bounds.states() > 0 && visited.size() >= bounds.states())) {
                complete = false;
                break;
            }
            level = next;
            places = nextPlaces;
            next = new ArrayList<>();
            nextPlaces = new ArrayList<>();
            for (int i = 0; i < level.size() && violation == null; i++) {
                expand(level.get(i), places.get(i));
            }
            depth += next.isEmpty() && violation == null ? 0 : 1;
            progress.reached(depth, visited.size(), transitions, nodes.count());
        }
        return new SearchResult(
                visited.size(),
                transitions,
                nodes.count(),
                depth,
                complete && violation == null,
                violation,
                violation == null
                        ? List.of()
                        : new CounterexamplePrinter(nodes, first).of(pathToViolation(), violation));
    }

    /** Receives the progress of a search. */
    @FunctionalInterface
    public interface SearchProgressListener {
        /**
         * Called when all states at one more depth have been explored.
         *
         * @param depth number of consecutive events
         * @param states number of cluster states, counting states that differ only in node numbering once
         * @param transitions number of events tried
         * @param nodeStates number of states of single nodes
         */
        void reached(int depth, int states, long transitions, int nodeStates);
    }

    private ModelCheckClusterState first() {
        List<DurableState> disks = nodes.initialDisks(bounds);
        int[] states = new int[disks.size()];
        int[] messages = new int[0];
        for (int node = 0; node < states.length; node++) {
            ExploredNodeState.StepResult outcome = nodes.start(node, disks.get(node));
            if (outcome.violation() != null) {
                throw new AssertionError(outcome.violation());
            }
            states[node] = outcome.next();
            messages = ModelCheckClusterState.union(messages, outcome.sent());
        }
        ModelCheckClusterState world = new ModelCheckClusterState(states, messages);
        if (bounds.lagging()) {
            world.commit(
                    LaggingClusterSetup.COVERED.index(),
                    LaggingClusterSetup.COVERED.term(),
                    LaggingClusterSetup.COVERED.term());
        }
        return world;
    }

    // ---- the events that may happen next

    private void expand(ModelCheckClusterState world, int place) {
        for (int node = 0; node < world.nodes.length; node++) {
            expandLocalEvents(world, place, nodes.local(world.nodes[node]));
        }
        int previous = -1;
        for (int message : world.messages) {
            if (message != previous) {
                previous = message;
                expandDelivery(world, place, nodes.message(message));
            }
        }
    }

    private void expandLocalEvents(ModelCheckClusterState world, int place, ExploredNodeState local) {
        boolean leads = local.role == Role.LEADER;
        if ((local.voter || bounds.changes() > 0) && (leads || local.term < bounds.terms())) {
            tryStep(world, place, local, StepType.TIMEOUT, 0);
        }
        if (local.unwritten > 0) {
            tryStep(world, place, local, StepType.WRITTEN, 0);
        }
        if (local.unstored > 0) {
            tryStep(world, place, local, StepType.STORED, 0);
        }
        if (world.used(BoundedEvent.CRASHES) < bounds.crashes()) {
            tryCountedStep(world, place, local, StepType.RESTART, 0, BoundedEvent.CRASHES);
        }
        if (!leads) {
            return;
        }
        tryStep(world, place, local, StepType.BEAT, 0);
        if (world.used(BoundedEvent.ENTRIES) < bounds.entries()) {
            tryCountedStep(
                    world, place, local, StepType.PROPOSE, world.used(BoundedEvent.ENTRIES), BoundedEvent.ENTRIES);
        }
        if (world.used(BoundedEvent.READS) < bounds.reads()) {
            tryCountedStep(world, place, local, StepType.READ, world.used(BoundedEvent.READS), BoundedEvent.READS);
        }
        if (world.used(BoundedEvent.TRANSFERS) < bounds.transfers()) {
            tryCountedStep(world, place, local, StepType.TRANSFER, 0, BoundedEvent.TRANSFERS);
        }
        if (world.used(BoundedEvent.CHANGES) < bounds.changes()) {
            for (int node = 0; node < world.nodes.length; node++) {
                StepType kind =
                        local.configuration.member(NodeStateGraph.id(node)) == null ? StepType.ADD : StepType.REMOVE;
                tryCountedStep(world, place, local, kind, node, BoundedEvent.CHANGES);
            }
        }
    }

    private void expandDelivery(ModelCheckClusterState world, int place, InFlightMessage message) {
        ExploredNodeState to = nodes.local(world.nodes[message.to()]);
        tryStep(world, place, to, StepType.DELIVER, message.number());
        if (message.asksForVote() && to.role != Role.LEADER) {
            tryStep(world, place, to, StepType.DELIVER_LATE, message.number());
        }
        if (world.used(BoundedEvent.REPEATS) < bounds.repeats()) {
            tryCountedStep(world, place, to, StepType.REPEAT, message.number(), BoundedEvent.REPEATS);
        }
        if (bounds.losses()) {
            transitions++;
            int[] left = world.without(message.number());
            visit(
                    world.with(message.to(), to.number, left),
                    place,
                    new ModelCheckStep(StepType.LOSE, message.to(), message.number()));
        }
    }

    private void tryStep(
            ModelCheckClusterState world, int place, ExploredNodeState local, StepType kind, int argument) {
        tryCountedStep(world, place, local, kind, argument, null);
    }

    private void tryCountedStep(
            ModelCheckClusterState world,
            int place,
            ExploredNodeState local,
            StepType kind,
            int argument,
            @Nullable BoundedEvent counted) {
        if (violation != null) {
            return;
        }
        transitions++;
        ModelCheckStep step = new ModelCheckStep(kind, local.node, argument);
        ExploredNodeState.StepResult outcome = nodes.step(local, step);
        if (outcome.violation() != null) {
            recordViolation(outcome.violation(), place, step);
            return;
        }
        int[] messages =
                kind == StepType.DELIVER || kind == StepType.DELIVER_LATE ? world.without(argument) : world.messages;
        if (messages.length + outcome.sent().length + held(world, local, outcome.next()) > bounds.messages()
                || nodes.local(outcome.next()).term > bounds.terms()) {
            return; // The resulting state is outside the bounds.
        }
        ModelCheckClusterState after =
                world.with(local.node, outcome.next(), ModelCheckClusterState.union(messages, outcome.sent()));
        if (counted != null) {
            after.use(counted);
        }
        if (kind == StepType.READ) {
            after.readFloors |= world.lastCommitted() << (4 * argument);
        }
        String found = properties.findViolation(after, local.node, local, kind == StepType.RESTART);
        if (found == null) {
            found = SafetyProperties.checkReadIndex(after, outcome);
        }
        if (found != null) {
            recordViolation(found, place, step);
            return;
        }
        visit(after, place, step);
    }

    /** Counts the messages that wait for a disk write, which also count as in flight. */
    private int held(ModelCheckClusterState world, ExploredNodeState changed, int to) {
        int held = nodes.local(to).held - changed.held;
        for (int state : world.nodes) {
            held += nodes.local(state).held;
        }
        return held;
    }

    private void visit(ModelCheckClusterState met, int place, ModelCheckStep step) {
        ModelCheckClusterState world = noOpFilter.filter(met);
        if (visited.add(hasher.of(world), place, step.code())) {
            next.add(world);
            nextPlaces.add(visited.size() - 1);
        }
    }

    private void recordViolation(String what, int place, ModelCheckStep step) {
        violation = what;
        violationParent = place;
        violatingStep = step;
    }

    private List<ModelCheckStep> pathToViolation() {
        ArrayDeque<ModelCheckStep> way = new ArrayDeque<>();
        if (violatingStep != null) {
            way.addFirst(violatingStep);
        }
        for (int place = violationParent; visited.parent(place) >= 0; place = visited.parent(place)) {
            way.addFirst(ModelCheckStep.of(visited.step(place)));
        }
        return List.copyOf(way);
    }
}
