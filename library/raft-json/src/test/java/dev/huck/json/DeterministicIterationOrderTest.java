package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.storm.Storm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that sets and maps have the same iteration order on every node, whatever their declared type. */
class DeterministicIterationOrderTest {
    private static final class GuestListState {
        private final Set<String> names = new LinkedHashSet<>();
        private final HashSet<String> hashed = new HashSet<>();
        private final HashMap<String, Integer> counts = new HashMap<>();
        private final Map<String, Set<String>> groups = new TreeMap<>();
        private final SortedMap<String, Integer> backwards = new TreeMap<>(Comparator.reverseOrder());

        private void enter(String name) {
            names.add(name);
            hashed.add(name);
            counts.merge(name, 1, Integer::sum);
            backwards.put(name, 1);
            groups.computeIfAbsent(name.substring(0, 1), first -> new LinkedHashSet<>())
                    .add(name);
        }

        private void leave(String name) {
            names.remove(name);
            hashed.remove(name);
            counts.remove(name);
            backwards.remove(name);
            groups.values().forEach(group -> group.remove(name));
        }

        private String all() {
            return names + " " + hashed + " " + counts + " " + groups + " " + backwards;
        }
    }

    private static Machine machine(Object state) {
        return Machines.json(state, commands -> {});
    }

    private static String saved(Machine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toString(StandardCharsets.UTF_8).substring(4);
    }

    private static void restore(Machine machine, String json) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(json.getBytes(StandardCharsets.UTF_8).length);
        out.write(json.getBytes(StandardCharsets.UTF_8));
        machine.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }

    @Test
    void restoredStateKeepsTheSameOrderAfterLaterChanges() throws IOException {
        GuestListState state = new GuestListState();
        Machine machine = machine(state);
        // A hash map's table grows, and stays large when most entries are removed.
        for (int i = 0; i < 1000; i++) {
            state.enter("guest " + i * 7919 % 1000);
        }
        for (int i = 0; i < 980; i++) {
            state.leave("guest " + i);
        }
        GuestListState other = new GuestListState();
        restore(machine(other), saved(machine));
        assertEquals(state.all(), other.all());
        for (GuestListState guests : List.of(state, other)) {
            guests.enter("late");
            guests.enter("guest 3");
        }
        assertEquals(state.all(), other.all());
    }

    @Test
    @Tag("ci")
    void machineWithSetsPassesTheStormSimulation() {
        Storm.of(() -> Machines.json(
                        new GuestListState(),
                        commands -> commands.write("enter name", (guests, context, command) -> {
                                    guests.enter(command.string(0));
                                    return guests.all();
                                })
                                .write("leave name", (guests, context, command) -> {
                                    guests.leave(command.string(0));
                                    return guests.all();
                                })))
                .commands(random -> Command.of(random.nextInt(3) == 0 ? "leave" : "enter", "g" + random.nextInt(40)))
                .seeds(3)
                .run();
    }

    private static final class EnumCollectionsState {
        private final Set<TimeUnit> units = new HashSet<>(List.of(TimeUnit.values()));
        private final Collection<TimeUnit> some = new HashSet<>(List.of(TimeUnit.DAYS));
        private Set<TimeUnit> fixed = Set.of(TimeUnit.values());
        private final Map<TimeUnit, Integer> counts = new HashMap<>(Map.of(TimeUnit.DAYS, 1, TimeUnit.HOURS, 2));
        private final Map<String, Set<TimeUnit>> nested = new TreeMap<>(Map.of("a", EnumSet.allOf(TimeUnit.class)));
    }

    /** The hash code of an enum constant differs in each JVM. */
    @Test
    void initialOrderDoesNotDependOnHashCodes() throws IOException {
        EnumCollectionsState state = new EnumCollectionsState();
        Machine machine = machine(state);
        List<TimeUnit> sorted = new ArrayList<>(List.of(TimeUnit.values()));
        sorted.sort(Comparator.comparing(TimeUnit::name));
        assertEquals(sorted, List.copyOf(state.units));
        assertEquals(sorted, List.copyOf(state.fixed));
        assertEquals("{DAYS=1, HOURS=2}", state.counts.toString());
        assertEquals(List.of(TimeUnit.values()), List.copyOf(state.nested.getOrDefault("a", Set.of())));
        state.some.add(TimeUnit.DAYS);
        assertEquals(1, state.some.size());
        state.fixed = Set.of(TimeUnit.HOURS, TimeUnit.DAYS, TimeUnit.SECONDS);
        state.nested.put("b", new HashSet<>(List.of(TimeUnit.HOURS, TimeUnit.DAYS, TimeUnit.SECONDS)));
        String json = saved(machine);
        assertTrue(json.contains("\"fixed\":[\"DAYS\",\"HOURS\",\"SECONDS\"]"), json);
        assertTrue(json.contains("\"b\":[\"DAYS\",\"HOURS\",\"SECONDS\"]"), json);
    }

    private static final class ConcurrentMapState {
        private final ConcurrentHashMap<String, Integer> counts = new ConcurrentHashMap<>();
    }

    private static final class NestedHashSetState {
        private final Map<String, HashSet<String>> groups = new TreeMap<>();
        private final Collection<String> names = new TreeSet<>();
    }

    private static final class NestedHashMapState {
        private final HashMap<String, Integer> fine = new HashMap<>();
        private final List<HashMap<String, Integer>> not = new ArrayList<>();
    }

    private static void assertRefused(Object state, String why) {
        String message = String.valueOf(assertThrows(HuckException.StartFailed.class, () -> machine(state))
                .getMessage());
        assertTrue(message.contains(why), message);
    }

    @Test
    void hashOrderedCollectionsAreRejectedAtStartup() {
        assertRefused(new ConcurrentMapState(), ConcurrentMapState.class.getSimpleName() + ".counts");
        assertRefused(new ConcurrentMapState(), "declare LinkedHashMap or TreeMap instead of ConcurrentHashMap");
        assertRefused(new NestedHashSetState(), "declare LinkedHashSet or TreeSet instead of HashSet");
        assertRefused(new NestedHashMapState(), NestedHashMapState.class.getSimpleName() + ".not");
    }

    /** Restores a snapshot of an older version, which did not preserve the order of sets. */
    @Test
    void snapshotsOfOlderVersionsAreRestored() throws IOException {
        GuestListState state = new GuestListState();
        restore(
                machine(state),
                "{\"backwards\":{},\"counts\":{\"b\":2,\"a\":1},\"groups\":{\"a\":[\"ab\",\"aa\"]},\"hashed\":[\"b\",\"a\"],"
                        + "\"names\":[\"b\",\"a\"]}");
        assertEquals("[b, a] [b, a] {b=2, a=1} {a=[ab, aa]} {}", state.all());
    }

    @Test
    void stateLargerThanTheInitialBufferIsRestored() throws IOException {
        GuestListState state = new GuestListState();
        Machine machine = machine(state);
        state.enter("long".repeat(100_000));
        GuestListState other = new GuestListState();
        restore(machine(other), saved(machine));
        assertEquals(state.all(), other.all());
    }

    /** A foreign snapshot is, for example, a backup of another program. */
    @Test
    void foreignSnapshotIsRejectedWithoutAllocatingItsDeclaredLength() {
        Machine machine = machine(new GuestListState());
        for (byte[] foreign : List.of(
                new byte[] {0x7f, -1, -1, -1, '{', 1},
                new byte[] {-1, -1, -1, -1, '{'},
                new byte[] {0, 0, 0, 0},
                new byte[] {0x7f, 0, 0, 0, 1, 2, 3})) {
            IOException refused = assertThrows(
                    IOException.class, () -> machine.restore(new DataInputStream(new ByteArrayInputStream(foreign))));
            assertTrue(String.valueOf(refused.getMessage()).contains("not a state in JSON"), refused.toString());
        }
    }
}
