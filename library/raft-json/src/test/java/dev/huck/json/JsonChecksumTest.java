package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonChecksumTest {
    record Account(long balance, List<String> notes) {}

    record Seat(int row, int number) {}

    sealed interface Term {}

    record Literal(int value) implements Term {}

    record Negated(int value) implements Term {}

    record Sum(Term left, Term right) implements Term {}

    static final class Bank {
        final Map<String, Account> accounts = new HashMap<>();
        final Set<Seat> seats = new HashSet<>();
        final Map<Seat, String> owners = new HashMap<>();
        final List<Integer> queue = new ArrayList<>();

        @Nullable
        Term term;
    }

    static <S> StateChecksum checksum(S state, Consumer<S> change) {
        Machine machine = Machines.json(state, commands -> {});
        change.accept(state);
        return checksum(machine);
    }

    static StateChecksum checksum(Machine machine) {
        return StateChecksum.of(machine.comparableState().orElseThrow());
    }

    private static String difference(Consumer<Bank> one, Consumer<Bank> other) {
        Optional<String> part = checksum(new Bank(), one).firstDifference(checksum(new Bank(), other));
        return part.orElse("none").replaceFirst(" #\\p{XDigit}+$", " #");
    }

    private static Consumer<Bank> balances(long ann, long bob) {
        return bank ->
                bank.accounts.putAll(Map.of("ann", new Account(ann, List.of()), "bob", new Account(bob, List.of())));
    }

    @Test
    void theFirstFieldThatDiffersIsNamedWithoutData() {
        assertEquals("none", difference(balances(1, 2), balances(1, 2)));
        assertEquals("accounts[*].balance", difference(balances(1, 2), balances(1, 3)));
        assertEquals("accounts[*].balance", difference(balances(1, 2), balances(2, 1)));
        assertEquals("accounts", difference(balances(1, 2), bank -> {}));
        assertEquals(
                "queue[*]",
                difference(bank -> bank.queue.addAll(List.of(1, 2)), bank -> bank.queue.addAll(List.of(2, 1))));
    }

    @Test
    void valuesThatAreSwappedBetweenElementsOrRecordKeysDiffer() {
        assertEquals(
                "seats{*} #",
                difference(
                        bank -> bank.seats.addAll(Set.of(new Seat(1, 1), new Seat(2, 2))),
                        bank -> bank.seats.addAll(Set.of(new Seat(1, 2), new Seat(2, 1)))));
        assertEquals(
                "owners{*} #",
                difference(
                        bank -> bank.owners.putAll(Map.of(new Seat(1, 1), "ann", new Seat(2, 2), "bob")),
                        bank -> bank.owners.putAll(Map.of(new Seat(1, 1), "bob", new Seat(2, 2), "ann"))));
    }

    private static Consumer<Bank> nested(Term innermost) {
        Term term = innermost;
        for (int i = 0; i < 50; i++) {
            term = i % 3 == 0 ? new Sum(term, new Literal(i)) : new Sum(new Literal(i), term);
        }
        Term whole = term;
        return bank -> bank.term = whole;
    }

    @Test
    void aRecursiveTypeHasFewPartsAndDiffersAtAnyDepth() {
        assertEquals("term", difference(bank -> bank.term = new Literal(1), bank -> bank.term = new Negated(1)));
        assertEquals("term(Sum).right(Literal).value #", difference(nested(new Literal(1)), nested(new Literal(2))));
        assertEquals("term(Sum).right(Sum).left #", difference(nested(new Literal(1)), nested(new Negated(1))));
        assertEquals(12, checksum(new Bank(), nested(new Literal(1))).values().size());
    }

    record Four<T>(T aVeryLongNameOfAComponentThatMakesThePathTooLongForTheNameOfAPart, T b, T c, T d) {
        static <T> Four<T> of(T each) {
            return new Four<>(each, each, each, each);
        }
    }

    static final class Wide {
        @Nullable
        Four<Four<Four<Four<Four<AtomicLong>>>>> tree;
    }

    private static StateChecksum wide(long leaf) {
        return checksum(
                new Wide(), wide -> wide.tree = Four.of(Four.of(Four.of(Four.of(Four.of(new AtomicLong(leaf)))))));
    }

    @Test
    void pathsBeyondTheLimitAreComparedTogether() {
        Map<String, Long> parts = wide(1).values();
        assertEquals(961, parts.size());
        assertEquals(parts, wide(1).values());
        Four<AtomicLong> same = Four.of(new AtomicLong(1));
        StateChecksum lastChanged = checksum(
                new Wide(),
                wide -> wide.tree = withLast(
                        Four.of(Four.of(Four.of(same))),
                        withLast(
                                Four.of(Four.of(same)),
                                withLast(Four.of(same), withLast(same, withLast(same.b(), new AtomicLong(2)))))));
        assertTrue(wide(1).firstDifference(lastChanged).orElseThrow().startsWith("all fields #"));
    }

    private static <T> Four<T> withLast(T others, T last) {
        return new Four<>(others, others, others, last);
    }

    static class Animal {
        int legs;
    }

    static final class Bird extends Animal {}

    /** Has what a restore changes, or must take care to keep. */
    static final class Mixed {
        final PriorityQueue<Integer> heap = new PriorityQueue<>();
        final List<Animal> animals = new ArrayList<>();
        final List<Number> numbers = new ArrayList<>();
        final Map<Double, Map<DayOfWeek, String>> nested = new TreeMap<>();
        Collection<String> readOnly = List.of();
        Map.Entry<String, Integer> entry = Map.entry("a", 1);
        Optional<ZonedDateTime> time = Optional.empty();
        byte[] bytes = {};
        transient int reads;

        void fill() {
            heap.addAll(List.of(5, 3, 4, 1, 2));
            Bird shared = new Bird();
            animals.addAll(List.of(shared, new Animal(), shared));
            numbers.addAll(List.of(
                    1, 2L, 0.1f, -0.0, Double.parseDouble("2e23"), new BigDecimal("1.10"), BigInteger.TEN.pow(30)));
            nested.put(
                    Double.parseDouble("2e23"),
                    new HashMap<>(Map.of(DayOfWeek.MONDAY, "\ud83d", DayOfWeek.FRIDAY, "")));
            readOnly = Set.of("a", "b", "c");
            time = Optional.of(ZonedDateTime.parse("2020-10-25T02:30+01:00[Europe/Berlin]"));
            bytes = new byte[] {1, -1};
            reads++;
        }
    }

    @Test
    void aRestoredStateEqualsTheRunningOne() throws IOException {
        byte[] snapshot = JsonStates.save(new Mixed(), Mixed::fill);
        Machine restored = Machines.json(new Mixed(), commands -> {});
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        assertEquals(
                checksum(new Mixed(), Mixed::fill).values(), checksum(restored).values());
    }

    static final class Documents {
        final List<ObjectNode> all = new ArrayList<>();

        ObjectNode add() {
            all.add(JsonNodeFactory.instance.objectNode());
            return all.get(all.size() - 1);
        }

        void fill() {
            add().put("price", new BigDecimal("1.5")).put("weight", 0.1f).put("photo", new byte[] {1});
            add().putArray("readings").add(Double.NaN).add(new BigDecimal("100"));
        }
    }

    @Test
    void aRestoredJsonTreeEqualsTheRunningOneAlthoughItsNodesHaveOtherClasses() throws IOException {
        byte[] snapshot = JsonStates.save(new Documents(), Documents::fill);
        Machine restored = Machines.json(new Documents(), commands -> {});
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        assertEquals(
                checksum(new Documents(), Documents::fill).values(),
                checksum(restored).values());
        assertEquals(
                Optional.of("all[*][*]"),
                checksum(new Documents(), documents -> documents.add().put("price", 1.5))
                        .firstDifference(checksum(
                                new Documents(), documents -> documents.add().put("price", 2.5))));
    }

    @Test
    void theOrderInAHeapIsIgnoredButTheClassOfAnObjectIsNot() {
        assertEquals(
                checksum(new Mixed(), mixed -> mixed.heap.addAll(List.of(1, 2, 3)))
                        .values(),
                checksum(new Mixed(), mixed -> mixed.heap.addAll(List.of(1, 3, 2)))
                        .values());
        assertEquals(
                Optional.of("animals[*]"),
                checksum(new Mixed(), mixed -> mixed.animals.add(new Bird()))
                        .firstDifference(checksum(new Mixed(), mixed -> mixed.animals.add(new Animal()))));
    }

    /** Nodes store checksums, and exchange them with other builds on other JDKs. JDK 17 prints 2e23 unlike later ones. */
    @Test
    void theChecksumOfAStateNeverChanges() {
        Map<String, Long> parts = checksum(new Mixed(), Mixed::fill).values();
        assertEquals(-1_414_278_684, parts.hashCode(), parts::toString);
    }

    static final class Link {
        final List<Link> next = new ArrayList<>();
    }

    @Test
    void aStateThatCannotBeWrittenFailsOnlyItsComparison() {
        Link link = new Link();
        Machine machine = Machines.json(link, commands -> {});
        Map<String, Long> before = checksum(machine).values();
        link.next.add(link);
        ComparableState cycle = machine.comparableState().orElseThrow();
        assertThrows(IOException.class, () -> cycle.addTo(new StateChecksum()));
        link.next.clear();
        assertEquals(before, checksum(machine).values());
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Identified {
        int value;
    }

    @Test
    void aStateWithObjectIdsIsNotCompared() {
        ComparableState state = Machines.json(new Identified(), commands -> {})
                .comparableState()
                .orElseThrow();
        assertThrows(IOException.class, () -> state.addTo(new StateChecksum()));
    }
}
