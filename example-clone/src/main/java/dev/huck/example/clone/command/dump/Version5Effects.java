package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReplicationEffects.ChangedKey;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import java.util.List;

/**
 * The effects that differ under command version 5, which sends many whole values. They must keep their bytes, because the stream
 * is replicated state, and nodes of the release with that version build it too.
 */
final class Version5Effects {
    /** A larger result is computed again by the follower. */
    private static final long MAX_RESTORED_BYTES = 16 << 20;

    private final Database database;
    private final ValueEffects values;

    Version5Effects(Database database) {
        this.database = database;
        this.values = new ValueEffects(database, true);
    }

    ValueEffects values() {
        return values;
    }

    /** Adds the effects of a command, and returns false if they are the same in all versions. */
    boolean add(Command command, List<ChangedKey> keys) {
        switch (command.name()) {
            case "xack", "xackdel", "xdelex", "xgroup" -> database.effects().add(command);
            case "set" -> {
                if (command.count() == 2) {
                    return false;
                }
                values.add(keys);
            }
            case "setex", "psetex", "pfmerge", "restore" -> values.add(keys);
            case "sort",
                    "zrangestore",
                    "zunionstore",
                    "zinterstore",
                    "geosearchstore",
                    "georadius",
                    "georadiusbymember" -> {
                StoredValue result = keys.isEmpty() ? null : values.stored(keys.get(0));
                if (result == null || database.estimatedBytes(result) <= MAX_RESTORED_BYTES) {
                    values.add(keys);
                } else {
                    database.effects().add(command);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }
}
