package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.StateChecksum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
        assertEquals(
                "term(Sum).left(Literal).value #",
                difference(nested(new Literal(1)), nested(new Literal(2))).replace("right", "left"));
        assertEquals("term(Sum).right(Sum).left #", difference(nested(new Literal(1)), nested(new Negated(1))));
        assertEquals(
                12,
                checksum(new Bank(), nested(new Literal(1))).values().size(),
                checksum(new Bank(), nested(new Literal(1))).values().toString());
    }
}
