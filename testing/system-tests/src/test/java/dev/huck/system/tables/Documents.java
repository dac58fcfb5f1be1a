package dev.huck.system.tables;

import dev.huck.json.CallContext;
import dev.huck.json.Table;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;

/** A service with which a test fills a table, the timers, the idempotency keys and the feed. */
@Emits(Documents.Event.class)
public interface Documents {
    record Event(long id, String text) {}

    /** Returns a text that depends only on its arguments, and that a store can hardly compress. */
    static String text(long id, int length) {
        byte[] bytes = new byte[length / 4 * 3];
        new Random(id).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Write
    void put(long id, String text);

    /** Adds documents with a short command, so that the table grows much faster than the log. */
    @Write
    void generate(long first, int count, int length);

    @Write
    void delete(long id);

    @Read
    Optional<String> get(long id);

    @Read
    long count();

    /** Returns the next number. */
    @Write
    long issue();

    /** Schedules calls of {@link #issue}. */
    @Write
    void schedule(int count, Duration delay);

    @Write
    void emit(long first, int count, int length);

    final class State implements Documents {
        private final Table<Long, String> documents = Table.create();
        private long issued;

        @Override
        public void put(long id, String text) {
            documents.put(id, text);
        }

        @Override
        public void generate(long first, int count, int length) {
            for (long id = first; id < first + count; id++) {
                documents.put(id, text(id, length));
            }
        }

        @Override
        public void delete(long id) {
            documents.remove(id);
        }

        @Override
        public Optional<String> get(long id) {
            return Optional.ofNullable(documents.get(id));
        }

        @Override
        public long count() {
            return documents.size();
        }

        @Override
        public long issue() {
            return ++issued;
        }

        @Override
        public void schedule(int count, Duration delay) {
            for (int i = 0; i < count; i++) {
                CallContext.schedule(Documents.class, delay, Documents::issue);
            }
        }

        @Override
        public void emit(long first, int count, int length) {
            for (long id = first; id < first + count; id++) {
                CallContext.emit(new Event(id, text(id, length)));
            }
        }
    }
}
