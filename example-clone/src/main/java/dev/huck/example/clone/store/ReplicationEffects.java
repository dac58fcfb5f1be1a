package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the commands that give a follower the changes of the running write or tick. A follower runs them on the same data, but at
 * another time, and never expires a key by itself. Records nothing while the group has no replication stream.
 */
public final class ReplicationEffects {
    /** A value is in memory up to four times while its effect is built. */
    private static final int VALUE_HEAP_DIVISOR = 32;

    private static final long MIN_VALUE_LIMIT_BYTES = 256 << 10;
    private static final long MAX_VALUE_BYTES = 256 << 20;

    /** Takes each effect at once, so that the effects of a long transaction or script do not pile up. */
    public interface Sink {
        void add(int database, Command command);

        /** See {@link ReplicationEffects#addUncopied}. */
        void add(int database, String name, List<List<ByteBuffer>> arguments);

        /** See {@link ReplicationEffects#skip}. */
        void skip(int database, Command withEmptyValue, long valueBytes);

        /** Returns a task that takes back the effects from now on. It can be run until the write ends. */
        Runnable savepoint();
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record ChangedKey(int database, byte[] key) {}

    private final Database database;

    /** The keys that the innermost running command has changed. */
    private final List<ChangedKey> changed = new ArrayList<>();

    private @Nullable Sink sink;
    private boolean isDescribed;
    private boolean needsResult;

    ReplicationEffects(Database database) {
        this.database = database;
    }

    public boolean isRecording() {
        return sink != null;
    }

    public void begin(Sink receiver) {
        sink = receiver;
    }

    public void end() {
        sink = null;
        endCommand();
    }

    /** See {@link Sink#savepoint}. */
    Runnable savepoint() {
        return sink == null ? () -> {} : sink.savepoint();
    }

    /** Adds a command for the selected database, if a recording is in progress. */
    public void add(String name, Object... arguments) {
        if (sink != null) {
            add(Command.of(name, arguments));
        }
    }

    public void add(Command command) {
        if (sink != null) {
            sink.add(database.selected(), command);
        }
    }

    /**
     * Adds a command with long arguments, which are in memory already and are not copied.
     *
     * @param arguments the pieces of each argument, whose bytes must not change until the write ends
     */
    public void addUncopied(String name, List<List<ByteBuffer>> arguments) {
        if (sink != null) {
            sink.add(database.selected(), name, arguments);
        }
    }

    /** Returns the size of the largest value that may be copied or dumped for an effect. It is the same on every node. */
    public long maxValueBytes() {
        long heap = database.settings().heapSize();
        return heap == 0
                ? MAX_VALUE_BYTES
                : Math.min(MAX_VALUE_BYTES, Math.max(MIN_VALUE_LIMIT_BYTES, heap / VALUE_HEAP_DIVISOR));
    }

    /**
     * Leaves a gap in the stream, in place of an effect whose value exceeds {@link #maxValueBytes}. Followers then take a new dump.
     * The gap is as long as the effect, so the offsets stay those of a node of an earlier release, which has built the effect.
     *
     * @param withEmptyValue the effect, with an empty argument in place of the value
     * @param valueBytes the exact length of that argument
     */
    public void skip(Command withEmptyValue, long valueBytes) {
        if (sink != null) {
            sink.skip(database.selected(), withEmptyValue, valueBytes);
        }
    }

    /**
     * Like {@link #skip}, with a gap of any length. Only for entries of {@link CommandVersionGate#REDIS_8_VERSION} or later: an
     * earlier entry needs {@link #skip}, or a replication ID and offset would mean other bytes at a released node.
     */
    public void abandon() {
        skip(Command.of("gap", ""), 0);
    }

    /** Like {@link #add(String, Object...)}, for a command that stands for all changes of the running command. */
    public void describe(String name, Object... arguments) {
        isDescribed = isRecording();
        add(name, arguments);
    }

    /** Whether a recording is in progress, in an entry whose effects need not be those of command version 5. */
    public boolean isRecordingRedis8(ReadContext context) {
        return isRecording() && !CommandVersionGate.isBeforeRedis8(context);
    }

    /**
     * Says that a follower could get another result from the running command, and so needs the values of the keys that the command
     * changes. Command version 5 ignores this.
     */
    public void sendResult() {
        if (isRecording()) {
            needsResult = true;
        }
    }

    public boolean needsResult() {
        return needsResult;
    }

    void onKeyChanged(byte[] key) {
        if (isRecording()) {
            changed.add(new ChangedKey(database.selected(), key));
        }
    }

    void onKeyRemoved(byte[] key) {
        if (isRecording()) {
            add("DEL", (Object) key);
        }
    }

    /** Describes the changed fields of a hash, once for each command. */
    void onHashChanged(WriteContext context, byte[] key, HashValue hash) {
        if (isRecording() && !isDescribed) {
            HashEffects.describeChanges(this, key, hash, CommandVersionGate.isBeforeRedis8(context));
            isDescribed = true;
        }
    }

    /** Returns the keys that the running command has changed; none if it has described its changes. */
    public List<ChangedKey> undescribedKeys() {
        return isDescribed ? List.of() : changed;
    }

    /** Forgets the changed keys, once the running command has all its effects. */
    public void endCommand() {
        changed.clear();
        isDescribed = false;
        needsResult = false;
    }
}
