package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.command.support.Fence;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.KeyspaceChecksum;
import dev.huck.example.clone.store.KeyspaceSnapshotFormat;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The new copy that {@code follow} loads into a group, as replicated state. The copy goes into hidden databases, and replaces the
 * old data once it is complete. If memory does not hold both, the old data is dropped, and clients get {@code LOADING} until then.
 */
public final class StandbyCopy {
    /** What the visible data is. */
    public enum State {
        /** No new copy is being loaded. */
        NONE("none"),
        /** The visible data is an earlier copy of the same source. */
        RENEWING("renewing"),
        /** The visible data is something else, which the operator wants to be replaced. */
        REPLACING("replacing"),
        /** The visible data is the incomplete new copy. */
        LOADING("loading");

        /** The name in {@code IMPORT STATUS} and in snapshots. */
        public final String title;

        State(String title) {
            this.title = title;
        }

        public static State of(String title) {
            return valueOf(title.toUpperCase(Locale.ROOT));
        }

        /** Whether the new copy is in the hidden databases. */
        public boolean isHidden() {
            return this == RENEWING || this == REPLACING;
        }
    }

    private static final String REASON = "this cluster is loading a copy of its source, and has no whole one";

    private static final String PART = "standby copy";

    /** A step's commands are in memory several times while they run, and short keys take more space in a tree. */
    private static final int STEP_COPIES = 4;

    private final Database database;
    private final ScriptCommands scripts;
    private final ReadOnlyMode readOnly;
    private final ReplicationStream stream;
    private CommandTable commands = CommandTable.EMPTY;

    /** Any thread may read the state. */
    private volatile State state = State.NONE;

    /** Why the visible copy can't be continued, while the import's progress belongs to the hidden one. */
    private String keptFailure = "";

    /** The source's time up to which the dropped copy had all writes; 0 if unknown. */
    private long droppedMillis;

    // The program stores these texts for its later runs.
    private String source = "";
    private String warning = "";

    StandbyCopy(Database database, ScriptCommands scripts, ReadOnlyMode readOnly, ReplicationStream stream) {
        this.database = database;
        this.scripts = scripts;
        this.readOnly = readOnly;
        this.stream = stream;
    }

    void setCommandTable(CommandTable table) {
        commands = table;
    }

    /** Thread-safe. */
    public State state() {
        return state;
    }

    /** Thread-safe. */
    public Optional<String> notReadyReason() {
        return state == State.LOADING ? Optional.of(REASON) : Optional.empty();
    }

    /** Returns what {@code follow} has recorded about the source; empty if nothing. */
    public String source() {
        return source;
    }

    void setSource(String text) {
        source = text;
    }

    String warning() {
        return warning;
    }

    void setWarning(String text) {
        warning = text;
    }

    long droppedMillis() {
        return droppedMillis;
    }

    /** Wraps a write handler so that it is refused while there is no whole copy. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (state != State.NONE) {
                admit(context, command);
            }
            handler.run(context, command, reply);
        };
    }

    /** Like {@link #around}, for a read. */
    public ReadHandler aroundRead(ReadHandler handler) {
        return (context, command, reply) -> {
            if (state == State.LOADING) {
                admit(context, command);
            }
            handler.run(context, command, reply);
        };
    }

    private void admit(ReadContext context, Command command) {
        if (command.name().equals(ReplicationCommands.PING)) {
            requireFollowable();
        } else if (!(context instanceof ReadOnlyMode.ImportContext)) {
            CommandSpec spec = commands.spec(command);
            if (spec == null || !spec.flags().contains("admin")) {
                requireWhole();
            }
        }
    }

    /** Without a stream, no follower gets the steps of an incomplete copy, or continues across the swap. Thread-safe. */
    void requireFollowable() {
        if (state != State.NONE) {
            throw new CommandException("LOADING this standby can be followed once its new copy is complete");
        }
    }

    /** Throws {@code LOADING} if the visible data is incomplete. */
    void requireWhole() {
        if (state == State.LOADING) {
            throw new CommandException("LOADING " + REASON);
        }
    }

    /**
     * Begins a new copy, and discards an incomplete one.
     *
     * @param wanted {@link State#LOADING} if the visible data is not worth keeping
     * @param failure why the visible copy can't be continued; empty if it can
     */
    void begin(WriteContext context, State wanted, String failure) throws IOException {
        keptFailure = state.isHidden() ? keptFailure : failure;
        database.createHidden();
        scripts.discardHiddenLibraries();
        stream.end(context);
        if (wanted == State.LOADING) {
            reveal(context);
        }
        state = wanted;
    }

    /** Whether the visible data has to make room for a step of the hidden copy. */
    boolean lacksRoomFor(long stepBytes) {
        if (!state.isHidden()) {
            return false;
        }
        long needed = STEP_COPIES * stepBytes;
        return !database.memoryGuard().hasAmpleRoomFor(needed)
                || (database.dataLimit() != 0 && database.estimatedBytes() + needed > database.dataLimit());
    }

    /** Drops the visible data, which had the source's writes up to the given time, in favour of the incomplete copy. */
    void dropVisible(WriteContext context, long sourceMillis) throws IOException {
        reveal(context);
        droppedMillis = sourceMillis;
        state = State.LOADING;
    }

    /** Lets clients use the new copy, which is whole now. */
    void complete(WriteContext context) throws IOException {
        if (state.isHidden()) {
            reveal(context);
        }
        droppedMillis = 0;
        state = State.NONE;
    }

    /** The flush tells watching, caching and blocked clients, and forgets the unconfirmed pops. */
    private void reveal(WriteContext context) throws IOException {
        commands.run(
                new RedisImportStepRunner.NonExpiringContext(context), Command.of("flushall"), new DiscardingReply());
        database.revealHidden(context);
        if (!database.settings().shard().exists()) { // A shard's functions are a copy of the shared state.
            scripts.exchangeLibraries();
        }
        scripts.discardHiddenLibraries();
        keptFailure = "";
        readOnly.setFence(Fence.NONE); // The data comes back.
    }

    /** Discards the hidden copy, and returns why the visible one can't be continued; empty if it can. */
    String discardHidden() {
        String failure = keptFailure;
        database.discardHidden();
        scripts.discardHiddenLibraries();
        source = state == State.REPLACING ? "" : source;
        keptFailure = "";
        state = State.NONE;
        return failure;
    }

    String keptFailure() {
        return keptFailure;
    }

    /** Forgets everything but the visible data, because the import has ended. */
    void reset() {
        if (state == State.LOADING) {
            stream.onWritesLost();
        }
        discardHidden();
        droppedMillis = 0;
        source = "";
        warning = "";
    }

    /** Lets commands work on the hidden copy, or on the visible one again. Each call must change that. */
    void useHidden(boolean uses) {
        database.useHidden(uses);
        scripts.exchangeLibraries();
    }

    /** Returns a part of a snapshot; null if all state is at its default. */
    @Nullable
    Snapshot capture() {
        if (state == State.NONE && source.isEmpty() && warning.isEmpty()) {
            return null;
        }
        long millis = droppedMillis;
        String[] texts = {state.title, keptFailure, source, warning};
        Snapshot libraries = scripts.captureHiddenLibraries();
        Database.CapturedDatabases hidden = state.isHidden() ? captureHidden() : null;
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                out.writeLong(millis);
                for (String text : texts) {
                    out.writeUTF(text);
                }
                if (hidden != null) {
                    KeyspaceSnapshotFormat.writeDatabases(hidden, out);
                    libraries.writeTo(out);
                }
            }

            @Override
            public void discard() {
                if (hidden != null) {
                    hidden.release();
                }
            }
        };
    }

    /** As in {@link RedisImportProgress#addTo}, the words of a failure are left out. */
    ComparableState comparableState() {
        List<Object> fields = List.of(state.title, droppedMillis, keptFailure.isEmpty(), source, warning);
        ComparableState own = checksum -> checksum.part(PART).add(fields.toString());
        if (!state.isHidden()) {
            return own;
        }
        Snapshot libraries = scripts.captureHiddenLibraries();
        return ComparableState.allOf(List.of(
                own,
                checksum -> checksum.part(PART).addBytesOf(libraries),
                KeyspaceChecksum.of(captureHidden(), any -> PART)));
    }

    private Database.CapturedDatabases captureHidden() {
        database.useHidden(true);
        try {
            return database.capture();
        } finally {
            database.useHidden(false);
        }
    }

    void restore(DataInput in) throws IOException {
        droppedMillis = in.readLong();
        state = State.of(in.readUTF());
        keptFailure = in.readUTF();
        source = in.readUTF();
        warning = in.readUTF();
        if (state.isHidden()) {
            database.createHidden();
            database.useHidden(true);
            KeyspaceSnapshotFormat.readDatabases(in, database);
            database.useHidden(false);
            scripts.restoreHiddenLibraries(in);
        }
    }
}
