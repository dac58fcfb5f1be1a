package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.DataInput;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks which programs are refused for what their bytecode shows. */
class ProgramCheckTest {
    interface Jobs {
        @Write
        String add(String owner);

        @Read
        default String find(String owner) {
            return Instant.now().toString();
        }
    }

    static final class ReadsClockInHelper implements Jobs {
        @Override
        public String add(String owner) {
            return Dates.today();
        }
    }

    static final class Dates {
        private Dates() {}

        static String today() {
            return LocalDate.now(ZoneOffset.UTC).toString();
        }
    }

    static final class UsesMethodReference implements Jobs {
        @Override
        public String add(String owner) {
            return Optional.<UUID>empty().orElseGet(UUID::randomUUID).toString();
        }
    }

    interface Ids {
        String next();
    }

    static final class RandomIds implements Ids {
        @Override
        public String next() {
            return String.valueOf(Math.random());
        }
    }

    static final class CallsThroughInterface implements Jobs {
        private final transient Ids ids = new RandomIds();

        @Override
        public String add(String owner) {
            return ids.next();
        }
    }

    static final class SortsByClock implements Jobs {
        @Override
        public String add(String owner) {
            return Collections.max(List.of(owner), new Comparator<String>() {
                @Override
                public int compare(String one, String other) {
                    return (int) System.currentTimeMillis();
                }
            });
        }
    }

    static final class StaticCounter implements Jobs {
        private static long lastId;

        @Override
        public String add(String owner) {
            return owner + ++lastId;
        }
    }

    static final class StaticObjects implements Jobs {
        private static final AtomicLong IDS = new AtomicLong();
        private static final Random RANDOM = new Random(1);
        private final transient Clock clock = Clock.systemUTC();

        @Override
        public String add(String owner) {
            return owner + IDS.incrementAndGet() + RANDOM.nextInt() + clock.millis();
        }
    }

    static class LostIndex implements Jobs {
        final List<String> jobs = new ArrayList<>();
        final transient Map<String, List<Integer>> byOwner = new TreeMap<>();

        @Override
        public String add(String owner) {
            byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(jobs.size());
            jobs.add(owner);
            return owner;
        }

        @Override
        public String find(String owner) {
            return String.valueOf(byOwner.get(owner));
        }
    }

    static final class RebuiltIndex extends LostIndex implements RestoreListener {
        @Override
        public void afterRestore() {
            for (int i = 0; i < jobs.size(); i++) {
                byOwner.computeIfAbsent(jobs.get(i), any -> new ArrayList<>()).add(i);
            }
        }
    }

    static class ForgetsAField implements Jobs, Snapshottable {
        public long lastId;
        public long count;

        @Override
        public String add(String owner) {
            count++;
            return owner + ++lastId;
        }

        @Override
        public Snapshot snapshot() {
            long saved = count;
            return out -> out.writeLong(saved);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    static final class SavesByReflection extends ForgetsAField {
        @Override
        public Snapshot snapshot() {
            String json = new ObjectMapper().valueToTree(this).toString();
            return out -> out.writeUTF(json);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            new ObjectMapper().readerForUpdating(this).readValue(in.readUTF());
        }
    }

    static final class LostUniqueIndex implements Jobs {
        private final Map<Integer, String> jobs = new TreeMap<>();
        private final transient Map<String, Integer> byOwner = new TreeMap<>();

        @Override
        public String add(String owner) {
            if (byOwner.containsKey(owner)) {
                return "taken";
            }
            byOwner.put(owner, jobs.size());
            return store(owner);
        }

        private String store(String owner) {
            jobs.put(jobs.size(), owner);
            return owner;
        }
    }

    static final class LostSet implements Jobs {
        private final Map<Integer, String> jobs = new TreeMap<>();
        private static final Set<String> OWNERS = new TreeSet<>();

        @Override
        public String add(String owner) {
            if (OWNERS.add(owner)) {
                jobs.put(jobs.size(), owner);
            }
            return owner;
        }
    }

    static final class LostLists implements Jobs {
        private final Map<Integer, String> jobs = new TreeMap<>();
        private final transient Map<String, List<Integer>> byOwner = new TreeMap<>();

        @Override
        public String add(String owner) {
            jobs.put(jobs.size(), owner);
            byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(jobs.size());
            return String.valueOf(byOwner.get(owner));
        }
    }

    static final class LostCounter implements Jobs {
        private final Map<Integer, String> jobs = new TreeMap<>();
        private transient int lastId;

        @Override
        public String add(String owner) {
            jobs.put(++lastId, owner);
            return owner;
        }
    }

    static final class CachesAndMeters implements Jobs {
        private static final Logger LOG = LoggerFactory.getLogger(CachesAndMeters.class);
        private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();
        private static final Set<String> RESERVED = Set.of("root");
        private final Map<Integer, String> jobs = new TreeMap<>();
        private final transient Map<String, String> lowerCase = new TreeMap<>();
        private final transient Set<String> greeted = new TreeSet<>();
        private transient long calls;

        @Override
        public String add(String owner) {
            if (++calls % 1000 == 0 || greeted.add(owner)) {
                LOG.debug("call {} is by {}", calls, owner);
            }
            String name = lowerCase.get(owner);
            if (name == null) {
                name = owner.toLowerCase(Locale.ROOT);
                lowerCase.put(owner, name);
            }
            if (!RESERVED.contains(name)
                    && PATTERNS.computeIfAbsent(".*", Pattern::compile)
                            .matcher(name)
                            .matches()) {
                jobs.put(jobs.size(), name);
            }
            return name;
        }
    }

    static final class Harmless implements Jobs {
        private static final Logger LOG = LoggerFactory.getLogger(Harmless.class);
        private static final AtomicLong CALLS = new AtomicLong();
        private final transient Map<String, Pattern> patterns = new TreeMap<>();
        long count;

        @Override
        public String add(String owner) {
            long start = System.nanoTime();
            CALLS.incrementAndGet();
            logTime();
            LOG.debug("took {} ns", System.nanoTime() - start);
            if (patterns.size() > 100) {
                patterns.clear();
            }
            return find(owner) + new Random(7).nextInt() + new ObjectMapper().valueToTree(owner);
        }

        @Deterministic
        private static void logTime() {
            LOG.debug("it is {}", Dates.today());
        }

        @Override
        public String find(String owner) {
            Pattern known = patterns.get(owner);
            if (known == null) {
                known = Pattern.compile(owner);
                patterns.put(owner, known);
            }
            return known.pattern();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(new ReadsClockInHelper(), "Dates.today", "calls LocalDate.now, whose time"),
                Arguments.of(new UsesMethodReference(), "Reference.add", "calls UUID.randomUUID, whose numbers"),
                Arguments.of(new CallsThroughInterface(), "RandomIds.next", "calls Math.random"),
                Arguments.of(new SortsByClock(), "1.compare", "calls System.currentTimeMillis"),
                Arguments.of(
                        new StaticCounter(),
                        "Counter.add",
                        "changes the static field ProgramCheckTest.StaticCounter.lastId"),
                Arguments.of(
                        new StaticObjects(),
                        "Objects.add",
                        "changes the static field ProgramCheckTest.StaticObjects.IDS"),
                Arguments.of(new StaticObjects(), "Objects.add", "uses ProgramCheckTest.StaticObjects.RANDOM"),
                Arguments.of(new StaticObjects(), "Objects.add", "uses ProgramCheckTest.StaticObjects.clock"),
                Arguments.of(new LostUniqueIndex(), "LostUniqueIndex.add", "fills the transient field byOwner"),
                Arguments.of(new LostSet(), "LostSet.add", "fills the static field OWNERS"),
                Arguments.of(new LostLists(), "LostLists.add", "fills the transient field byOwner"),
                Arguments.of(new LostCounter(), "LostCounter.add", "counts in the transient field lastId"),
                Arguments.of(new LostIndex(), "LostIndex.add", "fills the transient field byOwner"),
                Arguments.of(
                        new ForgetsAField(),
                        "ForgetsAField.add",
                        "changes the field lastId, which snapshot() never reads"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeIsRefusedByFileAndLine(Jobs implementation, String method, String mistake) {
        String message = String.valueOf(
                assertThrows(HuckException.StartFailed.class, () -> TestService.of(Jobs.class, implementation))
                        .getMessage());
        assertTrue(
                message.matches(".*" + Pattern.quote(method) + "\\(ProgramCheckTest.java:\\d+\\) "
                        + Pattern.quote(mistake) + ".*"),
                message);
    }

    @Test
    void harmlessProgramsPass() {
        for (Jobs implementation :
                List.of(new Harmless(), new CachesAndMeters(), new RebuiltIndex(), new SavesByReflection())) {
            assertTrue(TestService.of(Jobs.class, implementation)
                    .proxy()
                    .add("anna")
                    .startsWith("anna"));
        }
    }

    static final class Stamp {
        long millis;
    }

    static final class Count {
        long value;
    }

    @Test
    void writesOfAJsonMachineAreCheckedButNotItsReads() {
        assertFails(
                HuckException.StartFailed.class,
                "calls System.currentTimeMillis",
                () -> Machines.json(
                        new Stamp(),
                        commands -> commands.write(
                                "stamp", (state, context, command) -> state.millis = System.currentTimeMillis())));
        Machines.json(
                new Count(),
                commands -> commands.write("count", (state, context, command) -> ++state.value)
                        .read("age", (state, context, command) -> System.currentTimeMillis() - state.value));
    }

    interface Queue {
        @Write
        void add();
    }

    @SuppressWarnings("SameNameButDifferent")
    static final class Before implements Queue {
        enum Priority {
            URGENT,
            BULK
        }

        final Map<Priority, String> jobs = new TreeMap<>();

        @Override
        public void add() {}
    }

    @SuppressWarnings("SameNameButDifferent")
    static final class Reordered implements Queue {
        enum Priority {
            BULK,
            URGENT
        }

        final Map<Priority, String> jobs = new TreeMap<>();

        @Override
        public void add() {}
    }

    static final class Extended implements Queue {
        enum Level {
            URGENT,
            USUAL,
            BULK
        }

        final Map<Level, String> jobs = new TreeMap<>();

        @Override
        public void add() {}
    }

    @Test
    void constantsOfAnEnumInTheStateKeepTheirOrder() {
        ServiceDriver before = new ServiceDriver(Queue.class, new Before());
        assertEquals(
                "The constants of the enum in the field jobs[key] have another order: restore the order URGENT, BULK.",
                new ServiceDriver(Queue.class, new Reordered()).conflictsWith(before));
        assertEquals("", new ServiceDriver(Queue.class, new Extended()).conflictsWith(before));
    }

    @Test
    void swappedParametersAreNoticedByTheDebugInformation(@TempDir Path folder) throws Exception {
        assertTrue(bank(folder.resolve("2"), "to", "from")
                .conflictsWith(bank(folder.resolve("1"), "from", "to"))
                .contains("The parameters of pay have another order"));
    }

    /** Compiles a service as Maven does by default: with debug information, and without -parameters. */
    @SuppressWarnings("unchecked") // The class implements the interface.
    private static ServiceDriver bank(Path folder, String first, String second) throws Exception {
        Path source =
                Files.writeString(Files.createDirectory(folder).resolve("Bank.java"), """
                public interface Bank {
                    @dev.huck.raft.api.Write void pay(String %1$s, String %2$s);
                    class Accounts implements Bank { long count; public void pay(String %1$s, String %2$s) { count++; } }
                }
                """.formatted(first, second));
        String api = Path.of(Write.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, "-g", "-cp", api, source.toString()));
        ClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, Write.class.getClassLoader());
        return new ServiceDriver(
                (Class<Object>) loader.loadClass("Bank"),
                loader.loadClass("Bank$Accounts").getConstructor().newInstance());
    }
}
