package dev.huck.json;

import static dev.huck.json.JsonStates.assertSays;
import static dev.huck.json.JsonStates.restore;
import static dev.huck.json.JsonStates.save;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.io.NumberOutput;
import dev.huck.raft.api.Formerly;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores snapshots into states whose fields were renamed, dropped or retyped since. */
@SuppressWarnings("SameNameButDifferent") // the types of the old and the new program have the same names
class JsonStateChangeTest {
    record Item(int count, String name) {
        Item {
            if (count < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    static final class Fields {
        int count;
        byte small;
        long big;
        float ratio;
        double exact;
        boolean flag;
        char letter = 'a';
        String text = "";
        Long boxed = 0L;
        BigDecimal amount = BigDecimal.ZERO;
        AtomicLong atomic = new AtomicLong();
        OptionalInt optional = OptionalInt.empty();
        TimeUnit unit = TimeUnit.DAYS;
        Instant instant = Instant.EPOCH;
        LocalDate day = LocalDate.EPOCH;
        Duration length = Duration.ZERO;
        int[] numbers = {};
        List<String> texts = List.of();
        Set<Integer> unique = Set.of();
        Set<String> caseless = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Map<Integer, Item> items = Map.of();
    }

    private static Fields read(String field, String value) throws IOException {
        byte[] json = ("{\"" + field + "\":" + value + "}").getBytes(StandardCharsets.UTF_8);
        return restore(
                new Fields(),
                ByteBuffer.allocate(4 + json.length)
                        .putInt(json.length)
                        .put(json)
                        .array());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            count    | 1.5                         | Fields.count    | 1.5 would become the Integer 1
            count    | null                        | Fields.count    | null would become
            count    | "007"                       | Fields.count    | would become
            count    | 4000000000                  | Fields.count    | out of range
            count    | [1]                         | Fields.count    | not of the type int
            small    | 200                         | Fields.small    | -56
            ratio    | 0.123456789                 | Fields.ratio    | would become
            ratio    | 1.0E300                     | Fields.ratio    | Infinity
            ratio    | 1.0E-300                    | Fields.ratio    | would become
            exact    | 9007199254740993            | Fields.exact    | would become
            flag     | 2                           | Fields.flag     | would become
            letter   | 65                          | Fields.letter   | would become
            text     | 5                           | Fields.text     | would become the String
            boxed    | ""                          | Fields.boxed    | would become null
            atomic   | 1.5                         | Fields.atomic   | would become
            optional | 1.5                         | Fields.optional | would become
            unit     | 1                           | Fields.unit     | MICROSECONDS
            unit     | "1"                         | Fields.unit     | MICROSECONDS
            unit     | "WEEKS"                     | Fields.unit     | TimeUnit has no constant WEEKS
            instant  | 1790000000000               | Fields.instant  | would become
            instant  | "2026-01-01T10:00:00+01:00" | Fields.instant  | would become
            day      | "2026-01-01T10:00:00"       | Fields.day      | would become
            length   | 500                         | Fields.length   | would become
            numbers  | [1,2.5]                     | Fields.numbers  | would become
            numbers  | [null]                      | Fields.numbers  | would become
            texts    | [1]                         | Fields.texts    | would become
            unique   | [1,1,2]                     | Fields.unique   | only 2 of its 3
            caseless | ["a","A"]                   | Fields.caseless | only 1 of its 2
            items    | {"01":{}}                   | Fields.items    | the key "01"
            items    | {"1":{"count":null}}        | Item.count      | null would become
            items    | {"1":{"colour":1}}          | Item.colour     | @Formerly("colour")
            total    | 1                           | Fields.total    | @Formerly("total")
            """)
    void valueThatWouldChangeIsRefusedWithItsFieldAndAWayOut(String field, String value, String name, String why) {
        assertSays(
                assertThrows(IOException.class, () -> read(field, value)),
                "field " + name,
                why,
                "@JsonIgnoreProperties(");
    }

    @Test
    void valueThatAConstructorRefusesGetsAdviceAboutThatConstructor() {
        assertSays(
                assertThrows(IOException.class, () -> read("items", "{\"1\":{\"count\":-1}}")),
                "field Fields.items",
                "the constructor of Item",
                "Let the constructor accept the stored data");
    }

    @Test
    void valueThatStaysTheSameMayGetAnotherType() throws IOException {
        assertEquals(2, read("count", "2.0").count);
        assertEquals(7, read("big", "7").big);
        assertEquals(7.0, read("exact", "7").exact);
        assertEquals(0.1f, read("ratio", "0.1").ratio);
        assertEquals(new BigDecimal("0.1"), read("amount", "0.1").amount);
        assertEquals("DAYS", read("text", "\"DAYS\"").text);
        assertEquals(null, read("boxed", "null").boxed);
        assertEquals(Set.of(1, 2), read("unique", "[1,2]").unique);
        assertEquals(Map.of(1, new Item(0, null)), read("items", "{\"1\":{\"name\":null}}").items);
    }

    /** JDK 17 prints some numbers with other digits than later JDKs, whose algorithm Jackson has too. */
    @Test
    void floatingPointNumberIsAcceptedFromEveryJdk() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            double wide = i % 2 == 0 ? Double.longBitsToDouble(random.nextLong() >>> 2) : Math.scalb(1.0, i / 2 % 1000);
            float narrow =
                    i % 2 == 0 ? Float.intBitsToFloat(random.nextInt(0x7f000000)) : Math.scalb(1f, i / 2 % 250 - 125);
            assertTrue(
                    ScalarConversions.isSameNumber(new BigDecimal(NumberOutput.toString(wide, true)), wide), "" + wide);
            assertTrue(
                    ScalarConversions.isSameNumber(new BigDecimal(NumberOutput.toString(narrow, true)), narrow),
                    "" + narrow);
        }
        String fromJdk17 = "1.9999999999999998E23";
        assertTrue(ScalarConversions.isSameNumber(new BigDecimal(fromJdk17), Double.valueOf(fromJdk17)));
    }

    enum Code {
        FIRST;

        @JsonValue
        int number() {
            return 7;
        }
    }

    record Formatted(
            @JsonFormat(shape = JsonFormat.Shape.STRING) long id) {}

    @SuppressWarnings("unused") // the fields are only saved and restored
    static final class Unchanged {
        @JsonFormat(shape = JsonFormat.Shape.STRING)
        long id = 5;

        Formatted formatted = new Formatted(6);
        Code code = Code.FIRST;
        double[] odd = {Double.NaN, Double.NEGATIVE_INFINITY, -0.0, Double.MIN_VALUE};
        byte[] bytes = {-1};
        char[] letters = {'a'};
        boolean[][] flags = {{true}};
        OptionalDouble none = OptionalDouble.empty();
        Map<Double, Character> keys = Map.of(Double.NaN, '1', 0.1, ' ');
        StringBuilder empty = new StringBuilder();
        Year year = Year.of(2026);
        YearMonth month = YearMonth.of(2026, 1);
        MonthDay day = MonthDay.of(1, 1);
        Period period = Period.ofDays(1);
        ZoneId zone = ZoneId.of("Europe/Berlin");
        LocalTime time = LocalTime.NOON;
        LocalDateTime local = LocalDateTime.MAX;
        OffsetTime offsetTime = OffsetTime.MIN;
        OffsetDateTime offset = OffsetDateTime.parse("2026-01-01T10:00+01:00");
    }

    @Test
    void unchangedFieldsOfEveryFormatAreRestored() throws IOException {
        assertEquals(8, restore(new Unchanged(), save(new Unchanged(), state -> state.id = 8)).id);
    }

    static class Account {
        final List<String> notes = new ArrayList<>();
    }

    static final class Frozen extends Account {}

    static final class Before {
        final List<Account> all = new ArrayList<>();
        final List<List<String>> notes = new ArrayList<>();
        final List<Account> open = new ArrayList<>();
        final List<Account> watched = new ArrayList<>();
        final TreeMap<String, Integer> byName = new TreeMap<>();
        final List<Map<String, Integer>> indexes = new ArrayList<>();
    }

    @JsonIgnoreProperties({"all", "byName"})
    static final class After {
        final List<List<String>> notes = new ArrayList<>();
        final List<Account> open = new ArrayList<>();

        @Formerly("watched")
        final List<Account> flagged = new ArrayList<>();

        final List<Map<String, Integer>> indexes = new ArrayList<>();
    }

    @Test
    void objectsOfADroppedFieldKeepTheirClassAndStayShared() throws IOException {
        After after = restore(new After(), save(new Before(), state -> {
            state.all.addAll(List.of(new Account(), new Frozen()));
            state.notes.add(state.all.get(1).notes);
            state.open.add(state.all.get(1));
            state.watched.add(state.all.get(1));
        }));
        assertInstanceOf(Frozen.class, after.open.get(0));
        assertSame(after.open.get(0), after.flagged.get(0));
        assertSame(after.open.get(0).notes, after.notes.get(0));
    }

    static final class Verbatim {
        record Entry(String name, List<Integer> numbers) {}

        final List<Entry> entries = new ArrayList<>();
    }

    static final class Normalizing {
        record Entry(String name, List<Integer> numbers, String note) {
            Entry {
                name = name.strip();
                numbers = numbers.stream().sorted().toList();
                note = Objects.requireNonNullElse(note, "none");
            }
        }

        final List<Entry> entries = new ArrayList<>();
    }

    private static Normalizing normalize(String name, Integer... numbers) throws IOException {
        return restore(
                new Normalizing(),
                save(new Verbatim(), state -> state.entries.add(new Verbatim.Entry(name, List.of(numbers)))));
    }

    @Test
    void constructorMayCopyAValueAndFillAMissingOneButNotChangeOne() throws IOException {
        assertEquals("none", normalize("a", 1, 2).entries.get(0).note());
        assertSays(
                assertThrows(IOException.class, () -> normalize(" a", 1, 2)),
                "Normalizing.entries",
                "changes the component name");
        assertSays(assertThrows(IOException.class, () -> normalize("a", 2, 1)), "changes the component numbers");
    }

    @Test
    void collectionWhoseOrderOnlyADroppedFieldKnewIsRefused() throws IOException {
        byte[] snapshot = save(new Before(), state -> state.indexes.add(state.byName));
        assertSays(
                assertThrows(IOException.class, () -> restore(new After(), snapshot)),
                "After.indexes",
                "dropped field");
    }
}
