package dev.huck.json;

import static dev.huck.json.JsonStates.assertSays;
import static dev.huck.json.JsonStates.restore;
import static dev.huck.json.JsonStates.save;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Write;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the fields of a state that are not plain data: indexes, settings, loggers and clocks. */
class JsonStateFieldsTest {
    interface Library {
        @Write
        void add(String title);
    }

    static final class Book {
        String title = "";
    }

    static final class Books implements Library, RestoreListener {
        final List<Book> books = new ArrayList<>();
        final transient Map<String, Book> byTitle = new HashMap<>();

        Books(String first) {
            add(first);
        }

        @Override
        public void add(String title) {
            Book book = new Book();
            book.title = title;
            books.add(book);
        }

        @Override
        public void afterRestore() {
            byTitle.clear();
            books.forEach(book -> byTitle.put(book.title, book));
        }
    }

    @Test
    void listenerRebuildsAnIndexForTheInitialAndForTheRestoredState() throws IOException {
        byte[] snapshot = save(new Books("Emma"), state -> {});
        Books typed = new Books("Ulysses");
        Machine machine = Machines.of(Library.class, typed);
        assertSame(typed.books.get(0), typed.byTitle.get("Ulysses"));
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        for (Books restored : List.of(typed, restore(new Books("Ulysses"), snapshot))) {
            assertEquals(Map.of("Emma", restored.books.get(0)), restored.byTitle);
        }
    }

    record Limits(int most) {}

    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    static final class Configured {
        final int capacity;
        final Limits limits;
        final String name = String.valueOf("same");
        int used;

        Configured(int capacity) {
            this.capacity = capacity;
            limits = new Limits(capacity);
        }
    }

    @Test
    void settingThatASnapshotReplacesIsNoticed() throws IOException {
        Configured state = new Configured(20);
        JsonMapper json = new JsonMapper();
        FinalSettings settings = new FinalSettings(
                state,
                JsonRoundTripCheck.fields(json, json.constructType(Configured.class))
                        .values());
        restore(state, save(new Configured(10), old -> old.used = 1));
        assertEquals(10, state.capacity);
        assertEquals(List.of("Configured.capacity", "Configured.limits"), settings.replaced());
    }

    static final class WithLogger {
        final Logger log = LoggerFactory.getLogger(WithLogger.class);
    }

    static final class WithSystemLogger {
        final System.Logger log = System.getLogger("test");
    }

    static final class WithThread {
        final Thread worker = Thread.currentThread();
    }

    static final class WithListeners {
        final List<Runnable> listeners = new ArrayList<>();
    }

    static final class WithClock {
        final Clock clock = Clock.systemUTC();
    }

    static final class Empty {}

    static final class WithEmpty {
        final Empty marker = new Empty();
    }

    static final class WithNestedListener {
        final List<Books> shelves = new ArrayList<>();
    }

    private static void assertRefused(Object state, String... parts) {
        assertSays(assertThrows(HuckException.StartFailed.class, () -> Machines.json(state, commands -> {})), parts);
    }

    @Test
    void fieldThatIsNotDataIsRefusedWithWhatToDo() {
        assertRefused(new WithLogger(), "WithLogger.log", "transient or static");
        assertRefused(new WithSystemLogger(), "WithSystemLogger.log", "transient or static");
        assertRefused(new WithThread(), "WithThread.worker", "transient or static");
        assertRefused(new WithListeners(), "WithListeners.listeners", "transient or static");
        assertRefused(new WithClock(), "WithClock.clock", "CallContext.write().now()");
        assertRefused(new Empty(), "has no field to save");
        assertRefused(new WithEmpty(), "WithEmpty.marker", "make it a record");
        assertRefused(new WithNestedListener(), "WithNestedListener.shelves", "only the state's own class");
    }
}
