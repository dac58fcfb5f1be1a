package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.WriteContext;
import java.util.Objects;

/**
 * Does what streams have {@linkplain StreamValue#scheduleAt scheduled}: removes expired idempotent IDs, and wakes
 * readers that wait to claim a pending entry. A reader that stays blocked schedules its next attempt itself.
 */
public final class StreamTimers {
    private final Database database;
    private final ReadyKeys readyKeys;

    public StreamTimers(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    /** Returns the time of day, in nanoseconds, at which {@link #tick} has work. The result is the same on every node. */
    public long nextTick() {
        long next = Long.MAX_VALUE;
        for (int number = 0; number < Database.COUNT; number++) {
            DatabaseContents contents = database.contents(number);
            next = contents == null
                    ? next
                    : Math.min(next, contents.streamDeadlines().next());
        }
        return next;
    }

    /** Visits a batch of the due streams of each database. */
    public void tick(WriteContext context) {
        int selected = database.selected();
        for (int number = 0; number < Database.COUNT; number++) {
            DatabaseContents contents = database.contents(number);
            if (contents != null) {
                database.select(number);
                tick(context, contents);
            }
        }
        database.select(selected);
    }

    private void tick(WriteContext context, DatabaseContents contents) {
        int removable = Database.EXPIRY_BATCH_SIZE;
        for (byte[] key : contents.streamDeadlines().expiredKeys(context, Database.EXPIRY_BATCH_SIZE)) {
            StoredValue old = Objects.requireNonNull(contents.get(key));
            StreamValue stream = StreamValue.of(database.elements(), old.content());
            IdempotentIds ids = stream.idempotentIds();
            removable -= ids.removeExpired(ExpiryIndex.now(context), removable);
            stream.unschedule();
            stream.scheduleAt(ids.nextExpiry());
            contents.update(key, old, stream.content());
            readyKeys.markReady(context, key, StoredValue.DataType.STREAM);
        }
    }
}
