package dev.huck.system.tables;

import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The first methods of {@link Documents}, without a table. */
public interface Notes {
    @Write
    void put(long id, String text);

    @Write(freesMemory = true)
    void delete(long id);

    @Read
    Optional<String> get(long id);

    final class State implements Notes {
        private final Map<Long, String> notes = new TreeMap<>();

        @Override
        public void put(long id, String text) {
            notes.put(id, text);
        }

        @Override
        public void delete(long id) {
            notes.remove(id);
        }

        @Override
        public Optional<String> get(long id) {
            return Optional.ofNullable(notes.get(id));
        }
    }
}
