package dev.huck.json;

import static dev.huck.json.JsonChecksumTest.checksum;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checksums of random states differ exactly if the states do, by the {@code equals} of their records. */
@SuppressWarnings("SameNameButDifferent") // the types of the old and the new program have the same names
class JsonChecksumPropertiesTest {
    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 50);

    static final class Old {
        enum Color {
            RED,
            BLUE
        }

        record Key(int number, Color color) {}

        record Item(int count, @Nullable String text, double weight, BigDecimal price, int dropped) {}

        sealed interface Tree {}

        record Leaf(int value) implements Tree {}

        record Mark(int value) implements Tree {}

        record Fork(Tree left, Tree right, Set<Tree> dropped) implements Tree {}

        record Data(
                Map<String, Item> byName,
                Map<Key, List<Integer>> byKey,
                Set<Item> items,
                Set<Set<Key>> groups,
                Optional<List<Item>> list,
                Tree tree) {}

        @Nullable
        Data data;
    }

    /** The same data after every change that is safe. */
    static final class New {
        enum Colour {
            @Formerly("RED")
            CRIMSON,
            @Since(2)
            GREEN,
            BLUE
        }

        record Id(@Since(2) int region, Colour color, long number) {}

        @JsonIgnoreProperties("dropped")
        record Article(
                BigDecimal price,
                double weight,
                @Formerly("text") @Nullable String title,
                long count,
                @Since(2) Optional<String> note) {}

        sealed interface Shape {}

        @Formerly("Leaf")
        record End(long value) implements Shape {}

        @JsonIgnoreProperties("value")
        record Mark(@Since(2) int size) implements Shape {}

        @JsonIgnoreProperties("dropped")
        record Fork(Shape right, Shape left) implements Shape {}

        record Data(
                Shape tree,
                Optional<List<Article>> list,
                Set<Set<Id>> groups,
                Set<Article> items,
                Map<Id, List<Long>> byKey,
                Map<String, Article> byName) {}

        @Nullable
        @Formerly("data")
        Data content;

        @Since(2)
        long limit = 500;
    }

    /** Builds a state from numbers, so that a changed number or two swapped ones give a similar state. */
    private static final class Builder {
        private static final double[] WEIGHTS = {0.0, -0.0, Double.NaN, Double.parseDouble("2e23")};
        private static final @Nullable String[] TEXTS = {null, "", "\ud83d", "\ud83e"};
        private static final String[] PRICES = {"1", "1.0", "1.00", "1E+3"};

        private final int[] numbers;
        private int used;
        private int items;

        Builder(int[] numbers) {
            this.numbers = numbers;
        }

        private int next() {
            return numbers[used++ % numbers.length];
        }

        private <T> List<T> some(Supplier<T> element) {
            List<T> all = new ArrayList<>();
            for (int left = next(); left > 0; left--) {
                all.add(element.get());
            }
            return all;
        }

        private Old.Key key() {
            return new Old.Key(next(), next() < 2 ? Old.Color.RED : Old.Color.BLUE);
        }

        /** The count is unique, so that no two items become one when a program drops a component. */
        private Old.Item item() {
            return new Old.Item(items++, TEXTS[next()], WEIGHTS[next()], new BigDecimal(PRICES[next()]), next());
        }

        private Old.Tree tree(int depth) {
            int kind = next();
            if (kind >= 2 && depth > 0) {
                return new Old.Fork(tree(depth - 1), tree(depth - 1), new HashSet<>(some(() -> tree(0))));
            }
            return kind % 2 == 0 ? new Old.Leaf(next()) : new Old.Mark(next());
        }

        Old.Data data() {
            Map<String, Old.Item> byName = new HashMap<>();
            some(this::item).forEach(item -> byName.put("name " + next(), item));
            Map<Old.Key, List<Integer>> byKey = new HashMap<>();
            some(this::key).forEach(key -> byKey.put(key, some(this::next)));
            return new Old.Data(
                    byName,
                    byKey,
                    new HashSet<>(some(this::item)),
                    new HashSet<>(some(() -> new HashSet<>(some(this::key)))),
                    next() == 0 ? Optional.empty() : Optional.of(some(this::item)),
                    tree(4));
        }
    }

    private final Old state = new Old();
    private final Machine machine = Machines.json(state, commands -> {});

    private StateChecksum checksumOf(Old.Data data) {
        state.data = data;
        return checksum(machine);
    }

    private static StateChecksum restoredInto(Object program, Old.Data data) throws IOException {
        Machine restored = Machines.json(program, commands -> {});
        byte[] snapshot = JsonStates.save(new Old(), old -> old.data = data);
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return checksum(restored);
    }

    @Test
    void aRestoredStateAndAChangedProgramRaiseNoFalseAlarm() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Old.Data data = new Builder(new Random(seed).ints(500, 0, 4).toArray()).data();
            StateChecksum running = checksumOf(data);
            assertEquals(running.values(), restoredInto(new Old(), data).values(), "seed " + seed);
            StateChecksum changed = restoredInto(new New(), data);
            assertEquals(Optional.empty(), running.firstDifference(changed), "seed " + seed);
            List<String> compared = running.values().keySet().stream()
                    .filter(part -> !part.contains("#") && !part.contains("dropped") && !part.contains("(Mark)"))
                    .toList();
            assertTrue(changed.values().keySet().containsAll(compared), "seed " + seed);
        }
    }

    @Test
    void everyChangedOrSwappedValueIsFoundInANamedField() {
        int differing = 0;
        for (int seed = 0; seed < SEEDS * 20; seed++) {
            Random random = new Random(seed);
            int[] numbers = random.ints(500, 0, 4).toArray();
            Builder builder = new Builder(numbers);
            Old.Data data = builder.data();
            int one = random.nextInt(builder.used);
            int other = random.nextInt(builder.used);
            int before = numbers[one];
            numbers[one] = numbers[other];
            numbers[other] = random.nextBoolean() ? before : numbers[other];
            Old.Data similar = new Builder(numbers).data();
            Optional<String> part = checksumOf(data).firstDifference(checksumOf(similar));
            assertEquals(!data.equals(similar), part.isPresent(), "seed " + seed);
            assertTrue(part.orElse("data.").startsWith("data."), "seed " + seed + ": " + part);
            differing += part.isPresent() ? 1 : 0;
        }
        assertTrue(differing > SEEDS * 10 && differing < SEEDS * 20, differing + " pairs differ");
    }
}
