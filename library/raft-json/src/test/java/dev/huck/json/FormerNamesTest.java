package dev.huck.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Compares a program with the same program after renamings, which also reverse the alphabetical orders. */
@SuppressWarnings("SameNameButDifferent") // the types of the old and the new build have the same names
class FormerNamesTest {
    interface Old {
        enum Size {
            BIG,
            SMALL
        }

        sealed interface Payment {}

        record Cash() implements Payment {}

        record Gift() implements Payment {}

        record Card(String number) implements Payment {}

        record Order(BigDecimal amount, Size size, Map<Size, Double> extras, Set<Payment> payments) {}

        Order ORDER = new Order(
                new BigDecimal("1.50"),
                Size.BIG,
                Map.of(Size.BIG, -0.0, Size.SMALL, 1.0),
                Set.of(new Cash(), new Gift(), new Card("7")));

        final class SoldOut extends Exception {
            private static final long serialVersionUID = 1;
            int available = 3;
            Size size = Size.BIG;
        }

        sealed class Animal {
            int legs = 4;
        }

        final class Cat extends Animal {}

        final class State {
            final List<Order> all = new ArrayList<>(List.of(ORDER));
            final TreeSet<String> byLength = new TreeSet<>(Comparator.comparing(String::length));
            Collection<String> current = new ArrayDeque<>(List.of("x"));
            Collection<String> same = current;
            Map<Order, Size> keys = Map.of(ORDER, Size.BIG);
            EnumMap<Size, Integer> stock = new EnumMap<>(Map.of(Size.BIG, 1));
            Animal pet = new Cat();
        }
    }

    interface New {
        enum Size {
            @Formerly("BIG")
            TALL {},
            SMALL
        }

        sealed interface Payment {}

        @Formerly("Cash")
        record Notes() implements Payment {}

        record Gift() implements Payment {}

        record Card(@Formerly("number") String pan) implements Payment {}

        record Order(
                @Formerly("amount") BigDecimal total, Size size, Map<Size, Double> extras, Set<Payment> payments) {}

        Order ORDER = new Order(
                new BigDecimal("1.50"),
                Size.TALL,
                Map.of(Size.TALL, -0.0, Size.SMALL, 1.0),
                Set.of(new Notes(), new Gift(), new Card("7")));

        @Formerly("SoldOut")
        final class OutOfStock extends Exception {
            private static final long serialVersionUID = 1;

            @Formerly("available")
            int stock = 3;

            Size size = Size.TALL;
        }

        sealed class Animal {
            int legs = 4;
        }

        @Formerly("Cat")
        final class Tiger extends Animal {}

        final class State {
            @Formerly("all")
            final List<Order> orders = new ArrayList<>(List.of(ORDER));

            @Formerly("byLength")
            final TreeSet<String> words = new TreeSet<>(Comparator.comparing(String::length));

            @Formerly("current")
            Collection<String> today = new ArrayDeque<>(List.of("x"));

            Collection<String> same = today;
            Map<Order, Size> keys = Map.of(ORDER, Size.TALL);
            EnumMap<Size, Integer> stock = new EnumMap<>(Map.of(Size.TALL, 1));
            Animal pet = new Tiger();

            @Since(2)
            @Formerly("added")
            int unused;
        }
    }

    private static ValueCodec codec(Class<?> type) {
        return new ValueCodec(ValueCodec.JSON.constructType(type));
    }

    private static String sent(Class<?> type, Object value) {
        return new String((byte[]) codec(type).toArgument(value), UTF_8);
    }

    private static Object read(Class<?> type, String argument, int version) {
        Command call = Command.of("call", argument);
        Object value = codec(type).fromArgument(call, 0);
        if (codec(type).needsVersionAbove(version, call, 0)) {
            throw new IllegalArgumentException("it needs a newer version");
        }
        return value;
    }

    private static @Nullable String stored(Class<?> type, String argument) {
        byte[] stored = codec(type).storedForm(Command.of("call", argument), 0);
        return stored == null ? null : new String(stored, UTF_8);
    }

    private static String withNewNames(String json) {
        return json.replace("BIG", "TALL")
                .replace("Cash", "Notes")
                .replace("number", "pan")
                .replace("amount", "total");
    }

    private static void assertRefused(Class<? extends Exception> type, String reason, Executable action) {
        String message = String.valueOf(assertThrows(type, action).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void valuesAreWrittenAsBeforeAndReadUnderBothNames() {
        String old = sent(Old.Order.class, Old.ORDER);
        assertEquals(old, sent(New.Order.class, New.ORDER));
        assertEquals(New.ORDER, read(New.Order.class, old, 1));
        assertEquals(New.ORDER, read(New.Order.class, withNewNames(old), 1));
        assertEquals("BIG", sent(New.Size.class, New.Size.TALL));
        assertEquals(New.Size.TALL, read(New.Size.class, "BIG", 1));
        assertEquals(New.Size.TALL, read(New.Size.class, "TALL", 1));
    }

    @Test
    void storedFormChangesOnlyTheNames() {
        String old = sent(Old.Order.class, Old.ORDER);
        assertEquals(old, stored(New.Order.class, withNewNames(old)));
        assertEquals("BIG", stored(New.Size.class, " TALL"));
        assertEquals(
                "{\"number\":\"TALL\",\"@type\":\"Card\"}",
                stored(New.Payment.class, "{\"pan\":\"TALL\",\"@type\":\"Card\"}"));
        assertNull(stored(New.Order.class, old));
        assertNull(stored(New.Size.class, "BIG"));
        assertNull(stored(Old.Order.class, "not even JSON"));
        for (String twice : List.of("{\"amount\":1,\"total\":2}", "{\"extras\":{\"BIG\":1,\"TALL\":2}}")) {
            assertRefused(IllegalArgumentException.class, "both its former", () -> stored(New.Order.class, twice));
        }
    }

    record Note(@Since(2) @Formerly("text") String body) {}

    @Test
    void renamedAdditionNeedsItsVersionUnderBothNames() {
        for (String json : List.of("{\"text\":\"a\"}", "{\"body\":\"a\"}")) {
            assertEquals(new Note("a"), read(Note.class, json, 2));
            assertRefused(IllegalArgumentException.class, "newer version", () -> read(Note.class, json, 1));
        }
    }

    @Test
    void exceptionKeepsItsCodeAndFields() throws Exception {
        String old = new ExceptionCodec(Old.SoldOut.class).encode(new Old.SoldOut(), 1);
        ExceptionCodec codec = new ExceptionCodec(New.OutOfStock.class);
        assertEquals(old, codec.encode(new New.OutOfStock(), 1));
        for (String error : List.of(old, "OUTOFSTOCK {\"size\":\"TALL\",\"stock\":3}")) {
            assertTrue(codec.matches(error), error);
            New.OutOfStock thrown = assertInstanceOf(New.OutOfStock.class, codec.decode(error));
            assertEquals(List.of(3, New.Size.TALL), List.of(thrown.stock, thrown.size));
        }
    }

    @Formerly("Taken")
    static final class Busy extends Exception {
        private static final long serialVersionUID = 1;
    }

    @Test
    void newNameOfAnExceptionNeverMatchesAnErrorOfHuck() {
        assertFalse(new ExceptionCodec(Busy.class).matches("BUSY too many requests"));
    }

    @Test
    void snapshotIsWrittenAsBeforeAndReadUnderBothNames() throws IOException {
        Old.State before = new Old.State();
        JsonStateCodec oldCodec = new JsonStateCodec(before, 1);
        before.byLength.addAll(List.of("aaa", "z"));
        before.all.add(Old.ORDER);
        before.current = new ArrayList<>(List.of("y"));
        before.same = before.current;
        String old = new String(oldCodec.capture().toByteArray(), UTF_8).replace("$Old$", "$New$");
        String renamed = withNewNames(old)
                .replace("\"all\"", "\"orders\"")
                .replace("byLength", "words")
                .replace("current", "today")
                .replace("$Cat", "$Tiger");
        for (String snapshot : List.of(old, renamed)) {
            New.State after = new New.State();
            JsonStateCodec codec = new JsonStateCodec(after, 1);
            codec.restore(snapshot.getBytes(UTF_8));
            assertEquals(List.of(New.ORDER, New.ORDER), after.orders);
            assertEquals(List.of("z", "aaa"), List.copyOf(after.words));
            assertSame(after.today, after.same);
            assertInstanceOf(New.Tiger.class, after.pet);
            assertEquals(old, new String(codec.capture().toByteArray(), UTF_8));
        }
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    static final class Annotated {
        @Formerly("firstName")
        String givenName = "a";

        @Formerly("lastName")
        @JsonProperty("n")
        String familyName = "b";
    }

    @Test
    void jacksonsAnnotationsApplyToTheFormerName() throws IOException {
        assertEquals(
                "{\"first_name\":\"a\",\"n\":\"b\"}",
                new String(new JsonStateCodec(new Annotated(), 1).capture().toByteArray(), UTF_8));
    }

    record Reused(@Formerly("a") int b, int a) {}

    enum Merged {
        @Formerly("A")
        B,
        @Formerly("A")
        C
    }

    sealed interface Shadowed {
        record A() implements Shadowed {}

        @Formerly("A")
        record B() implements Shadowed {}
    }

    record Qualified(@Formerly("Order.a") int b) {}

    static class Holder<T> {
        final List<T> values = new ArrayList<>();
    }

    static final class WithRecord extends Holder<Reused> {}

    static final class WithEnum extends Holder<Merged> {}

    static final class WithKey extends Holder<Map<Merged, String>> {}

    static final class WithSealed extends Holder<Shadowed> {}

    static final class WithField extends Holder<String> {
        @Formerly("values")
        int count;
    }

    interface TwoCodes {
        @Write
        void save() throws Old.SoldOut, New.OutOfStock;
    }

    @Test
    void clashingNamesAreRefusedAtTheStart() {
        for (Class<?> type : List.of(Reused.class, Merged.class, Shadowed.class)) {
            assertRefused(IllegalArgumentException.class, "stands for both", () -> codec(type));
        }
        for (Object state :
                List.of(new WithRecord(), new WithEnum(), new WithKey(), new WithSealed(), new WithField())) {
            assertRefused(IOException.class, "stands for both", () -> new JsonStateCodec(state, 1));
        }
        assertRefused(IllegalArgumentException.class, "needs the simple name", () -> codec(Qualified.class));
        assertRefused(IllegalArgumentException.class, "error code", () -> ServiceInterface.of(TwoCodes.class));
    }
}
