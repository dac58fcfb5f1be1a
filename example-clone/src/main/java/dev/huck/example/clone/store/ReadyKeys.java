package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the keys that have just received a list, a sorted set or stream entries, and wakes the commands that are
 * blocked on them. As in Redis 7.0, a woken command of an earlier version uses the key that became ready first, not the
 * key that it names first. All keys that a woken command can use became ready in the same log entry.
 */
public final class ReadyKeys {
    /** Beyond this size of {@link #appeared}, only the keys on which a command is blocked are added. */
    private static final long MAX_BYTES = 4 << 20;

    private static final int KEY_OVERHEAD_BYTES = 128;

    /** The keys that became ready in the current log entry, each with its position in that order. */
    private final Map<ByteBuffer, Integer> appeared = new HashMap<>();

    private final Database database;
    private long index;
    private long appearedBytes;
    private boolean inTransaction;

    public ReadyKeys(Database database) {
        this.database = database;
    }

    /** Marks a key as ready because the key was created, or because its stream has changed. */
    public void markReady(WriteContext context, byte[] key, StoredValue.DataType kind) {
        if (kind == StoredValue.DataType.LIST
                || kind == StoredValue.DataType.ZSET
                || kind == StoredValue.DataType.STREAM) {
            resetForNewEntry(context);
            if (CommandVersionGate.isBeforeRedis74(context)
                    && (appearedBytes < MAX_BYTES || isAwaited(context, key))
                    && appeared.putIfAbsent(ByteBuffer.wrap(topic(StoredValue.DataType.STRING, key)), appeared.size())
                            == null) {
                appearedBytes += KEY_OVERHEAD_BYTES + key.length;
            }
            signal(context, database.selected(), kind, key);
        }
    }

    private boolean isAwaited(WriteContext context, byte[] key) {
        return context.isAwaited(topic(StoredValue.DataType.LIST, key))
                || context.isAwaited(topic(StoredValue.DataType.ZSET, key))
                || context.isAwaited(topic(StoredValue.DataType.STREAM, key));
    }

    /**
     * Wakes the commands that are blocked on a key. All readers of a stream are woken, because each reader may wait for
     * different entries.
     */
    static void signal(WriteContext context, int database, StoredValue.DataType kind, byte[] key) {
        if (kind == StoredValue.DataType.STREAM) {
            context.signalAll(topic(database, kind, key));
        } else {
            context.signal(topic(database, kind, key));
        }
    }

    /**
     * Returns the topic on which commands block for a key. The topic includes the type, so that a client blocked on a
     * list does not delay clients blocked on a sorted set at the same key.
     */
    public byte[] topic(StoredValue.DataType kind, byte[] key) {
        return topic(database.selected(), kind, key);
    }

    private static byte[] topic(int database, StoredValue.DataType kind, byte[] key) {
        return ByteBuffer.allocate(2 + key.length)
                .put((byte) database)
                .put((byte) kind.code)
                .put(key)
                .array();
    }

    /**
     * Blocks a command until one of the topics is signalled, or until its database is flushed or swapped
     * ({@link #signalDatabaseReplaced}).
     */
    public boolean await(WriteContext context, Duration timeout, byte[]... topics) {
        byte[][] all = Arrays.copyOf(topics, topics.length + 1);
        all[topics.length] = new byte[] {(byte) database.selected()};
        return context.await(timeout, all);
    }

    /**
     * Wakes all commands that are blocked in a database, because a flush or swap may have created or deleted any key.
     */
    public static void signalDatabaseReplaced(WriteContext context, int database) {
        context.signalAll(new byte[] {(byte) database});
    }

    private void resetForNewEntry(WriteContext context) {
        if (context.index() != index) {
            index = context.index();
            appeared.clear();
            appearedBytes = 0;
        }
    }

    /**
     * Returns the number of keys that became ready before this key in the current log entry, or
     * {@code Integer.MAX_VALUE} if this key did not become ready.
     */
    public int readyOrder(WriteContext context, byte[] key) {
        resetForNewEntry(context);
        return appeared.getOrDefault(ByteBuffer.wrap(topic(StoredValue.DataType.STRING, key)), Integer.MAX_VALUE);
    }

    /** Marks the start or end of a transaction, inside which no command blocks. */
    public void inTransaction(boolean begins) {
        inTransaction = begins;
    }

    public boolean inTransaction() {
        return inTransaction;
    }
}
