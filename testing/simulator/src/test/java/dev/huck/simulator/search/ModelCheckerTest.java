package dev.huck.simulator.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.ReplicatedTime;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the model checker with bounds that take seconds to search; {@code bin/huck-search} uses larger bounds. */
@Tag("ci")
class ModelCheckerTest {

    private static ModelChecker.SearchResult search(ModelCheckBounds bounds) {
        ModelChecker.SearchResult result = new ModelChecker(bounds).run((depth, states, transitions, ofNodes) -> {});
        System.out.println(bounds + "\n  " + result.line());
        return result;
    }

    private static ModelCheckBounds bounds(int terms, int crashes, int messages, boolean asynchronous, int[] features) {
        return new ModelCheckBounds(
                3,
                3,
                terms,
                1,
                crashes,
                messages,
                false,
                0,
                asynchronous,
                features[0],
                features[1],
                features[2],
                features[3] > 0,
                0,
                0);
    }

    private static void assertCompleteWithoutViolation(ModelCheckBounds bounds, int minStates) {
        ModelChecker.SearchResult result = search(bounds);
        assertNull(result.violation(), () -> String.join("\n", result.transcript()));
        assertTrue(result.complete());
        assertTrue(result.states() > minStates, result::line);
    }

    @Test
    void twoTermsAndOneCrashViolateNoInvariant() {
        assertCompleteWithoutViolation(bounds(2, 1, 2, false, new int[] {0, 0, 0, 0}), 5_000);
    }

    @Test
    void asynchronousDiskWritesViolateNoInvariant() {
        assertCompleteWithoutViolation(bounds(1, 0, 2, true, new int[] {0, 0, 0, 0}), 500);
    }

    @Test
    @Tag("long")
    void membershipChangeViolatesNoInvariant() {
        assertCompleteWithoutViolation(bounds(2, 0, 2, false, new int[] {1, 0, 0, 0}), 500);
    }

    @Test
    void leadershipTransferViolatesNoInvariant() {
        assertCompleteWithoutViolation(bounds(2, 0, 2, false, new int[] {0, 1, 0, 0}), 500);
    }

    @Test
    void linearizableReadViolatesNoInvariant() {
        assertCompleteWithoutViolation(bounds(2, 0, 2, false, new int[] {0, 0, 1, 0}), 500);
    }

    @Test
    void snapshotTransferViolatesNoInvariant() {
        assertCompleteWithoutViolation(bounds(2, 1, 2, false, new int[] {0, 0, 0, 1}), 500);
    }

    @Test
    void searchWithSameBoundsIsDeterministic() {
        ModelCheckBounds bounds = bounds(1, 1, 2, false, new int[] {0, 0, 0, 0});
        assertEquals(search(bounds), search(bounds));
    }

    /**
     * If a listed field is renamed, the model checker treats equivalent states as different, and the search silently
     * grows.
     */
    @Test
    void everyFieldListedInStateTokenizerExists() throws ClassNotFoundException {
        List<String> missing = new ArrayList<>();
        for (Set<String> names : List.of(
                ModelCheckStateTokenizer.IGNORED,
                ModelCheckStateTokenizer.LOCAL,
                ModelCheckStateTokenizer.ROUNDS,
                ModelCheckStateTokenizer.STREAMS,
                ModelCheckStateTokenizer.WRITES)) {
            for (String name : new TreeSet<>(names)) {
                if (!exists(name)) {
                    missing.add(name);
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    private static boolean exists(String name) {
        String type = name.substring(0, name.indexOf('.'));
        String field = name.substring(name.indexOf('.') + 1);
        return Stream.of(Raft.class, RaftMessage.class, Member.class, ReplicatedTime.class)
                .map(Class::getPackageName)
                .flatMap(place -> Stream.of("", "MembershipChanger$", "RaftMessage$", "RaftEffect$", "RaftLog$")
                        .map(outer -> place + "." + outer + type))
                .anyMatch(full -> hasField(full, field));
    }

    private static boolean hasField(String type, String field) {
        try {
            return Arrays.stream(Class.forName(type).getDeclaredFields())
                    .anyMatch(one -> one.getName().equals(field));
        } catch (ClassNotFoundException e) {
            return false; // The class is in another package, or does not exist.
        }
    }
}
