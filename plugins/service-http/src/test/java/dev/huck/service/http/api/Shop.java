package dev.huck.service.http.api;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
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
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/** A typed service with every kind of method and type. */
@NullMarked
@Emits(Shop.Added.class)
@SuppressWarnings("ArrayRecordComponent") // The records are never compared.
public interface Shop {
    @Write("Adds pieces of an item.")
    long add(String item, long pieces);

    @Write
    long take(String item, long pieces) throws SoldOut, Closed;

    @Write(waits = true)
    boolean takeWhenAvailable(String item, Duration timeout);

    @Write
    void clear();

    @Write
    void crash();

    @Write(internal = true)
    void restock();

    @Read("Returns the pieces in stock.")
    long stock(String item);

    @Read
    Optional<Long> find(Optional<String> prefix, String item, Optional<Long> extra);

    @Read
    @Formerly("mirror")
    Everything copy(Everything value);

    @Read
    String join(boolean flag, int small, double real, Color color, byte[] bytes, char[] chars, BigDecimal price);

    @Read
    CompletionStage<byte[]> bytes(byte[] bytes);

    @Read
    boolean not(boolean flag);

    @Read
    double half(double real);

    @Read
    int depth(Tree tree);

    @Read
    Shape shape(Shape shape);

    @Read
    Legacy legacy(Legacy value);

    record Added(String item, long pieces) {}

    enum Color {
        RED,
        @Formerly("GREEN")
        LIME
    }

    sealed interface Shape permits Circle, Group, Dot {}

    record Circle(long radius, BigDecimal weight) implements Shape {
        public Circle {
            if (radius < 0) {
                throw new IllegalArgumentException("a radius can't be negative");
            }
        }
    }

    record Group(List<Shape> shapes) implements Shape {}

    enum Dot implements Shape {
        SMALL
    }

    record Tree(@Nullable Tree child) {}

    record Box<T>(T content) {}

    @NullUnmarked
    record Legacy(String text, @Formerly("amount") Long count) {}

    record Numbers(
            byte tiny,
            short small,
            int medium,
            long large,
            float single,
            double real,
            BigInteger huge,
            BigDecimal price,
            long[] array) {}

    record Times(
            Duration duration,
            Period period,
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDate date,
            LocalDateTime dateTime,
            LocalTime time,
            OffsetTime offsetTime,
            MonthDay day,
            YearMonth month,
            Year year,
            ZoneId zone,
            ZoneOffset zoneOffset) {}

    record Everything(
            Numbers numbers,
            Times times,
            boolean flag,
            String text,
            char letter,
            char[] chars,
            byte[] bytes,
            UUID id,
            Set<Color> colors,
            Map<Long, List<Optional<Long>>> byNumber,
            Map<Duration, Integer> byDuration,
            Map<String, Long> byText,
            List<Shape> shapes,
            Box<Long> boxedLong,
            Box<Integer> boxedInt,
            Optional<Long> optional) {}

    final class SoldOut extends Exception {
        private static final long serialVersionUID = 1;

        public final long left;

        SoldOut(long left) {
            super("only " + left + " left");
            this.left = left;
        }
    }

    /** Has neither fields nor a message. */
    final class Closed extends Exception {
        private static final long serialVersionUID = 1;
    }

    static Machine machine() {
        return Machines.of(Shop.class, new State());
    }

    final class State implements Shop {
        private final Table<String, Long> items = Table.create();

        @Override
        public long add(String item, long pieces) {
            CallContext.emit(new Added(item, pieces));
            items.put(item, stock(item) + pieces);
            return stock(item);
        }

        @Override
        public long take(String item, long pieces) throws SoldOut, Closed {
            if (item.isEmpty()) {
                throw new Closed();
            } else if (pieces > stock(item)) {
                throw new SoldOut(stock(item));
            }
            items.put(item, stock(item) - pieces);
            return stock(item);
        }

        @Override
        public boolean takeWhenAvailable(String item, Duration timeout) {
            if (stock(item) == 0) {
                CallContext.waitForChange(timeout);
                return false;
            }
            items.put(item, stock(item) - 1);
            return true;
        }

        @Override
        public void clear() {
            items.clear();
        }

        @Override
        public void crash() {
            throw new IllegalStateException("a secret of the implementation");
        }

        @Override
        public void restock() {
            items.put("restocked", 1L);
        }

        @Override
        public long stock(String item) {
            return items.getOrDefault(item, 0L);
        }

        @Override
        public Optional<Long> find(Optional<String> prefix, String item, Optional<Long> extra) {
            return Optional.ofNullable(items.get(prefix.orElse("") + item)).map(pieces -> pieces + extra.orElse(0L));
        }

        @Override
        public Everything copy(Everything value) {
            return value;
        }

        @Override
        public String join(
                boolean flag, int small, double real, Color color, byte[] bytes, char[] chars, BigDecimal price) {
            return flag + " " + small + " " + real + " " + color + " " + bytes.length + " " + new String(chars) + " "
                    + price;
        }

        @Override
        public CompletionStage<byte[]> bytes(byte[] bytes) {
            return CompletableFuture.completedFuture(bytes);
        }

        @Override
        public boolean not(boolean flag) {
            return !flag;
        }

        @Override
        public double half(double real) {
            return real / 2;
        }

        @Override
        public int depth(Tree tree) {
            Tree child = tree.child();
            return child == null ? 1 : 1 + depth(child);
        }

        @Override
        public Shape shape(Shape shape) {
            return shape;
        }

        @Override
        public Legacy legacy(Legacy value) {
            return value;
        }
    }
}
