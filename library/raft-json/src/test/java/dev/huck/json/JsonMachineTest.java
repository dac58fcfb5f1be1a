package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.solo.SoloNode;
import dev.huck.raft.testkit.storm.Storm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonMachineTest {
    /** A state that counts how often each word was sent, in alphabetical order. */
    private static final class WordCountState {
        private final Map<String, Integer> counts = new TreeMap<>(Map.of("there from the start", 1));
        private List<String> last = List.of();
        private transient int calls;
    }

    private static Machine words() {
        return Machines.json(
                new WordCountState(),
                commands -> commands.write("say word ...", (words, context, command) -> {
                            words.calls++;
                            List<String> said = new ArrayList<>();
                            for (int i = 0; i < command.count(); i++) {
                                said.add(command.string(i));
                                words.counts.merge(command.string(i), 1, Integer::sum);
                            }
                            words.last = List.copyOf(said);
                            return said.size();
                        })
                        .write("forget word", (words, context, command) -> words.counts.remove(command.string(0)))
                        .read("all", (words, context, command) -> List.copyOf(words.counts.keySet()))
                        .read("last", (words, context, command) -> words.last)
                        .read("count word", (words, context, command, reply) -> {
                            Integer count = words.counts.get(command.string(0));
                            reply.integer(count == null ? 0 : count);
                        }));
    }

    @TempDir
    Path folder;

    private static String ask(Client client, String line) {
        String[] words = line.split(" ");
        Command command = Command.of(words[0], (Object[]) java.util.Arrays.copyOfRange(words, 1, words.length));
        return client.send(command).toCompletableFuture().join().toString();
    }

    @Test
    void declaredCommandsReadAndChangeTheState() throws IOException {
        try (SoloNode node = new SoloNode(folder, JsonMachineTest::words);
                Client client = node.client()) {
            assertEquals("Int[value=3]", ask(client, "say b a b"));
            assertEquals("Int[value=2]", ask(client, "count b"));
            assertEquals("Int[value=1]", ask(client, "forget a"));
            assertEquals("Nil[]", ask(client, "forget a"));
            assertTrue(ask(client, "say").contains("wrong number of arguments for 'say'"));
            assertTrue(ask(client, "count a b").contains("wrong number of arguments for 'count'"));
        }
    }

    private static final class EggTimerState {
        private long readyAt = Long.MAX_VALUE;
        private int ready;
    }

    private static Machine eggs() {
        byte[] topic = {1};
        return Machines.json(
                new EggTimerState(),
                commands -> commands.prepared("soft", (caller, command) -> Command.of("boil", 50))
                        .write("boil millis", (egg, context, command) -> {
                            egg.readyAt = context.nanos()
                                    + Duration.ofMillis(command.integer(0)).toNanos();
                            return "boiling";
                        })
                        .blocking("eat", (egg, context, command, reply) -> {
                            if (egg.ready > 0) {
                                reply.integer(egg.ready--);
                            } else if (!context.await(Duration.ofMinutes(1), topic)) {
                                reply.nil();
                            }
                        })
                        .takeover("talk", (caller, command, connection) -> connection::write)
                        .tick(egg -> egg.readyAt, (egg, context) -> {
                            egg.readyAt = Long.MAX_VALUE;
                            egg.ready++;
                            context.signal(topic);
                        }));
    }

    @Test
    void preparedBlockingAndTickHandlersWorkTogether() throws Exception {
        try (SoloNode node = new SoloNode(folder, JsonMachineTest::eggs);
                Client guest = node.client();
                Client cook = node.client()) {
            CompletableFuture<Result> eaten = guest.send("eat").toCompletableFuture();
            assertEquals(
                    "boiling", cook.send("soft").toCompletableFuture().join().asString());
            assertEquals(1, eaten.get(30, TimeUnit.SECONDS).asLong());
            assertTrue(ask(guest, "talk").contains("needs a connection to the node's port"));
        }
    }

    private static byte[] saved(Machine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static Machine restored(byte[] snapshot) throws IOException {
        Machine machine = words();
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return machine;
    }

    @Test
    void restoredStateSerializesToTheSameBytes() throws IOException {
        byte[] snapshot = saved(words());
        assertEquals(
                "{\"counts\":{\"there from the start\":1},\"last\":[]}",
                new String(snapshot, 4, snapshot.length - 4, java.nio.charset.StandardCharsets.UTF_8));
        assertEquals(
                new String(snapshot, java.nio.charset.StandardCharsets.UTF_8),
                new String(saved(restored(snapshot)), java.nio.charset.StandardCharsets.UTF_8));
    }

    /**
     * Nodes restored from snapshots must keep the iteration order of the other nodes, and drop the initial state's
     * entries.
     */
    @Test
    @Tag("ci")
    void jsonMachinePassesTheStormSimulation() {
        Storm.of(JsonMachineTest::words)
                .commands(JsonMachineTest::randomCommand)
                .seeds(Integer.getInteger("huck.storm.seeds", 5))
                .run();
    }

    private static Command randomCommand(RandomGenerator random) {
        return switch (random.nextInt(6)) {
            case 0 -> Command.of("all");
            case 1 -> Command.of("last");
            case 2 -> Command.of("forget", "there from the start");
            case 3 -> Command.of("forget", "w" + random.nextInt(30));
            default -> Command.of("say", "w" + random.nextInt(30), "w" + random.nextInt(30));
        };
    }

    private static final class UnserializableState {
        private final Object anything = new Object();
        private final Thread thread = Thread.currentThread();
    }

    @Test
    void unserializableStateIsRejectedAtStartup() {
        assertRefused(new HashMap<String, Long>(), "put it into a field");
        assertRefused(new UnserializableState(), "can't be written as JSON");
    }

    private static final class NoDefaultConstructor {
        private final String guest;

        NoDefaultConstructor(String guest) {
            this.guest = guest;
        }
    }

    private static final class SeatMapState {
        private final Map<String, NoDefaultConstructor> seats = new TreeMap<>();
    }

    private static final class ObjectTypedState {
        private final Map<String, List<Object>> things = new TreeMap<>();
    }

    private interface AbstractShape {}

    private static final class AbstractTypedState {
        private final Map<String, AbstractShape> shapes = new TreeMap<>();
    }

    private static void assertRefused(Object state, String why) {
        String message =
                String.valueOf(assertThrows(HuckException.StartFailed.class, () -> Machines.json(state, commands -> {}))
                        .getMessage());
        assertTrue(message.contains(why), message);
    }

    /** The initial state is empty, so only the declared types reveal the problem. */
    @Test
    void stateThatCannotBeDeserializedIsRejectedAtStartup() {
        assertRefused(
                new SeatMapState(),
                "the field " + SeatMapState.class.getSimpleName() + ".seats could be saved, but not read again: "
                        + NoDefaultConstructor.class.getSimpleName() + " needs a constructor");
        assertRefused(
                new ObjectTypedState(),
                "the field " + ObjectTypedState.class.getSimpleName()
                        + ".things could be saved, but not read again: declare the class");
        assertRefused(new AbstractTypedState(), "Shape is abstract");
        assertRefused("text", "must be a class of your own");
    }

    private record Booking(Instant from, Duration length, Optional<String> guest) {}

    private static class BaseNote {
        private String text = "";
    }

    private static final class SignedNote extends BaseNote {
        private final String by;

        SignedNote(String by) {
            this.by = by;
        }
    }

    private static final class BookingState {
        private final Map<String, Booking> bookings = new TreeMap<>();
        private final List<BaseNote> notes = new ArrayList<>();
    }

    @Test
    void timesAndOptionalsSurviveASnapshot() throws IOException {
        BookingState state = new BookingState();
        Machine machine = Machines.json(state, commands -> {});
        Instant now = Instant.ofEpochSecond(1_790_000_000, 123_456_789);
        state.bookings.put("a", new Booking(now, Duration.ofNanos(7), Optional.of("Ann")));
        state.bookings.put("b", new Booking(now, Duration.ofDays(3), Optional.empty()));
        BookingState other = new BookingState();
        Machines.json(other, commands -> {}).restore(new DataInputStream(new ByteArrayInputStream(saved(machine))));
        assertEquals(state.bookings, other.bookings);
    }

    /** If the snapshot succeeded, the log would be deleted, and no node could start from the snapshot. */
    @Test
    void snapshotFailsIfItCouldNotBeReadBack() throws IOException {
        BookingState state = new BookingState();
        Machine machine = Machines.json(state, commands -> {});
        state.notes.add(new BaseNote());
        saved(machine);
        state.notes.add(new SignedNote("Ann"));
        assertThrows(IOException.class, () -> saved(machine));
    }

    private static Object value(String kind) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("a", 1);
        map.put("b", null);
        return switch (kind) {
            case "null" -> Optional.empty();
            case "long" -> Long.MAX_VALUE;
            case "double" -> 1.5;
            case "boolean" -> true;
            case "bytes" -> new byte[] {'x'};
            case "list" -> List.of(1, "two", List.of());
            case "array" -> new int[] {1, 2};
            case "set" -> Set.of("only");
            case "map" -> map;
            default -> Thread.State.NEW;
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "null; Nil[]",
                "long; Int[value=9223372036854775807]",
                "double; Decimal[value=1.5]",
                "boolean; Bool[value=true]",
                "bytes; Bulk[x]",
                "list; Array[elements=[Int[value=1], Bulk[two], Array[elements=[]]]]",
                "array; Array[elements=[Int[value=1], Int[value=2]]]",
                "set; Array[elements=[Bulk[only]]]",
                "map; Array[elements=[Bulk[a], Int[value=1], Bulk[b], Nil[]]]",
                "enum; Bulk[NEW]",
            })
    void returnedValuesBecomeReplies(String kind, String reply) throws IOException {
        Supplier<Machine> machines = () -> Machines.json(
                new WordCountState(),
                commands -> commands.read("value kind", (words, context, command) -> value(kind)));
        try (SoloNode node = new SoloNode(folder, machines);
                Client client = node.client()) {
            assertEquals(reply, ask(client, "value " + kind));
        }
    }
}
