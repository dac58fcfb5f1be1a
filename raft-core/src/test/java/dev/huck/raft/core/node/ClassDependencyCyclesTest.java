package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.testing.EngineSources;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Limits the size of the dependency cycles among the top-level classes of raft-runtime and raft-core. A cycle is a
 * strongly connected component of the dependency graph; a nested class counts as part of its top-level class.
 */
@Tag("ci")
class ClassDependencyCyclesTest {
    private static final int MAX_CYCLE_SIZE = 8;

    /** The consensus package is exempt, because its classes are the parts of a single state machine. */
    @Test
    void noCycleOutsideConsensusHasMoreThanEightClasses() {
        Map<String, Set<String>> dependencies = dependencies();
        assertTrue(dependencies.size() > 200, "only " + dependencies.size() + " classes were found");

        Set<Set<String>> tooLarge = components(dependencies);
        tooLarge.removeIf(cycle ->
                cycle.size() <= MAX_CYCLE_SIZE || cycle.stream().allMatch(ClassDependencyCyclesTest::isInConsensus));
        assertEquals(Set.of(), tooLarge, "break these cycles, for example with a small interface");
    }

    @Test
    void cycleContainsOnlyClassesThatReachEachOther() {
        Map<String, Set<String>> dependencies = Map.of(
                "caller", Set.of("a"), "a", Set.of("b"), "b", Set.of("c"), "c", Set.of("a", "leaf"), "leaf", Set.of());
        assertEquals(Set.of(Set.of("caller"), Set.of("a", "b", "c"), Set.of("leaf")), components(dependencies));
    }

    private static boolean isInConsensus(String className) {
        return className.substring(0, className.lastIndexOf('.')).equals(Raft.class.getPackageName());
    }

    /** Maps each top-level class of the main sources to the top-level classes that it uses. */
    private static Map<String, Set<String>> dependencies() {
        Map<String, Set<String>> dependencies = new HashMap<>();
        for (JavaClass each : EngineSources.classes()) {
            String name = topLevelName(each);
            if (EngineSources.find(name.replace('.', '/') + ".java").isPresent()) {
                Set<String> targets = dependencies.computeIfAbsent(name, absent -> new HashSet<>());
                for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                    targets.add(topLevelName(dependency.getTargetClass()));
                }
            }
        }
        dependencies.values().forEach(targets -> targets.retainAll(dependencies.keySet()));
        return dependencies;
    }

    private static String topLevelName(JavaClass type) {
        return type.getBaseComponentType().getName().replaceAll("\\$.*", "");
    }

    /** Returns the strongly connected components of a graph. */
    private static Set<Set<String>> components(Map<String, Set<String>> edges) {
        Map<String, Set<String>> reachable = new HashMap<>();
        edges.keySet().forEach(start -> reachable.put(start, reachableFrom(start, edges)));
        Set<Set<String>> components = new HashSet<>();
        reachable.forEach((start, reached) -> {
            Set<String> component = new TreeSet<>(reached);
            component.removeIf(other -> !reachable.get(other).contains(start));
            components.add(component);
        });
        return components;
    }

    private static Set<String> reachableFrom(String start, Map<String, Set<String>> edges) {
        Set<String> reached = new HashSet<>();
        Deque<String> next = new ArrayDeque<>(Set.of(start));
        while (!next.isEmpty()) {
            String name = next.remove();
            if (reached.add(name)) {
                next.addAll(edges.get(name));
            }
        }
        return reached;
    }
}
