package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Gives the keys and hash fields whose TTL was set on a doubtful time their full TTL when that time is corrected. */
public final class TtlCorrector {
    private final Database database;
    private MovableDeadlines deadlines = new MovableDeadlines();

    TtlCorrector(Database database) {
        this.database = database;
    }

    /** A lead means that the clocks were set back, which may have been the mistake. */
    private static boolean isInDoubt(WriteContext context) {
        return !context.isTimeConfirmed() || context.leadNanos() > 0;
    }

    /** Takes note of a deadline that the running command has computed from a TTL, and not been given as a date. */
    public void onTtl(WriteContext context, long deadline) {
        if (isInDoubt(context) && context.version() >= CommandVersionGate.HUCK_2_VERSION) {
            deadlines.add(deadline);
            deadlines.removeBefore(ExpiryIndex.now(context));
        }
    }

    /** Moves the deadlines. A moved deadline triggers neither {@code WATCH} nor a notification. */
    public void correct(WriteContext context, TimeCorrection correction) {
        if (correction.wallNanos() > 0 && !deadlines.isEmpty()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(correction.wallNanos()) + 1;
            deadlines.removeBefore(
                    TimeUnit.NANOSECONDS.toMillis(context.nanos() - context.leadNanos() - correction.wallNanos()));
            for (int number = 0; number < Database.COUNT; number++) {
                DatabaseContents contents = database.contents(number);
                if (contents != null) {
                    database.select(number);
                    contents.keys.flushWrites();
                    moveKeys(contents, millis);
                    moveFields(context, contents, millis);
                }
            }
            database.select(0);
            deadlines = deadlines.movedBy(millis);
        }
        if (!isInDoubt(context)) {
            deadlines = new MovableDeadlines();
        }
    }

    private void moveKeys(DatabaseContents contents, long millis) {
        List<byte[]> keys = new ArrayList<>();
        deadlines.ranges().forEach((first, last) -> keys.addAll(contents.deadlines.keysBetween(first, last)));
        for (byte[] key : keys) {
            StoredValue value = Objects.requireNonNull(contents.get(key));
            long moved = MovableDeadlines.move(value.deadline(), millis);
            contents.put(key, value.withDeadline(moved));
            database.effects().add("PEXPIREAT", key, moved);
        }
    }

    private void moveFields(WriteContext context, DatabaseContents contents, long millis) {
        for (byte[] key : contents.fieldDeadlines.keysBetween(0, Long.MAX_VALUE)) {
            StoredValue value = Objects.requireNonNull(contents.get(key));
            HashValue hash = database.hash(context, value);
            if (hash.moveDeadlines(deadlines::contains, millis)) {
                database.effects().onHashChanged(context, key, hash);
                database.effects().endCommand();
                contents.update(key, value, hash.content());
            }
        }
    }

    MovableDeadlines capture() {
        return deadlines.movedBy(0);
    }

    void restore(MovableDeadlines saved) {
        deadlines = saved;
    }
}
