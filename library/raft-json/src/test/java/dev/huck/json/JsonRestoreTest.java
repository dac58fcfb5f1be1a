package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a restore keeps everything that a command could observe, or that the state is refused. */
class JsonRestoreTest {
    private static Machine machine(Object state) {
        return Machines.json(state, commands -> {});
    }

    private static String saved(Machine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return new String(bytes.toByteArray(), 4, bytes.size() - 4, StandardCharsets.UTF_8);
    }

    private static Machine restore(Machine machine, String json) throws IOException {
        byte[] text = json.getBytes(StandardCharsets.UTF_8);
        byte[] snapshot = ByteBuffer.allocate(4 + text.length)
                .putInt(text.length)
                .put(text)
                .array();
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return machine;
    }

    /** Changes a state, and returns another node's restored state. Both nodes must write the same snapshot. */
    private static <S> S restored(Supplier<S> states, Consumer<S> change) throws IOException {
        S state = states.get();
        Machine machine = machine(state);
        change.accept(state);
        String json = saved(machine);
        S other = states.get();
        assertEquals(json, saved(restore(machine(other), json)));
        assertEquals(json, saved(restore(machine, json)));
        return other;
    }

    private static <S> void assertSnapshotRefused(S state, Consumer<S> change, String field, String why) {
        Machine machine = machine(state);
        change.accept(state);
        assertExplains(assertThrows(IOException.class, () -> saved(machine)), field, why);
    }

    private static void assertExplains(Exception refusal, String field, String why) {
        String message = String.valueOf(refusal.getMessage());
        assertTrue(message.contains("the field " + field) && message.contains(why), message);
    }

    static class Account {
        long balance;
        final List<Account> partners = new ArrayList<>();
    }

    static final class SavingsAccount extends Account {
        int interest;
    }

    static final class FrozenAccount extends Account {}

    record Card(Account account, AtomicLong uses, long[] limits, List<String> notes) {}

    static final class Bank {
        final List<Account> all = new ArrayList<>();
        final Map<String, Account> byName = new TreeMap<>();
        final List<Card> cards = new ArrayList<>();
        final List<String> notes = new ArrayList<>();
        List<Account> open = all;
    }

    @Test
    void objectInTwoPlacesStaysOneObject() throws IOException {
        Bank bank = restored(Bank::new, state -> {
            state.all.addAll(List.of(new Account(), new Account()));
            state.byName.put("a/~b", state.all.get(1));
            Card card = new Card(state.all.get(1), new AtomicLong(), new long[1], state.notes);
            state.cards.addAll(List.of(card, card));
        });
        assertNotSame(bank.all.get(0), bank.all.get(1));
        assertSame(bank.all.get(1), bank.byName.get("a/~b"));
        assertSame(bank.all.get(1), bank.cards.get(1).account());
        assertSame(bank.cards.get(0).uses(), bank.cards.get(1).uses());
        assertSame(bank.cards.get(0).limits(), bank.cards.get(1).limits());
        assertSame(bank.notes, bank.cards.get(1).notes());
        assertSame(bank.all, bank.open);
    }

    @Test
    void fieldsThatNoLongerShareACollectionStayApart() throws IOException {
        Bank bank = restored(Bank::new, state -> state.open = new ArrayList<>(List.of(new Account())));
        assertEquals(List.of(0, 1), List.of(bank.all.size(), bank.open.size()));
    }

    static final class Waiting {
        static final Account NOBODY = new Account();

        final List<Account> seats = new ArrayList<>();
        Queue<String> queue = new PriorityQueue<>();
    }

    /** A restored node holds copies of the constant, so sharing it must not show in the snapshot. */
    @Test
    void sharedConstantLeavesNoTraceInTheSnapshot() throws IOException {
        Waiting state = new Waiting();
        Machine machine = machine(state);
        state.seats.addAll(List.of(Waiting.NOBODY, Waiting.NOBODY));
        assertEquals(1, saved(machine).lines().count());
    }

    @Test
    void fieldKeepsTheKindThatACommandGaveIt() throws IOException {
        Waiting waiting = restored(Waiting::new, state -> state.queue = new ArrayDeque<>(List.of("b", "a")));
        assertEquals("b", waiting.queue.remove());
    }

    @Test
    void subclassKeepsItsClassAndFields() throws IOException {
        Bank bank = restored(Bank::new, state -> {
            SavingsAccount savings = new SavingsAccount();
            savings.interest = 3;
            state.all.addAll(List.of(savings, new FrozenAccount()));
        });
        assertEquals(3, assertInstanceOf(SavingsAccount.class, bank.all.get(0)).interest);
        assertInstanceOf(FrozenAccount.class, bank.all.get(1));
    }

    @Test
    void snapshotCannotNameAnUnrelatedClass() {
        IOException refused = assertThrows(
                IOException.class,
                () -> restore(machine(new Bank()), "{\"all\":[{}]} {\"/all/0\":{\"subclass\":\"java.lang.Thread\"}}"));
        assertTrue(String.valueOf(refused.getMessage()).contains("no subclass java.lang.Thread"));
    }

    @Test
    void cycleIsRefusedWithTheNameOfItsField() {
        Account account = new Account();
        account.partners.add(account);
        assertSnapshotRefused(new Bank(), bank -> bank.all.add(account), "Bank.all", "cycle");
    }

    static final class Calendar {
        final Map<ZonedDateTime, ZonedDateTime> moved = new LinkedHashMap<>();
    }

    @Test
    void zonedDateTimeKeepsItsZone() throws IOException {
        ZonedDateTime repeatedHour = ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]");
        Map<ZonedDateTime, ZonedDateTime> times = Map.of(repeatedHour, repeatedHour.withEarlierOffsetAtOverlap());
        assertEquals(times, restored(Calendar::new, state -> state.moved.putAll(times)).moved);
    }

    record Job(String name, int priority) {}

    static final class Team {
        final TreeSet<Job> jobs = new TreeSet<>(Comparator.comparing(Job::name));
    }

    static final class Office {
        final List<Map<String, Integer>> maps = new ArrayList<>();
        final List<TreeMap<String, Integer>> trees = new ArrayList<>();
        final List<Collection<TimeUnit>> units = new ArrayList<>();
        final List<Team> teams = new ArrayList<>();
        Map<String, Integer> replaced = new TreeMap<>();
    }

    @Test
    void nestedCollectionsKeepTheirKindAndComparator() throws IOException {
        Office office = restored(Office::new, state -> {
            state.maps.addAll(List.of(new TreeMap<>(), new LinkedHashMap<>(4, 1, true)));
            state.trees.addAll(
                    List.of(new TreeMap<>(Comparator.reverseOrder()), new TreeMap<>(String.CASE_INSENSITIVE_ORDER)));
            state.units.addAll(List.of(new HashSet<>(), EnumSet.noneOf(TimeUnit.class), new PriorityQueue<>()));
            state.teams.add(new Team());
            state.teams.get(0).jobs.addAll(List.of(new Job("b", 1), new Job("c", 1)));
            state.replaced = new TreeMap<>(Comparator.reverseOrder());
        });
        Stream.of(office.maps, office.trees, List.of(office.replaced))
                .forEach(maps -> maps.forEach(map -> List.of("a", "B", "c", "a").forEach(key -> map.put(key, 0))));
        assertEquals("[{B=0, a=0, c=0}, {B=0, c=0, a=0}]", office.maps.toString());
        assertEquals("[{c=0, a=0, B=0}, {a=0, B=0, c=0}]", office.trees.toString());
        assertEquals("{c=0, a=0, B=0}", office.replaced.toString());
        office.units.forEach(units -> units.addAll(List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.DAYS)));
        assertEquals("[[DAYS, HOURS], [HOURS, DAYS], [HOURS, DAYS, DAYS]]", office.units.toString());
        office.teams.get(0).jobs.add(new Job("a", 1));
        assertEquals("a", office.teams.get(0).jobs.first().name());
    }

    @Test
    void comparatorThatNoConstructorCreatesIsRefused() {
        Consumer<Office> change = office -> office.trees.add(new TreeMap<>(Comparator.comparing(String::length)));
        assertSnapshotRefused(new Office(), change, "Office.trees", "a comparator can't be saved");
        Office initial = new Office();
        change.accept(initial);
        assertExplains(
                assertThrows(HuckException.StartFailed.class, () -> machine(initial)), "Office.trees", "comparator");
    }

    @SuppressWarnings("CompareToZero")
    static final class ByPriority implements Comparator<Job> {
        private final boolean descending;

        ByPriority(boolean descending) {
            this.descending = descending;
        }

        @Override
        public int compare(Job a, Job b) {
            return Integer.compare(a.priority(), b.priority()) * (descending ? -1 : 1);
        }
    }

    static final class Side {
        final Map<String, Integer> ranks = new TreeMap<>();
        final Queue<Job> ranked = new PriorityQueue<>(Comparator.comparing(job -> rank(job)));
        final Queue<Job> chained = new PriorityQueue<>(
                Comparator.nullsLast(Comparator.comparing(Job::name).reversed().thenComparingInt(Job::priority)));
        final Queue<Job> byClass;
        final Queue<Job> byKey;

        Side() {
            this(false, byName());
        }

        Side(boolean descending, Comparator<? super Job> order) {
            byClass = new PriorityQueue<>(new ByPriority(descending));
            byKey = new PriorityQueue<>(order);
        }

        private int rank(Job job) {
            return ranks.getOrDefault(job.name(), 0);
        }
    }

    static final class Book {
        final List<Side> sides = new ArrayList<>();
        Queue<Job> jobs = new PriorityQueue<>(new ByPriority(false));
    }

    @Test
    void comparatorThatTheConstructorCreatesAgainIsKept() throws IOException {
        Book book = restored(Book::new, state -> {
            state.sides.add(new Side());
            state.sides.get(0).ranks.put("a", 1);
            state.jobs = new PriorityQueue<>(new ByPriority(false));
        });
        Side side = book.sides.get(0);
        for (Queue<Job> queue : List.of(side.ranked, side.chained, side.byClass, book.jobs)) {
            queue.addAll(List.of(new Job("a", 2), new Job("b", 1)));
            assertEquals("b", queue.remove().name());
        }
    }

    @Test
    void differentComparatorOfTheSameClassIsRefused() {
        for (Side side : List.of(new Side(true, byName()), new Side(false, Comparator.comparing(Job::priority)))) {
            assertSnapshotRefused(new Book(), book -> book.sides.add(side), "Book.sides", "a different one");
        }
        assertSnapshotRefused(
                new Book(), book -> book.jobs = new PriorityQueue<>(new ByPriority(true)), "Book.jobs", "comparator");
    }

    private static Comparator<Job> byName() {
        return Comparator.comparing(Job::name);
    }

    static final class Shelf {
        final List<AtomicReference<Account>> references = new ArrayList<>();
        final List<StringBuffer> texts = new ArrayList<>();
        final List<Number> numbers = new ArrayList<>();
        final Map<String, Integer> counts = new TreeMap<>();
        final List<Map<String, Integer>> maps = new ArrayList<>();
        Collection<String> names = new ArrayList<>();
        Number total = 0;
    }

    @Test
    @SuppressWarnings("JdkObsolete") // StringBuffer is what is tested
    void sharedStringBufferAndSharedContentOfReferencesStayOneObject() throws IOException {
        Shelf shelf = restored(Shelf::new, state -> {
            state.texts.addAll(Collections.nCopies(2, new StringBuffer("a")));
            Account account = new SavingsAccount();
            state.references.addAll(List.of(new AtomicReference<>(account), new AtomicReference<>(account)));
        });
        assertSame(shelf.texts.get(0), shelf.texts.get(1));
        assertSame(shelf.references.get(0).get(), shelf.references.get(1).get());
    }

    @Test
    void sharedAtomicReferenceIsRefused() {
        for (AtomicReference<Account> shared :
                List.of(new AtomicReference<Account>(), new AtomicReference<>(new Account()))) {
            assertSnapshotRefused(
                    new Shelf(),
                    shelf -> shelf.references.addAll(List.of(shared, shared)),
                    "Shelf.references",
                    "two places");
        }
    }

    @Test
    void numberKeepsItsClass() throws IOException {
        List<Number> numbers = List.of(1, 1L, 1L, (short) 1, 0.1f, 0.1, new BigDecimal("1.10"));
        Shelf shelf = restored(Shelf::new, state -> {
            state.numbers.addAll(numbers);
            state.total = 5L;
        });
        assertEquals(numbers, shelf.numbers);
        assertEquals(5L, shelf.total);
    }

    @Test
    void viewIsRefusedOnlyIfTheStateHoldsItsCollection() throws IOException {
        assertSnapshotRefused(new Shelf(), shelf -> shelf.names = shelf.counts.keySet(), "Shelf.names", "a view");
        assertSnapshotRefused(
                new Shelf(),
                shelf -> shelf.names = Collections.unmodifiableSet(shelf.counts.keySet()),
                "Shelf.names",
                "a view");
        assertSnapshotRefused(
                new Shelf(),
                shelf -> shelf.maps.add(Collections.unmodifiableMap(shelf.counts)),
                "Shelf.maps",
                "a view");
        Map<String, Integer> outside = Collections.unmodifiableMap(new TreeMap<>(Map.of("a", 1)));
        assertEquals(List.of(outside), restored(Shelf::new, state -> state.maps.add(outside)).maps);
    }

    @Test
    void snapshotLeavesAnAccessOrderedMapInItsOrder() throws IOException {
        Map<String, Integer> recent = new LinkedHashMap<>(4, 1, true);
        List.of("c", "a", "b").forEach(key -> recent.put(key, 0));
        Map<String, Integer> copy =
                restored(Shelf::new, state -> state.maps.add(recent)).maps.get(0);
        copy.put("c", 0);
        assertEquals("{c=0, a=0, b=0} {a=0, b=0, c=0}", recent + " " + copy);
    }

    static final class Scheduler {
        final PriorityQueue<Job> jobs = new PriorityQueue<>(Comparator.comparingInt(Job::priority));
        final Map<String, Integer> scores = new HashMap<>();
        final Queue<String> best = new PriorityQueue<>(Comparator.comparing(name -> score(name)));

        private int score(String name) {
            return scores.getOrDefault(name, 0);
        }

        void fill() {
            for (int i = 0; i < 50; i++) {
                jobs.add(new Job("job " + i, i * 7 % 3));
                scores.put("name " + i, -i);
                best.add("name " + i);
            }
            jobs.remove();
        }

        List<String> drain() {
            return Stream.generate(() -> jobs.remove() + best.remove())
                    .limit(jobs.size())
                    .toList();
        }
    }

    @Test
    void priorityQueueKeepsTheOrderOfEqualElements() throws IOException {
        Scheduler expected = new Scheduler();
        expected.fill();
        assertEquals(expected.drain(), restored(Scheduler::new, Scheduler::fill).drain());
    }

    sealed interface Shape {}

    sealed interface Round extends Shape {}

    record Circle(int radius) implements Round {}

    record Dot() implements Round {}

    record Blank() implements Shape {}

    record Group(List<Shape> parts, Optional<Shape> frame) implements Shape {}

    enum Arrow implements Shape {
        UP
    }

    record Id(String value) {}

    record Label(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    static final class Drawing {
        Shape main = new Dot();
        final Map<Shape, Shape> shadows = new LinkedHashMap<>();
        final Map<Job, Integer> byJob = new HashMap<>();
        final Map<Id, Integer> byId = new HashMap<>();
        Set<Shape> unordered = Set.of(new Dot(), new Blank());
    }

    @Test
    void sealedTypesAndRecordKeysSurviveASnapshot() throws IOException {
        Shape group = new Group(List.of(new Circle(2), new Blank(), Arrow.UP), Optional.of(new Dot()));
        Map<Shape, Shape> shadows = Map.of(group, new Dot(), new Dot(), group, Arrow.UP, Arrow.UP);
        Map<Id, Integer> ids = Map.of(new Id("a"), 1, new Id("{\"value\":\"a\"}"), 2);
        Drawing drawing = restored(Drawing::new, state -> {
            state.main = group;
            state.shadows.putAll(shadows);
            state.byJob.put(new Job("a", 1), 1);
            state.byId.putAll(ids);
        });
        assertEquals(group, drawing.main);
        assertEquals(shadows, drawing.shadows);
        assertEquals(Map.of(new Job("a", 1), 1), drawing.byJob);
        assertEquals(ids, drawing.byId);
        assertEquals(List.of(new Blank(), new Dot()), List.copyOf(drawing.unordered));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Cat.class, name = "cat"))
    sealed interface Pet {}

    record Cat(int lives) implements Pet {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Person {
        final List<Person> friends = new ArrayList<>();
    }

    static final class Household {
        final List<Circle> circles = new ArrayList<>();
        final Map<Label, Integer> labels = new LinkedHashMap<>();
        final List<Person> people = new ArrayList<>();
        final Pet pet = new Cat(9);
        final List<List<String>> shared = new ArrayList<>();

        @JsonUnwrapped
        Account account = new Account();
    }

    /** The text is what the released version writes and reads, so both versions can share a cluster. */
    @Test
    void stateThatTheReleasedVersionKeptHasTheSameSnapshot() throws IOException {
        String released = "{\"balance\":0,\"partners\":[],\"circles\":[{\"radius\":1},{\"radius\":1}],"
                + "\"labels\":{\"a\":1},\"people\":[{\"@id\":1,\"friends\":[1]}],"
                + "\"pet\":{\"kind\":\"cat\",\"lives\":9},\"shared\":[[\"a\"],[\"a\"]]}";
        Household state = new Household();
        Machine machine = machine(state);
        Circle circle = new Circle(1);
        state.circles.addAll(List.of(circle, circle));
        state.labels.put(new Label("a"), 1);
        state.people.add(new Person());
        state.people.get(0).friends.addAll(state.people);
        List<String> constant = List.of("a");
        state.shared.addAll(List.of(constant, constant));
        assertEquals(released, saved(machine));
        assertEquals(released, saved(restore(machine(new Household()), released)));
    }
}
