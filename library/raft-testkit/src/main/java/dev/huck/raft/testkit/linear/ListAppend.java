package dev.huck.raft.testkit.linear;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks histories of appends to lists and reads of whole lists, following an idea of Elle (Kingsbury and Alvaro 2020).
 * Every element is appended once, so a read reveals the order of the appends before it. The required order is therefore
 * known without a search, and a history is strictly serializable if these dependencies and those of real time form no
 * cycle. The check takes time linear in the length of all reads, so it can handle histories that are much too long to
 * search.
 *
 * <p>Detects elements that are lost, duplicated, invented or in different orders for different readers, and reads that
 * are outdated or go back in time.
 */
public final class ListAppend {
    private ListAppend() {}

    /**
     * An operation on one list.
     *
     * @param called when the operation was called
     * @param returned when the operation was answered; {@link Long#MAX_VALUE} if it was never answered and may or may
     *     not have taken effect
     * @param list the list's name
     * @param appended the appended element, unique in the history; null for a read
     * @param seen the result of a read; null for an append, and for a read without an answer
     */
    public record Step(
            long called,
            long returned,
            String list,
            @Nullable String appended,
            @Nullable List<String> seen) {}

    /**
     * Checks a history of appends and reads for anomalies.
     *
     * @param history all operations that may have taken effect, in any order
     * @param inRealTime whether an operation must be visible to all operations that are called after its reply
     * @return a description of the error; null if there is none
     */
    public static @Nullable String check(List<Step> history, boolean inRealTime) {
        Map<String, List<Step>> byList = new HashMap<>();
        history.forEach(step ->
                byList.computeIfAbsent(step.list, list -> new ArrayList<>()).add(step));
        DependencyGraph graph = new DependencyGraph(history);
        for (Map.Entry<String, List<Step>> each : new java.util.TreeMap<>(byList).entrySet()) {
            String wrong = addList(each.getKey(), each.getValue(), graph, inRealTime);
            if (wrong != null) {
                return wrong;
            }
        }
        if (!inRealTime) {
            return null;
        }
        graph.addRealTime();
        return graph.findCycle();
    }

    private static @Nullable String addList(String list, List<Step> steps, DependencyGraph graph, boolean inRealTime) {
        Map<String, Step> appends = new HashMap<>();
        List<String> order = List.of();
        for (Step step : steps) {
            if (step.appended != null && appends.put(step.appended, step) != null) {
                return "the history appends " + step.appended + " to " + list + " twice";
            }
            if (step.seen != null && step.seen.size() > order.size()) {
                order = step.seen;
            }
        }
        Set<String> known = new HashSet<>();
        for (String element : order) {
            if (!appends.containsKey(element)) {
                return list + " holds " + element + ", which was never appended, or was refused";
            }
            if (!known.add(element)) {
                return list + " holds " + element + " twice: " + order;
            }
        }
        for (Step step : steps) {
            if (step.seen != null && !step.seen.equals(order.subList(0, step.seen.size()))) {
                return "readers of " + list + " see incompatible orders: " + step.seen + " and " + order;
            }
        }
        if (inRealTime) {
            addDependencies(steps, order, appends, graph);
        }
        return null;
    }

    /**
     * Adds the dependencies of one list: an append comes after the previous append, and a read comes after the last
     * append that it saw and before the next append.
     */
    private static void addDependencies(
            List<Step> steps, List<String> order, Map<String, Step> appends, DependencyGraph graph) {
        for (int i = 1; i < order.size(); i++) {
            graph.add(appends.get(order.get(i - 1)), appends.get(order.get(i)));
        }
        // Appends that no read has seen come after all appends that were seen.
        List<Step> unseen = new ArrayList<>();
        Set<String> known = new HashSet<>(order);
        for (Step step : steps) {
            if (step.appended != null && !known.contains(step.appended) && step.returned != Long.MAX_VALUE) {
                unseen.add(step);
            }
        }
        if (!order.isEmpty()) {
            Step last = appends.get(order.get(order.size() - 1));
            unseen.forEach(append -> graph.add(last, append));
        }
        for (Step step : steps) {
            if (step.seen == null) {
                continue;
            }
            int size = step.seen.size();
            if (size > 0) {
                graph.add(appends.get(order.get(size - 1)), step);
            }
            if (size < order.size()) {
                graph.add(step, appends.get(order.get(size)));
            } else {
                unseen.forEach(append -> graph.add(step, append));
            }
        }
    }

    /** The graph of which operations must come before which others. */
    private static final class DependencyGraph {
        private final List<Step> steps;
        private final IdentityHashMap<Step, Integer> numbers = new IdentityHashMap<>();
        private final List<List<Integer>> after = new ArrayList<>();

        DependencyGraph(List<Step> steps) {
            this.steps = steps;
            for (int i = 0; i < steps.size(); i++) {
                numbers.put(steps.get(i), i);
                after.add(new ArrayList<>());
            }
        }

        void add(@Nullable Step before, @Nullable Step then) {
            if (before != null && then != null) {
                after.get(number(before)).add(number(then));
            }
        }

        private int number(Step step) {
            return Objects.requireNonNull(numbers.get(step));
        }

        /**
         * Adds the real-time order. It uses a chain of extra vertices, one for each reply, instead of an edge between
         * every pair of operations.
         */
        void addRealTime() {
            List<Integer> answered = new ArrayList<>();
            for (int i = 0; i < steps.size(); i++) {
                if (steps.get(i).returned != Long.MAX_VALUE) {
                    answered.add(i);
                }
            }
            answered.sort(Comparator.comparingLong(i -> steps.get(i).returned));
            List<Integer> called = new ArrayList<>();
            for (int i = 0; i < steps.size(); i++) {
                called.add(i);
            }
            called.sort(Comparator.comparingLong(i -> steps.get(i).called));
            int next = 0;
            int moment = -1;
            for (int i : called) {
                while (next < answered.size() && steps.get(answered.get(next)).returned < steps.get(i).called) {
                    after.add(new ArrayList<>());
                    int later = after.size() - 1;
                    if (moment >= 0) {
                        after.get(moment).add(later);
                    }
                    after.get(answered.get(next)).add(later);
                    moment = later;
                    next++;
                }
                if (moment >= 0) {
                    after.get(moment).add(i);
                }
            }
        }

        /**
         * Describes a cycle, or returns null if there is none. Removes operations without predecessors until only
         * cycles and their successors are left.
         */
        @Nullable
        String findCycle() {
            int[] before = new int[after.size()];
            after.forEach(targets -> targets.forEach(target -> before[target]++));
            ArrayDeque<Integer> free = new ArrayDeque<>();
            for (int i = 0; i < before.length; i++) {
                if (before[i] == 0) {
                    free.add(i);
                }
            }
            int taken = 0;
            while (!free.isEmpty()) {
                taken++;
                for (int target : after.get(free.remove())) {
                    if (--before[target] == 0) {
                        free.add(target);
                    }
                }
            }
            return taken == before.length ? null : describe(before);
        }

        /** Follows the dependencies backwards until an operation repeats. */
        private String describe(int[] before) {
            int[] from = new int[before.length];
            java.util.Arrays.fill(from, -1);
            for (int i = 0; i < before.length; i++) {
                for (int target : after.get(i)) {
                    if (before[i] > 0 && before[target] > 0) {
                        from[target] = i;
                    }
                }
            }
            int at = 0;
            while (before[at] == 0) {
                at++;
            }
            Set<Integer> seen = new HashSet<>();
            while (seen.add(at)) {
                at = from[at];
            }
            StringBuilder text = new StringBuilder(
                    "dependency cycle: each operation must come before the next, and the last before the first:");
            int begin = at;
            List<Integer> walk = new ArrayList<>();
            do {
                walk.add(0, at);
                at = from[at];
            } while (at != begin);
            for (int i : walk) {
                if (i < steps.size()) {
                    text.append("\n  ").append(steps.get(i));
                }
            }
            return text.toString();
        }
    }
}
