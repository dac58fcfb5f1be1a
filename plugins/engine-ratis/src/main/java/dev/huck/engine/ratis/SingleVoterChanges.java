package dev.huck.engine.ratis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Splits a membership change into changes of one voter each. A new leader of Ratis 3.3.0 leaves a joint configuration without
 * committing it. That is safe only if every old majority overlaps every new one, as it does when one voter differs.
 */
final class SingleVoterChanges {
    /** The steps that strengthen the responding majority come first, so every step has one if the start and the end do. */
    private enum Order {
        REMOVE_SILENT,
        ADD_RESPONDING,
        ADD_SILENT,
        REMOVE_RESPONDING
    }

    private SingleVoterChanges() {}

    /**
     * Returns the members after each step. All maps tell whether a member is a learner.
     *
     * @param responds asked only if there are several steps
     * @param removedLast the members that carry out the change, in the order in which they may leave
     */
    static <M> List<Map<M, Boolean>> split(
            Map<M, Boolean> before, Map<M, Boolean> after, Predicate<M> responds, List<M> removedLast) {
        List<M> changed = new ArrayList<>(Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(member -> votes(member, before) != votes(member, after))
                .toList());
        if (changed.size() <= 1) {
            return List.of(after);
        }
        Map<M, Order> orders = new HashMap<>();
        changed.forEach(member ->
                orders.put(member, order(votes(member, after), removedLast.contains(member) || responds.test(member))));
        changed.sort(Comparator.<M, Order>comparing(orders::get).thenComparingInt(removedLast::lastIndexOf));

        List<Map<M, Boolean>> steps = new ArrayList<>();
        Map<M, Boolean> members = new HashMap<>(before);
        for (M member : changed.subList(0, changed.size() - 1)) {
            members.compute(member, (same, wasLearner) -> after.get(member));
            steps.add(Map.copyOf(members));
        }
        steps.add(after);
        return steps;
    }

    private static <M> boolean votes(M member, Map<M, Boolean> members) {
        return !members.getOrDefault(member, true);
    }

    private static Order order(boolean isAdded, boolean responds) {
        if (isAdded) {
            return responds ? Order.ADD_RESPONDING : Order.ADD_SILENT;
        }
        return responds ? Order.REMOVE_RESPONDING : Order.REMOVE_SILENT;
    }
}
