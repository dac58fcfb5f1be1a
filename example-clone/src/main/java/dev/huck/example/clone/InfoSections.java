package dev.huck.example.clone;

import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.dump.StandbyCopy;
import dev.huck.example.clone.command.memory.KeyEvictor;
import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.store.ReplicatedSettings;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Builds the sections of the {@code INFO} reply that the clone's state machine contributes. */
final class InfoSections {
    private InfoSections() {}

    /** Returns the {@code INFO} fields, grouped by section title. */
    static Map<String, Map<String, String>> of(
            Database database,
            KeyEvictor eviction,
            ScriptCommands scripts,
            PopRedelivery redelivery,
            long savedChanges) {
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        Map<String, String> memory = memory(database);
        memory.putAll(scripts.info());
        sections.put("Memory", memory);
        long unsaved = database.countChanges() - savedChanges;
        sections.put("Persistence", new LinkedHashMap<>(Map.of("rdb_changes_since_last_save", Long.toString(unsaved))));
        Map<String, String> stats = new LinkedHashMap<>();
        stats.put("expired_keys", Long.toString(database.countExpired()));
        stats.put("expired_subkeys", Long.toString(database.countExpiredFields()));
        stats.put("evicted_keys", Long.toString(eviction.evicted()));
        stats.put("unconfirmed_pops", Integer.toString(redelivery.size()));
        sections.put("Stats", stats);
        sections.put("Keyspace", keyspace(database));
        return sections;
    }

    /** Adds a standby's fields. As in Redis, {@code async_loading} means that the old data is served meanwhile. */
    static void addStandby(Map<String, Map<String, String>> sections, StandbyCopy copy) {
        Map<String, String> persistence = Objects.requireNonNull(sections.get("Persistence"));
        if (copy.state() == StandbyCopy.State.LOADING) {
            persistence.put("loading", "1");
            persistence.put("standby_loading", "1");
        }
        persistence.put("async_loading", copy.state().isHidden() ? "1" : "0");
        if (!copy.source().isEmpty()) {
            Objects.requireNonNull(sections.get("Follow")).put("standby_source", copy.source());
        }
    }

    /**
     * Reports the size of the data as {@code used_memory} only if {@code maxmemory} is set, because tools compare the
     * two. Otherwise the node reports its heap usage.
     */
    private static Map<String, String> memory(Database database) {
        Map<String, String> lines = new LinkedHashMap<>();
        ReplicatedSettings settings = database.settings();
        if (settings.maxMemory() != 0) {
            size(lines, "used_memory", database.estimatedBytes());
            size(lines, "maxmemory", settings.grantedMaxMemory());
        }
        lines.put("maxmemory_policy", settings.policy().title);
        lines.put("used_memory_dataset", Long.toString(database.estimatedBytes()));
        return lines;
    }

    private static void size(Map<String, String> lines, String name, long bytes) {
        lines.put(name, Long.toString(bytes));
        lines.put(name + "_human", String.format(Locale.ROOT, "%.2fM", bytes / 1048576.0));
    }

    private static Map<String, String> keyspace(Database database) {
        Map<String, String> lines = new LinkedHashMap<>();
        for (int number = 0; number < Database.COUNT; number++) {
            DatabaseContents contents = database.contents(number);
            if (contents != null && contents.keys.size() > 0) {
                lines.put(
                        "db" + number,
                        "keys=" + contents.keys.size() + ",expires=" + contents.countKeysWithDeadline()
                                + ",avg_ttl=" + contents.deadlines.averageTtl(System.currentTimeMillis())
                                + ",subexpiry=" + contents.countHashesWithDeadline());
            }
        }
        return lines;
    }
}
