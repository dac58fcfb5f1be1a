package dev.huck.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.storm.Storm;
import dev.huck.raft.testkit.storm.StormFailure;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a storm finds the usual mistakes in a typed service, and says where they are. */
@Tag("long")
class StormMistakesTest {
    private final AtomicInteger createdMachines = new AtomicInteger();
    private String chosenByTest = "";

    enum Colour {
        RED,
        GREEN,
        BLUE,
        CYAN,
        MAGENTA,
        YELLOW
    }

    record Note(String text) {}

    interface Diary {
        @Write
        void note();

        @Read
        String look(String key);
    }

    static class Pages implements Diary {
        final List<Note> notes = new ArrayList<>();
        final Map<String, Integer> views = new TreeMap<>();
        final String mistake;

        Pages(String mistake) {
            this.mistake = mistake;
        }

        @Override
        public void note() {
            if (notes.size() < 3) {
                notes.add(new Note(String.valueOf(value())));
            }
        }

        @SuppressWarnings({"JavaTimeDefaultTimeZone", "JavaUtilDate"}) // these are the mistakes
        @Deterministic // The simulator must find what the start was told to pass.
        private Object value() {
            Supplier<Instant> reference = Instant::now;
            return switch (mistake) {
                case "LocalDate" -> LocalDate.now();
                case "YearMonth" -> YearMonth.now(ZoneOffset.UTC);
                case "LocalTime" -> LocalTime.now().getHour();
                case "millis" -> System.currentTimeMillis() / 86_400_000;
                case "Clock" -> LocalDate.now(Clock.systemUTC());
                case "Date" -> new Date().getTime() / 86_400_000;
                case "Calendar" -> Calendar.getInstance().get(Calendar.YEAR);
                case "reference" -> reference.get().getEpochSecond() / 86_400;
                case "HashSet" -> new HashSet<>(List.of(Colour.values()));
                case "Set.of" -> String.join(",", Set.of("a", "b"));
                case "Map.of" ->
                    Map.of("a", 1, "b", 2, "c", 3).values().iterator().next();
                default -> CallContext.write().now();
            };
        }

        @Override
        public String look(String key) {
            if (mistake.equals("read")) {
                views.merge(key, 1, Integer::sum);
            }
            return key;
        }
    }

    /** Uses the clock, hash tables and {@code Set.of} only in ways that do no harm. */
    static final class CorrectPages extends Pages {
        final Map<String, Map<Colour, Integer>> nested = new TreeMap<>();
        Set<String> tags = Set.of("a", "b", "c");
        transient long lastWriteMillis;

        CorrectPages() {
            super("");
        }

        @Override
        @Deterministic
        public void note() {
            lastWriteMillis = System.currentTimeMillis();
            tags = Set.of("x", "y", "z");
            for (Colour colour : Set.of(Colour.values())) {
                nested.computeIfAbsent("all", key -> new HashMap<>()).merge(colour, 1, Integer::sum);
            }
        }

        @Override
        public String look(String key) {
            return LocalDate.now(ZoneOffset.UTC) + " " + (lastWriteMillis >= 0);
        }
    }

    private static Storm storm(Supplier<Machine> machines) {
        return Storm.of(machines)
                .commands(random -> random.nextBoolean() ? Command.of("note") : Command.of("look", "k"))
                .seeds(1);
    }

    private static Storm stormWith(String mistake) {
        return storm(() -> Machines.of(Diary.class, new Pages(mistake)));
    }

    private static void assertFails(Storm storm, String... parts) {
        String message =
                String.valueOf(assertThrows(StormFailure.class, storm::run).getMessage());
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
    }

    private static String printedBy(Storm storm) {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            storm.run();
        } finally {
            System.setOut(before);
        }
        return printed.toString(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LocalDate", "YearMonth", "LocalTime", "millis", "Clock", "Date", "Calendar", "reference"})
    void coarseLocalClockIsFoundWithItsFieldAndItsCaller(String mistake) {
        assertFails(
                stormWith(mistake),
                "differ in notes[",
                "].text: \"",
                "local clock",
                "Pages.value(StormMistakesTest.java:");
    }

    @Test
    void orderOfEnumKeysIsFound() {
        assertFails(stormWith("HashSet"), "differ in notes[", "].text", "identity hashes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Set.of", "Map.of"})
    void orderOfImmutableCollectionsIsFound(String mistake) {
        assertFails(stormWith(mistake), "differ in notes[", "].text", "Set.of and Map.of");
    }

    @Test
    void readThatChangesTheStateIsSuspected() {
        assertFails(stormWith("read").seeds(5), "differ in views", "does a read change the state");
    }

    @Test
    void correctServiceIsToldFromAWrongOneWithAnEqualSupplier() {
        assertEquals("", printedBy(storm(() -> Machines.of(Diary.class, new CorrectPages()))));
        assertFails(storm(() -> Machines.of(Diary.class, new Pages("LocalDate"))), "local clock");
    }

    @Test
    void supplierMayCaptureTheTest() {
        chosenByTest = "LocalDate";
        assertFails(storm(() -> Machines.of(Diary.class, new Pages(chosenByTest))), "local clock");
    }

    @Test
    void supplierThatCannotBeCopiedIsReportedAsSkipped() {
        AtomicInteger created = new AtomicInteger();
        Storm storm = storm(() -> {
            created.incrementAndGet();
            return Machines.of(Diary.class, new CorrectPages());
        });
        String printed = printedBy(storm);
        assertTrue(printed.startsWith("SKIPPED ") && printed.contains("AtomicInteger"), printed);
        assertEquals("", printedBy(storm.withoutReloadingClasses()));
    }

    @Test
    void fieldThatCannotBeCopiedIsNamed() {
        String printed = printedBy(storm(() -> {
            createdMachines.incrementAndGet();
            return Machines.of(Diary.class, new CorrectPages());
        }));
        assertTrue(printed.startsWith("SKIPPED ") && printed.contains("[StormMistakesTest.createdMachines]"), printed);
    }
}
