package dev.huck.json;

import static dev.huck.json.JsonStates.assertSays;
import static dev.huck.json.JsonStates.restore;
import static dev.huck.json.JsonStates.save;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a restore never turns a sublist or a range into a copy that behaves differently. */
class JsonRangeViewTest {
    private static final List<String> LETTERS = List.of("a", "b", "c");
    private static final Map<String, String> ENTRIES = Map.of("a", "x", "c", "y");

    @SuppressWarnings("JdkObsolete") // LinkedList has sublists of another class
    static final class Views {
        final List<String> list = new ArrayList<>(LETTERS);
        final List<String> linked = new LinkedList<>(List.of("l", "m"));
        final NavigableSet<String> set = new TreeSet<>(LETTERS);
        final NavigableMap<String, String> map = new TreeMap<>(ENTRIES);
        final NavigableSet<String> skipSet = new ConcurrentSkipListSet<>(LETTERS);
        final NavigableMap<String, String> skipMap = new ConcurrentSkipListMap<>(ENTRIES);
        final Map<String, Collection<String>> views = new TreeMap<>();
        final Map<String, Map<String, String>> ranges = new TreeMap<>();
    }

    private static void assertRefused(Consumer<Views> change, String... parts) {
        assertSays(assertThrows(IOException.class, () -> save(new Views(), change)), parts);
    }

    @Test
    void viewOfAListOrASortedCollectionIsRefused() {
        Stream<Function<Views, Collection<String>>> views = Stream.of(
                state -> state.list.subList(1, 3),
                state -> state.list.subList(1, 1),
                state -> state.linked.subList(0, 1),
                state -> Collections.unmodifiableList(state.list.subList(0, 2)),
                state -> state.set.headSet("b"),
                state -> state.set.descendingSet(),
                state -> Collections.unmodifiableSet(state.set.tailSet("b")),
                state -> new TreeSet<>(LETTERS).subSet("a", "c"),
                state -> new TreeSet<>(LETTERS).descendingSet().headSet("b"),
                state -> state.skipSet.tailSet("b"),
                state -> state.map.descendingKeySet(),
                state -> state.map.headMap("b").keySet(),
                state -> state.map.headMap("b").values(),
                state -> state.skipMap.headMap("b").values());
        assertAll(views.map(view ->
                () -> assertRefused(state -> state.views.put("", view.apply(state)), "Views.views", "view")));
    }

    @Test
    void rangeOfAMapIsRefusedEvenWithoutItsMap() {
        Stream<Function<Views, Map<String, String>>> ranges = Stream.of(
                state -> state.map.headMap("b"),
                state -> state.map.descendingMap(),
                state -> state.skipMap.subMap("a", "b"),
                state -> new TreeMap<>(ENTRIES).tailMap("b"),
                state -> new ConcurrentSkipListMap<>(ENTRIES).tailMap("b"));
        assertAll(ranges.map(range ->
                () -> assertRefused(state -> state.ranges.put("", range.apply(state)), "Views.ranges", "view")));
    }

    @Test
    void overlappingAndOutdatedSubListsAreRefused() {
        List<String> outside = new ArrayList<>(List.of("p", "q", "r"));
        assertRefused(
                state -> state.views.putAll(Map.of("1", outside.subList(0, 2), "2", outside.subList(1, 3))), "subList");
        assertRefused(
                state -> {
                    state.views.put("", state.list.subList(0, 1));
                    state.list.add("d");
                },
                "Views.views",
                "subList");
    }

    @Test
    void viewThatBehavesLikeACopyIsKept() throws IOException {
        Views restored = restore(new Views(), save(new Views(), state -> {
            state.views.put("1", new ArrayList<>(List.of("c", "b", "a")).subList(0, 2));
            state.views.put("2", LETTERS.subList(0, 2));
            state.views.put("3", new TreeSet<>(List.of("p", "q")).descendingSet());
            state.views.put("4", Map.of("k", "v").values());
            state.ranges.put("", new TreeMap<>(ENTRIES).descendingMap());
        }));
        assertEquals("{1=[c, b], 2=[a, b], 3=[q, p], 4=[v]} {={c=y, a=x}}", restored.views + " " + restored.ranges);
    }

    static final class Initialised {
        NavigableSet<Integer> all = new TreeSet<>();
        final SortedSet<Integer> low = all.headSet(10);
    }

    @Test
    void rangeFromAFieldsInitializerStaysAViewUntilItsSetIsReplaced() throws IOException {
        Initialised restored =
                restore(new Initialised(), save(new Initialised(), state -> state.all.addAll(List.of(1, 20))));
        restored.all.add(2);
        assertEquals("[1, 2, 20] [1, 2]", restored.all + " " + restored.low);
        assertSays(
                assertThrows(IOException.class, () -> save(new Initialised(), state -> state.all = new TreeSet<>())),
                "Initialised.low");
    }
}
