package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BinaryCodecsTest {
    enum Color {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    record Pair(String text, Integer number) {}

    sealed interface Shape {
        record Circle(double radius) implements Shape {}

        enum Fixed implements Shape {
            DOT
        }
    }

    record Everything(
            long number,
            char letter,
            boolean flag,
            BigDecimal price,
            Period period,
            ZonedDateTime time,
            Optional<Color> color,
            List<Shape> shapes,
            Set<String> tags,
            Map<Color, List<Long>> sums,
            int[] digits,
            byte[] bytes,
            Everything next) {}

    interface Holder {
        @Write
        void take(Everything value);
    }

    private static JavaType typeOf(Class<?> type) {
        return ValueCodec.JSON.constructType(type);
    }

    private static long anyLong(Random random) {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private static String anyText(Random random) {
        String letters = "\0\1\2a\u007f\u0080\u07ff\u0800\ud83d\ude00\uffff";
        return random.ints(random.nextInt(4), 0, letters.length())
                .mapToObj(at -> letters.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    private static ZoneOffset anyOffset(Random random) {
        return ZoneOffset.ofHours(random.nextInt(-2, 3));
    }

    private static LocalDateTime anyTime(Random random) {
        return LocalDateTime.ofEpochSecond(3600L * random.nextInt(-30, 30), random.nextInt(2), ZoneOffset.UTC);
    }

    private static <T extends Comparable<? super T>> void assertOrder(Class<T> type, Function<Random, T> values) {
        assertOrder(type, values, Comparator.naturalOrder());
    }

    private static <T> void assertOrder(Class<T> type, Function<Random, T> values, Comparator<T> order) {
        BinaryCodec codec = BinaryCodecs.forKey(typeOf(type));
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            T one = values.apply(random);
            T other = values.apply(random);
            byte[] bytes = codec.encode(one, 1);
            int expected = Integer.signum(order.compare(one, other));
            assertEquals(
                    expected,
                    Integer.signum(Arrays.compareUnsigned(bytes, codec.encode(other, 1))),
                    one + " and " + other);
            ByteReader in = new ByteReader(Arrays.copyOf(bytes, bytes.length + 1));
            assertEquals(0, order.compare(one, type.cast(codec.read(in))), one.toString());
            assertEquals(bytes.length, in.position());
        }
    }

    @Test
    void bytesOfKeysSortAsTheKeysDo() {
        assertOrder(Long.class, BinaryCodecsTest::anyLong);
        assertOrder(Integer.class, random -> (int) anyLong(random));
        assertOrder(Character.class, random -> (char) anyLong(random));
        assertOrder(
                Double.class,
                random -> List.of(0.0, -0.0, Double.NaN, random.nextGaussian(), (double) anyLong(random))
                        .get(random.nextInt(5)));
        assertOrder(Float.class, random -> (float) random.nextGaussian());
        assertOrder(
                BigInteger.class, random -> BigInteger.valueOf(anyLong(random)).shiftLeft(random.nextInt(20)));
        assertOrder(BigDecimal.class, random -> BigDecimal.valueOf(random.nextInt(-120, 120), random.nextInt(-2, 4)));
        assertOrder(String.class, BinaryCodecsTest::anyText);
        assertOrder(UUID.class, random -> new UUID(random.nextInt(-2, 2), anyLong(random)));
        assertOrder(Color.class, random -> Color.values()[random.nextInt(2)]);
        assertOrder(Instant.class, random -> anyTime(random).toInstant(ZoneOffset.UTC));
        assertOrder(Duration.class, random -> Duration.ofNanos(anyLong(random)));
        assertOrder(LocalDate.class, random -> anyTime(random).toLocalDate());
        assertOrder(LocalTime.class, random -> anyTime(random).toLocalTime());
        assertOrder(LocalDateTime.class, BinaryCodecsTest::anyTime);
        assertOrder(YearMonth.class, random -> YearMonth.from(anyTime(random)));
        assertOrder(MonthDay.class, random -> MonthDay.from(anyTime(random)));
        assertOrder(ZoneOffset.class, BinaryCodecsTest::anyOffset);
        assertOrder(OffsetTime.class, random -> anyTime(random).toLocalTime().atOffset(anyOffset(random)));
        assertOrder(OffsetDateTime.class, random -> anyTime(random).atOffset(anyOffset(random)));
        assertOrder(
                ZonedDateTime.class,
                random -> anyTime(random).atZone(random.nextBoolean() ? anyOffset(random) : ZoneId.of("Europe/Paris")));
        assertOrder(
                Pair.class,
                random -> new Pair(anyText(random), random.nextBoolean() ? null : random.nextInt(3)),
                Comparator.comparing(Pair::text)
                        .thenComparing(Pair::number, Comparator.nullsFirst(Comparator.naturalOrder())));
    }

    @Test
    void rowComesBackAndHasTheSameJsonWithoutItsClasses() throws IOException {
        Everything empty =
                new Everything(0, 'a', false, null, null, null, Optional.empty(), null, null, null, null, null, null);
        Everything row = new Everything(
                -300,
                'ä',
                true,
                new BigDecimal("1.50"),
                Period.ofDays(3),
                ZonedDateTime.parse("2030-10-27T02:30+01:00[Europe/Paris]"),
                Optional.of(Color.GREEN),
                Arrays.asList(new Shape.Circle(2.5), Shape.Fixed.DOT, null),
                Set.of("b", "a", "c"),
                Map.of(Color.RED, List.of(1L)),
                new int[] {4, 2},
                new byte[] {0, -1},
                empty);
        JavaType type = typeOf(Everything.class);
        BinaryCodec codec = BinaryCodecs.forRow(type);
        byte[] bytes = codec.encode(row, 1);
        String expected = ValueCodec.JSON.writeValueAsString(row);
        assertEquals(expected, ValueCodec.JSON.writeValueAsString(codec.read(new ByteReader(bytes))));

        ServiceSchema schema = ServiceSchema.of(ServiceInterface.of(Holder.class), DiskState.class, null, 1);
        byte[] json = new RowLayout(schema, 1, false).toJson(type.toCanonical(), bytes, false);
        assertEquals(expected, ValueCodec.JSON.writeValueAsString(ValueCodec.JSON.readValue(json, type)));
    }

    record Old(String name, int size) {}

    record New(
            @Since(2) String color,
            long size,
            @Formerly("name") String title) {}

    @Test
    void laterProgramWritesTheEarlierBytesUntilItsVersionIsInUse() {
        BinaryCodec codec = BinaryCodecs.forRow(typeOf(New.class));
        byte[] old = BinaryCodecs.forRow(typeOf(Old.class)).encode(new Old("box", 7), 1);
        assertArrayEquals(old, codec.encode(new New("red", 7, "box"), 1));
        assertArrayEquals(old, codec.encode(new New(null, 7, "box"), 2));
        assertEquals(new New(null, 7, "box"), codec.read(new ByteReader(old)));
        assertEquals(new New("red", 7, "box"), codec.read(new ByteReader(codec.encode(new New("red", 7, "box"), 2))));
    }

    enum Size {
        SMALL,
        @Since(2)
        MEDIUM,
        LARGE
    }

    @Test
    void addedConstantKeepsTheNumbersOfTheOthers() {
        BinaryCodec codec = BinaryCodecs.forRow(typeOf(Size.class));
        assertEquals(1, new ByteReader(codec.encode(Size.LARGE, 1)).readInt());
        assertFails(CommandException.class, "version 2", () -> codec.encode(Size.MEDIUM, 1));
        assertFails(IllegalArgumentException.class, "constants last", () -> BinaryCodecs.forKey(typeOf(Size.class)));
    }
}
