package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static dev.huck.json.ServiceDriver.bytesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks the snapshots of a state in plain fields that has grown large. */
class LargeStateTest {
    private static final ThreadLocal<long[]> CREATED_JOBS = ThreadLocal.withInitial(() -> new long[1]);

    interface Jobs {
        @Write
        void fill(int count);

        @Write
        void open(int count);

        @Write
        void note(String text);

        @Write(freesMemory = true)
        void clear();

        @Write
        void addUnreadable();

        @Read
        String describe();
    }

    record Job(long id, String payload, Instant created) {
        Job {
            CREATED_JOBS.get()[0]++;
        }
    }

    /** Its constructor changes the text again whenever it is read. */
    record Note(String text) {
        Note {
            text = text.startsWith("!") ? text + "!" : text;
        }
    }

    record Year(List<Integer> days) {
        Year {
            if (days.size() != 365) {
                throw new IllegalArgumentException("a year has 365 days");
            }
        }
    }

    static final class Calendar {
        final Year year = new Year(IntStream.range(0, 365).boxed().toList());
    }

    static final class Account {
        long balance;
    }

    static final class State implements Jobs {
        private final Map<Long, Job> jobs = new TreeMap<>();
        private final List<Note> notes = new ArrayList<>();
        private final List<Account> accounts = new ArrayList<>();

        @Override
        public void fill(int count) {
            for (long id = jobs.size(), end = id + count; id < end; id++) {
                jobs.put(id, new Job(id, "send the mail number " + id, Instant.EPOCH));
            }
        }

        @Override
        public void open(int count) {
            IntStream.range(0, count).forEach(any -> accounts.add(new Account()));
        }

        @Override
        public void note(String text) {
            jobs.put((long) jobs.size(), new Job(0, text, Instant.EPOCH));
        }

        @Override
        public void clear() {
            jobs.clear();
        }

        @Override
        public void addUnreadable() {
            IntStream.range(0, 2000).forEach(number -> notes.add(new Note(number == 1500 ? "!" : "fine")));
        }

        @Override
        public String describe() {
            return jobs.size() + " " + jobs.hashCode();
        }
    }

    private final ServiceDriver driver = new ServiceDriver(Jobs.class, new State());

    @Test
    void commandsDoNotWaitWhileRecordsAreReadBack() throws IOException {
        driver.apply("fill", 5000);
        String before = driver.apply("describe");
        long created = CREATED_JOBS.get()[0];
        Snapshot snapshot = driver.machine.snapshot();
        assertFalse(snapshot.isBlocking());
        assertTrue(CREATED_JOBS.get()[0] - created < 100);

        driver.apply("fill", 10);
        assertEquals(
                before,
                new ServiceDriver(Jobs.class, new State()).restore(snapshot).apply("describe"));
    }

    static class Customer {
        long balance;
        List<Note> notes = new ArrayList<>();

        Customer() {
            CREATED_JOBS.get()[0]++;
        }
    }

    static final class Premium extends Customer {
        long bonus;
    }

    static final class Customers {
        final Map<Integer, Customer> byId = new TreeMap<>();
        final List<Customer> waiting = new ArrayList<>();
        List<Note> recent = new ArrayList<>();

        Customer get(int id) {
            return Objects.requireNonNull(byId.get(id));
        }

        void fill() {
            for (int id = 0; id < 1000; id++) {
                byId.put(id, new Customer());
                get(id).balance = id;
                get(id).notes.add(new Note("note " + id));
            }
        }
    }

    @Test
    void commandsDoNotWaitWhileMutableObjectsAreReadBack() throws IOException {
        Customers state = new Customers();
        JsonStateCodec codec = new JsonStateCodec(state, 1);
        state.fill();
        long created = CREATED_JOBS.get()[0];
        JsonSnapshot snapshot = codec.capture();
        assertEquals(created, CREATED_JOBS.get()[0]);

        state.get(700).balance = -1;
        codec.restore(snapshot.toByteArray());
        assertEquals(700, state.get(700).balance);

        state.get(700).notes.add(new Note("!"));
        assertFails(IOException.class, "Customers.byId", () -> codec.capture().toByteArray());
    }

    private static Customers restoredAfter(Consumer<Customers> change) throws IOException {
        return ExactStateTest.restored(Customers::new, state -> {
            state.fill();
            change.accept(state);
        });
    }

    @Test
    void largeCollectionOfMutableObjectsKeepsItsStructure() throws IOException {
        Customers copy = restoredAfter(state -> state.waiting.add(state.get(700)));
        assertSame(copy.get(700), copy.waiting.get(0));
        copy = restoredAfter(state -> state.waiting.addAll(state.byId.values()));
        assertSame(copy.get(700), copy.waiting.get(700));
        copy = restoredAfter(state -> state.get(700).notes = state.get(800).notes);
        assertSame(copy.get(700).notes, copy.get(800).notes);
        assertInstanceOf(
                Premium.class,
                restoredAfter(state -> state.byId.put(700, new Premium())).get(700));
        assertFails(
                IOException.class,
                "Customers.recent",
                () -> restoredAfter(state -> state.recent = Collections.unmodifiableList(state.get(700).notes)));
    }

    @Test
    void recordThatARestoreWouldChangeFailsTheSnapshotWhereverItIs() {
        driver.apply("addunreadable");
        assertFails(IOException.class, "State.notes", () -> bytesOf(driver.machine.snapshot()));
    }

    @Test
    void constructorMayInsistOnAllElementsOfItsList() throws IOException {
        byte[] json = new JsonStateCodec(new Calendar(), 1).capture().toByteArray();
        assertTrue(new String(json, StandardCharsets.UTF_8).endsWith(",364]}}"));
    }

    @Test
    void fewLargeValuesAreMeasuredWithoutAChecksumAndReadBackLater() {
        driver.machine.setPeerProtocol(JsonStateCodec.WHOLE_PROTOCOL);
        String text = "x".repeat(1 << 20);
        for (int i = 0; i < 8; i++) {
            driver.apply("note", text);
        }
        long created = CREATED_JOBS.get()[0];
        driver.machine.snapshot().discard();
        assertEquals(2, CREATED_JOBS.get()[0] - created);

        JsonStateCodec codec = driver.machine.jsonCodec().orElseThrow();
        assertEquals(0, codec.snapshotHeapBytes(0));
        assertTrue(codec.snapshotHeapBytes(Runtime.getRuntime().maxMemory()) > 8L << 20);
    }

    @Test
    void markedWriteIsKnownToFreeMemory() {
        assertTrue(driver.machine.freesMemory(Command.of("clear")));
        assertFalse(driver.machine.freesMemory(Command.of("fill", 1)));
    }

    @Test
    void heapForASnapshotIsEstimatedAndTheCostliestFieldIsNamed() throws IOException {
        driver.apply("fill", 20_000);
        driver.checksum();
        long length = bytesOf(driver.machine.snapshot()).length;
        long estimate = driver.machine.memoryByKind().getOrDefault(MemoryAccount.SNAPSHOT, 0L);
        assertTrue(estimate >= length && estimate < 2 * length, estimate + " for " + length);
        assertEquals(Optional.empty(), driver.machine.outgrownField());

        driver.apply("open", 150_000);
        driver.checksum();
        assertEquals(Optional.of("accounts"), driver.machine.outgrownField());
    }
}
