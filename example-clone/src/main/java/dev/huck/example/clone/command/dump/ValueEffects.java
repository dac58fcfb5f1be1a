package dev.huck.example.clone.command.dump;

import dev.huck.btree.ReadableBTree;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.rdb.RdbOutput;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashEffects;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.store.ReplicationEffects.ChangedKey;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends followers the whole values of keys, for a write that they can't repeat. A value above
 * {@link ReplicationEffects#maxValueBytes} is never built, and leaves a gap in the stream.
 */
final class ValueEffects {
    private static final byte[] EMPTY = {};

    private final Database database;
    private final ReplicationEffects effects;
    private final boolean isVersion5;

    ValueEffects(Database database, boolean isVersion5) {
        this.database = database;
        this.effects = database.effects();
        this.isVersion5 = isVersion5;
    }

    @Nullable
    StoredValue stored(ChangedKey changed) {
        return database.open(changed.database()).get(changed.key());
    }

    void add(List<ChangedKey> keys) {
        int selected = database.selected();
        Set<ByteBuffer> added = new HashSet<>();
        for (ChangedKey each : keys) {
            database.select(each.database());
            if (each.database() != selected || added.add(ByteBuffer.wrap(each.key()))) {
                add(each.key(), stored(each));
            }
        }
        database.select(selected);
    }

    private void add(byte[] key, @Nullable StoredValue value) {
        if (value == null) {
            effects.add("DEL", (Object) key);
        } else if (value.kind() == StoredValue.DataType.STRING) {
            addString(key, value.content(), value.deadline());
        } else if (isVersion5 || value.firstFieldDeadline() == ExpiryIndex.NONE) {
            addPayload(key, value);
        } else {
            // Redis and Valkey can't load each other's payloads of such a hash.
            HashEffects.addWhole(database, key, value);
        }
    }

    private void addString(byte[] key, byte[] string, long deadline) {
        if (string.length <= effects.maxValueBytes()) {
            effects.add(set(key, string, deadline));
        } else {
            effects.skip(set(key, EMPTY, deadline), string.length);
        }
    }

    private static Command set(byte[] key, byte[] string, long deadline) {
        return deadline == ExpiryIndex.NONE
                ? Command.of("SET", key, string)
                : Command.of("SET", key, string, "PXAT", deadline);
    }

    private void addPayload(byte[] key, StoredValue value) {
        ReadableBTree elements = database.elements().entries();
        RdbFormat oldest = RdbValueWriter.oldestFormat(value, elements);
        RdbFormat format = !isVersion5 && oldest.equals(RdbFormat.DEFAULT) ? RdbFormat.REDIS_7_0 : oldest;
        Consumer<RdbOutput> content = out -> RdbValueWriter.write(value, elements, format, type -> {
            out.writeByte(type);
            return out;
        });
        // Measuring the payload takes as long as building it, so an estimate decides in the usual case.
        long length = database.estimatedBytes(value) <= effects.maxValueBytes() ? 0 : DumpPayload.lengthOf(content);
        if (length <= effects.maxValueBytes()) {
            effects.add(restore(key, value.deadline(), DumpPayload.of(format, content)));
        } else {
            effects.skip(restore(key, value.deadline(), EMPTY), length);
        }
    }

    private static Command restore(byte[] key, long deadline, byte[] payload) {
        return Command.of("RESTORE", key, Math.max(0, deadline), payload, "REPLACE", "ABSTTL");
    }
}
