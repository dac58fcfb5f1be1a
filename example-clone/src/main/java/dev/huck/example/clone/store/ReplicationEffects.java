package dev.huck.example.clone.store;

import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the commands that give a follower the changes of the running write or tick. A follower runs them on the same data, but at
 * another time, and never expires a key by itself. Records nothing while the group has no replication stream.
 */
public final class ReplicationEffects {
    /** A command for followers, with the database in which it runs. */
    public record Effect(int database, Command command) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record ChangedKey(int database, byte[] key) {}

    private final Database database;
    private final List<Effect> effects = new ArrayList<>();

    /** The keys that the innermost running command has changed. */
    private final List<ChangedKey> changed = new ArrayList<>();

    private boolean isRecording;
    private boolean isDescribed;

    ReplicationEffects(Database database) {
        this.database = database;
    }

    public boolean isRecording() {
        return isRecording;
    }

    public void begin() {
        effects.clear();
        isRecording = true;
    }

    /** Ends the recording, and returns a list that is valid until the next one. */
    public List<Effect> end() {
        isRecording = false;
        endCommand();
        return effects;
    }

    /** Adds a command for the selected database, if a recording is in progress. */
    public void add(String name, Object... arguments) {
        if (isRecording) {
            add(Command.of(name, arguments));
        }
    }

    public void add(Command command) {
        effects.add(new Effect(database.selected(), command));
    }

    /** Like {@link #add(String, Object...)}, for a command that stands for all changes of the running command. */
    public void describe(String name, Object... arguments) {
        isDescribed = isRecording;
        add(name, arguments);
    }

    void onKeyChanged(byte[] key) {
        if (isRecording) {
            changed.add(new ChangedKey(database.selected(), key));
        }
    }

    void onKeyRemoved(byte[] key) {
        if (isRecording) {
            add("DEL", (Object) key);
        }
    }

    /** Describes the changed fields by their values, because the follower still has the fields that have expired here. */
    void onHashChanged(byte[] key, HashValue hash) {
        if (!isRecording) {
            return;
        }
        List<Object> stored = new ArrayList<>(List.of(key));
        List<Object> removed = new ArrayList<>(List.of(key));
        Map<Long, List<byte[]>> byDeadline = new TreeMap<>();
        for (byte[] field : hash.changedFields()) {
            byte[] value = hash.get(field);
            if (value == null) {
                removed.add(field);
                continue;
            }
            stored.addAll(List.of(field, value));
            long deadline = hash.deadline(field);
            if (deadline != ExpiryIndex.NONE) {
                byDeadline.computeIfAbsent(deadline, none -> new ArrayList<>()).add(field);
            }
        }
        if (stored.size() > 1) {
            describe("HSET", stored.toArray());
        }
        byDeadline.forEach((deadline, fields) -> describe(
                "HPEXPIREAT",
                Stream.concat(Stream.of(key, deadline, "FIELDS", fields.size()), fields.stream())
                        .toArray()));
        if (removed.size() > 1) {
            describe("HDEL", removed.toArray());
        }
        isDescribed = true;
    }

    /** Returns the keys that the running command has changed; none if it has described its changes. */
    public List<ChangedKey> undescribedKeys() {
        return isDescribed ? List.of() : changed;
    }

    /** Forgets the changed keys, once the running command has all its effects. */
    public void endCommand() {
        changed.clear();
        isDescribed = false;
    }
}
