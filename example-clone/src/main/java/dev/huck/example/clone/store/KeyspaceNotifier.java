package dev.huck.example.clone.store;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace notifications in log order. The replicated setting {@code notify-keyspace-events} selects the
 * events. Few commands send notifications themselves: the database reports which keys a command changes, and
 * {@code KeyspaceEventNames} supplies the Redis event names.
 */
public final class KeyspaceNotifier {
    /** The event classes that the alias {@code A} stands for, in the order in which Redis shows them. */
    private static final String ALL_CLASSES = "g$lshzxetd";

    private static final String DISPLAY_ORDER = ALL_CLASSES + "nKEm";

    /** A command that changes more keys, as only {@code DEL} and {@code MSET} and their like do, sends its events in parts. */
    private static final int MAX_CHANGED_KEYS = 4096;

    private final Database database;
    private @Nullable RunningWrite current;

    /** The running write command and the keys that it has changed so far. */
    private record RunningWrite(
            Command command, Map<DatabaseKey, ChangedKey> changed, BiFunction<Command, EventSink, EventNamer> naming) {}

    private record DatabaseKey(int database, ByteBuffer name) {}

    /** A changed key and its value before the command. */
    private record ChangedKey(
            int database, byte[] key, @Nullable StoredValue before) {}

    /** Receives keyspace events. */
    public interface EventSink {
        /**
         * Receives one keyspace event.
         *
         * @param kind the letter of the event class in {@code notify-keyspace-events}
         */
        void event(char kind, String name, byte[] key);
    }

    /** Derives the keyspace events of one write command from the keys that the command changed. */
    public interface EventNamer {
        /** Reports the value of one key before and after the write. */
        void add(byte[] key, @Nullable StoredValue before, @Nullable StoredValue after);

        /** Called after all changed keys have been reported. */
        void finish();
    }

    KeyspaceNotifier(Database database) {
        this.database = database;
    }

    /** Validates a value of {@code notify-keyspace-events} and normalizes it to the form that Redis shows. */
    static String normalizeClasses(String letters) {
        String given = letters.replace("A", ALL_CLASSES);
        if (given.chars().anyMatch(letter -> DISPLAY_ORDER.indexOf(letter) < 0)) {
            throw ReplicatedSettings.invalidValue(
                    ReplicatedSettings.EVENTS, "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
        }
        StringBuilder shown = new StringBuilder();
        DISPLAY_ORDER
                .chars()
                .filter(letter -> given.indexOf(letter) >= 0)
                .forEach(letter -> shown.append((char) letter));
        return shown.toString().replace(ALL_CLASSES, "A");
    }

    boolean isEnabled() {
        return !database.settings().events().isEmpty();
    }

    /** Wraps a write handler so that notifications are published for the keys that the handler changes. */
    public WriteHandler around(WriteHandler handler, BiFunction<Command, EventSink, EventNamer> naming) {
        return (context, command, reply) -> {
            if (!isEnabled()) {
                handler.run(context, command, reply);
                return;
            }
            RunningWrite outer = current;
            RunningWrite run = new RunningWrite(command, new LinkedHashMap<>(), naming);
            current = run;
            try {
                handler.run(context, command, reply);
            } finally {
                current = outer;
            }
            send(context, run);
        };
    }

    /** Remembers the value of a key that the running command is about to change. */
    void beforeChange(WriteContext context, byte[] key) {
        RunningWrite run = current;
        if (run != null) {
            int number = database.selected();
            DatabaseKey name = new DatabaseKey(number, ByteBuffer.wrap(key));
            if (run.changed.size() >= MAX_CHANGED_KEYS && !run.changed.containsKey(name)) {
                send(context, run);
                run.changed.clear();
            }
            run.changed.computeIfAbsent(name, none -> new ChangedKey(number, key, database.peek(context, key)));
        }
    }

    /** Derives no events from the changes that the running command has made so far. The command sends its own. */
    public void skipDerivedEvents() {
        if (current != null) {
            current.changed.clear();
        }
    }

    private void send(WriteContext context, RunningWrite run) {
        int selected = database.selected();
        EventNamer events = run.naming.apply(run.command, (kind, event, key) -> send(context, kind, event, key));
        List<ChangedKey> changed = new ArrayList<>(run.changed.values());
        if (run.command.name().equals("move")) {
            sendMoveEvents(context, changed);
        } else {
            for (ChangedKey each : changed) {
                database.select(each.database);
                events.add(each.key, each.before, database.peek(context, each.key));
            }
            events.finish();
        }
        database.select(selected);
    }

    /**
     * Sends the events of {@code MOVE}, the only command that changes keys in two databases. The target key comes first
     * in the list.
     */
    private void sendMoveEvents(WriteContext context, List<ChangedKey> changed) {
        if (!changed.isEmpty()) {
            ChangedKey to = changed.get(0);
            database.select(to.database);
            send(context, 'n', "new", to.key);
            database.select(changed.get(1).database);
            send(context, 'g', "move_from", to.key);
            database.select(to.database);
            send(context, 'g', "move_to", to.key);
        }
    }

    /** Publishes the keyspace and keyevent messages for one event, if its class is enabled. */
    public void send(WriteContext context, char kind, String event, byte[] key) {
        String classes = database.settings().events();
        if (classes.indexOf(kind) < 0 && !(classes.startsWith("A") && ALL_CLASSES.indexOf(kind) >= 0)) {
            return;
        }
        if (classes.indexOf('K') >= 0) {
            context.publish(channel("__keyspace@" + database.selected() + "__:", key), bytes(event));
        }
        if (classes.indexOf('E') >= 0) {
            context.publish(channel("__keyevent@" + database.selected() + "__:", bytes(event)), key);
        }
    }

    private static byte[] channel(String prefix, byte[] name) {
        return ByteBuffer.allocate(prefix.length() + name.length)
                .put(bytes(prefix))
                .put(name)
                .array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
