package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that the types of the JDK and of libraries are saved exactly, or refused by their field's name. */
@SuppressWarnings("JavaUtilDate") // Users choose these classes.
class ExactStateTest {
    private static final Instant TIME = Instant.ofEpochSecond(5, 123_456_789);

    /** Also checks that the restored state has the same snapshot. */
    static <S> S restored(Supplier<S> initial, Consumer<S> change) throws IOException {
        S state = initial.get();
        JsonStateCodec codec = new JsonStateCodec(state, 1);
        codec.setPeerProtocol(JsonStateCodec.WHOLE_PROTOCOL);
        change.accept(state);
        byte[] snapshot = codec.capture().toByteArray();
        S copy = initial.get();
        JsonStateCodec other = new JsonStateCodec(copy, 1);
        other.restore(snapshot);
        assertArrayEquals(snapshot, other.capture().toByteArray());
        return copy;
    }

    record Values(
            Timestamp stamp,
            java.sql.Date day,
            Time time,
            File file,
            GregorianCalendar calendar,
            InetAddress host,
            InetSocketAddress address,
            Map<Timestamp, String> byTime) {}

    static final class WithValues {
        final List<Values> values = new ArrayList<>();
        final Map<Date, String> byDate = new TreeMap<>();
        TimeZone zone = TimeZone.getTimeZone("UTC");
        ByteBuffer buffer = ByteBuffer.allocate(0);
    }

    @Test
    void valuesComeBackEqual() throws IOException {
        InetAddress host = InetAddress.getByAddress("localhost", new byte[] {127, 0, 0, 2});
        Values values = new Values(
                Timestamp.from(TIME),
                new java.sql.Date(123_456_789),
                new Time(123_456_789),
                new File("relative"),
                GregorianCalendar.from(TIME.atZone(ZoneId.of("Asia/Tokyo"))),
                host,
                new InetSocketAddress(host, 5),
                Map.of(Timestamp.from(TIME), "first"));
        WithValues copy = restored(WithValues::new, state -> {
            state.values.add(values);
            state.buffer = ByteBuffer.allocate(4).position(1).mark().position(3).asReadOnlyBuffer();
        });
        assertEquals(List.of(values), copy.values);
        assertTrue(copy.buffer.isReadOnly());
        assertEquals(1, copy.buffer.reset().position());
    }

    @Test
    void valuesThatWouldChangeFailTheSnapshot() {
        assertFails(
                IOException.class,
                "WithValues.byDate",
                () -> restored(WithValues::new, state -> state.byDate.put(Timestamp.from(TIME), "")));
        assertFails(
                IOException.class,
                "WithValues.zone",
                () -> restored(WithValues::new, state -> state.zone = new SimpleTimeZone(1, "UTC")));
    }

    static class Event {
        long id;
    }

    static final class Stamped extends Event {
        Timestamp stamp = new Timestamp(0);
    }

    static final class Events {
        final List<Event> events = new ArrayList<>();
    }

    @Test
    void subclassThatNoFieldDeclaresIsSavedExactlyToo() throws IOException {
        Stamped event = new Stamped();
        event.stamp = Timestamp.from(TIME);
        Events copy = restored(Events::new, state -> state.events.add(event));
        assertEquals(TIME, ((Stamped) copy.events.get(0)).stamp.toInstant());
    }

    static final class Limited {
        final List<Queue<String>> queues = new ArrayList<>();
        ArrayBlockingQueue<String> replaced = new ArrayBlockingQueue<>(1);
        List<String> list = new ArrayList<>();
        Set<String> set = Set.of();
        Map<String, String> map = Map.of();
        Timestamp stamp = Timestamp.from(TIME);

        void fill() {
            queues.add(new LinkedBlockingQueue<>(2));
            queues.get(0).add("a");
            replaced = new ArrayBlockingQueue<>(3);
            list = List.of("a");
            set = Set.of("a", "b");
            map = Map.of("a", "b");
        }
    }

    @Test
    void collectionsKeepTheirBoundsAndStayReadOnly() throws IOException {
        Limited copy = restored(Limited::new, Limited::fill);
        assertEquals(
                List.of(true, false),
                List.of(copy.queues.get(0).offer("b"), copy.queues.get(0).offer("c")));
        assertEquals(3, copy.replaced.remainingCapacity());
        assertEquals("[a] [a, b] {a=b}", copy.list + " " + copy.set + " " + copy.map);
        assertThrows(UnsupportedOperationException.class, copy.list::clear);
        assertThrows(UnsupportedOperationException.class, copy.set::clear);
        assertThrows(UnsupportedOperationException.class, copy.map::clear);
    }

    @Test
    void untilTheProtocolRisesASnapshotHasTheFormOfTheFirstRelease() throws IOException {
        Limited state = new Limited();
        JsonStateCodec codec = new JsonStateCodec(state, 1);
        state.fill();
        state.queues.clear();
        byte[] snapshot = codec.capture().toByteArray();
        assertEquals(
                "{'list':['a'],'map':{'a':'b'},'queues':[],'replaced':[],'set':['a','b'],'stamp':'1970-01-01T00:00:05.123+00:00'}",
                new String(snapshot, StandardCharsets.UTF_8).replace('"', '\''));
        codec.restore(snapshot);
        assertEquals(123_000_000, state.stamp.getNanos());
    }

    static final class Views {
        final String[] array = {"a"};
        final List<String> list = new ArrayList<>(List.of("a", "b"));
        List<String> view = new ArrayList<>();
    }

    @Test
    void viewOfAnArrayOfTheStateFailsTheSnapshot() throws IOException {
        assertFails(
                IOException.class,
                "Views.view",
                () -> restored(Views::new, state -> state.view = Arrays.asList(state.array)));
        assertEquals(List.of("a"), restored(Views::new, state -> state.view = Arrays.asList("a")).view);
    }

    @Test
    @SuppressWarnings("unchecked") // The reversed view has the same elements.
    void reversedViewOfTheStateFailsTheSnapshot() throws IOException, ReflectiveOperationException {
        Views state = new Views();
        JsonStateCodec codec = new JsonStateCodec(state, 1);
        codec.setPeerProtocol(JsonStateCodec.WHOLE_PROTOCOL);
        // Java 17 has no reversed views, so it gets another view.
        state.view = Runtime.version().feature() < 21
                ? Collections.unmodifiableList(state.list)
                : (List<String>) List.class.getMethod("reversed").invoke(state.list);
        assertFails(IOException.class, "Views.view", codec::capture);
    }

    record Order(ImmutableList<String> items) {}

    static final class Orders {
        final Map<String, Order> orders = new TreeMap<>();
    }

    static final class Prices {
        final List<ImmutableMap<String, Long>> prices = new ArrayList<>();
    }

    static final class Tags {
        final ArrayListMultimap<String, String> tags = ArrayListMultimap.create();
    }

    static final class Dice {
        @Nullable
        Random random;
    }

    static final class Seats {
        final Map<String, BitSet> taken = new TreeMap<>();
    }

    static final class AnyKeys {
        final Map<Object, String> names = new TreeMap<>();
    }

    static final class Stack {
        final Queue<String> jobs = Collections.asLifoQueue(new ArrayDeque<>());
    }

    @Test
    void typesThatCannotBeSavedAreRefusedAtTheStart() {
        Map.of(
                        "Order.items", new Orders(),
                        "Prices.prices", new Prices(),
                        "Tags.tags", new Tags(),
                        "Dice.random", new Dice(),
                        "Seats.taken", new Seats(),
                        "AnyKeys.names", new AnyKeys(),
                        "Stack.jobs", new Stack())
                .forEach((field, state) -> JsonStates.assertSays(
                        assertThrows(IOException.class, () -> new JsonStateCodec(state, 1), field), field));
    }
}
