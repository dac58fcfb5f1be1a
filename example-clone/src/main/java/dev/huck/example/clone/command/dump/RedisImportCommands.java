package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.command.support.Fence;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisApplier;
import java.io.DataInput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code IMPORT} commands, the server side of {@code bin/clone import} and {@code follow}. During an import the
 * cluster behaves like a Redis replica: it refuses other writes, and hides expired keys without removing them.
 */
public final class RedisImportCommands {
    /**
     * The start of the ID of a run that imports functions into the default group of a cluster with shards. That group refuses
     * any other run, which would bring keys.
     */
    public static final String SHARED_RUN_PREFIX = "shared-";

    /** The maximum length of a step's note, which has a position for each master of a Redis Cluster. */
    public static final int MAX_NOTE_BYTES = 20_000;

    /** In a step, deletes the keys from one slot to another, as a flush of one shard of the source has. */
    public static final String FLUSH_SLOTS = "flushslots";

    /** In a step, records a text about the source, for the program's later runs and for the followers of this cluster. */
    public static final String RECORD_SOURCE = "recordsource";

    /** In a step, records a warning that the switchover repeats. */
    public static final String RECORD_WARNING = "recordwarning";

    /**
     * The option of {@code IMPORT BEGIN} that begins a {@link StandbyCopy}: {@code COPY} or {@code REPLACE}, the run that
     * it takes over from, if any, and the text about the source. It is one argument, because log entries of earlier command
     * versions must get the same errors and help texts as before.
     */
    private static final Pattern COPY_OPTION = Pattern.compile("(COPY|REPLACE):([^:]*):(\\P{Cc}*)");

    private static final String NAME = "import";
    private static final int STATUS_FIELDS = 5;
    private static final int MAX_ARGUMENT_BYTES = 200;
    /** The maximum size of an import step, which is twice the maximum length of a string. */
    private static final int MAX_STEP_BYTES = 1 << 30;

    /** Any step may have the size of the heap divided by this number, because the data leaves more than that free. */
    private static final int SAFE_STEP_DIVISOR = 16;
    /** A step above the heap divided by this number does not fit into an empty cluster. */
    private static final int LARGEST_STEP_DIVISOR = 5;

    private final Database database;
    private final ScriptCommands scripts;
    private final ReadOnlyMode readOnly;
    private final StandbyCopy copy;
    private final RedisImportStepRunner steps;
    private CommandTable commands = CommandTable.EMPTY;
    private volatile RedisImportProgress progress = RedisImportProgress.NONE;

    public RedisImportCommands(
            Database database,
            ReadyKeys readyKeys,
            ScriptCommands scripts,
            ReadOnlyMode readOnly,
            ReplicationStream stream) {
        this.readOnly = readOnly;
        this.database = database;
        this.scripts = scripts;
        copy = new StandbyCopy(database, scripts, readOnly, stream);
        steps = new RedisImportStepRunner(database, readyKeys, copy);
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.container(NAME, "Commands with which bin/clone import and follow bring data in.");
        table.read(
                "import|status",
                arity(1),
                this::status,
                spec -> admin(spec).help("Returns how far an import has got."));
        table.write(
                "import|begin",
                arity(2, 3),
                this::begin,
                spec -> admin(spec)
                        .check(RedisImportCommands::checkBegin)
                        .flags("audit")
                        .help(
                                "Takes writes only from this run. Unless ANYWAY, the cluster has to be empty.",
                                "run",
                                "[ANYWAY]"));
        table.write(
                "import|resume",
                arity(3),
                this::resume,
                spec -> admin(spec)
                        .check(RedisImportCommands::checkRun)
                        .help("Lets a run take over from another, and returns the status.", "run", "earlier-run"));
        // The flush is a separate command because import steps are refused while memory is full.
        table.write(
                "import|flush",
                arity(2),
                this::flush,
                spec -> admin(spec)
                        .check(RedisImportCommands::checkRun)
                        .flags("audit")
                        .help("Deletes all keys and functions, before the first step of a run.", "run"));
        table.write(
                "import|step",
                arity(7),
                this::step,
                spec -> admin(spec)
                        .flags("denyoom")
                        .check(RedisImportCommands::checkStep)
                        .help(
                                "Takes a piece of the next step's commands, and with the last runs them.",
                                "run",
                                "step",
                                "note",
                                "offset",
                                "length",
                                "piece"));
        table.write(
                "import|end",
                arity(1, 2),
                this::end,
                spec -> admin(spec)
                        .tips("request_policy:all_groups")
                        .flags("audit")
                        .help("Ends an import, however far it has got: the cluster takes writes again.", "[run]"));
    }

    private static CommandSpec admin(CommandSpec spec) {
        return spec.flags("admin", "noscript");
    }

    /** Sets the table of the commands that an import step may contain. */
    public void setCommandTable(CommandTable table) {
        commands = table;
        copy.setCommandTable(table);
    }

    public StandbyCopy copy() {
        return copy;
    }

    /**
     * Handles {@code IMPORT STATUS} as a linearizable read, whatever the node's consistency setting is. Returns false
     * for other commands.
     */
    public boolean route(Applier applier, Command command) {
        if (!command.name().equals(NAME)) {
            return false;
        } else if (command.count() != 1 || !command.is(0, "status")) {
            checkVersion(applier.caller(), command);
            return false;
        }
        // Only this read reports the command version, because the replies of log entries must stay as they were.
        int version = applier.caller().version();
        RedisApplier.of(applier)
                .readHere(
                        (context, same, reply) -> {
                            Map<String, String> ofCopy = version != 0 && version < CommandVersionGate.REDIS_8_VERSION
                                    ? Map.of()
                                    : copyFields();
                            reply.map(STATUS_FIELDS + 1 + ofCopy.size());
                            writeStatusFields(reply);
                            reply.text("command-version");
                            reply.integer(version);
                            ofCopy.forEach((name, value) -> {
                                reply.text(name);
                                reply.text(value);
                            });
                        },
                        command);
        return true;
    }

    private Map<String, String> copyFields() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("new-copy", copy.state().title);
        fields.put("old-copy-failure", copy.keptFailure());
        fields.put("source", copy.source());
        fields.put("warning", copy.warning());
        return fields;
    }

    @SuppressWarnings("ReferenceEquality")
    private static void checkVersion(Caller caller, Command command) {
        if (caller != Caller.NONE && isCopy(command) && caller.version() < CommandVersionGate.REDIS_8_VERSION) {
            throw caller.version() == 0
                    ? new CommandException("LOADING this node does not know the cluster's command version yet")
                    : CommandException.syntax();
        }
    }

    private static boolean isCopy(Command command) {
        return command.count() == 3
                && command.is(0, "begin")
                && command.length(2) <= MAX_NOTE_BYTES
                && COPY_OPTION.matcher(command.string(2)).matches();
    }

    /** Whether an {@code IMPORT} command may write in the default group of a cluster with shards. */
    public static boolean isForSharedState(Command command) {
        return command.count() > 1
                ? command.string(1).startsWith(SHARED_RUN_PREFIX)
                : command.count() == 1 && command.is(0, "end");
    }

    /** Whether an {@code IMPORT} command may change more than the progress of the import. */
    public boolean mayChangeData(Command command) {
        return command.is(0, "flush")
                || (command.count() == 7
                        && (command.length(6) > 0 || copy.state().isHidden()))
                || (isActive() && isCopy(command));
    }

    /** Whether an import is in progress. Any thread may ask. */
    public boolean isActive() {
        return progress.isActive();
    }

    /** See {@link RedisImportProgress#sourceMillis}. */
    long sourceMillis() {
        return copy.state() == StandbyCopy.State.LOADING ? copy.droppedMillis() : progress.sourceMillis();
    }

    /** Returns how old the newest moment is up to which this group has all writes of a followed Huck cluster. */
    public OptionalLong lagMillis() {
        long upTo = sourceMillis();
        return upTo == 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, System.currentTimeMillis() - upTo));
    }

    private static void checkRun(Command command) {
        if (command.length(1) == 0 || command.length(1) > MAX_ARGUMENT_BYTES) {
            throw CommandException.syntax();
        }
    }

    private static void checkBegin(Command begin) {
        checkRun(begin);
        if (begin.count() == 3 && !begin.is(2, "anyway") && !isCopy(begin)) {
            throw CommandException.syntax();
        }
    }

    private static void checkStep(Command step) {
        checkRun(step);
        long offset = step.integer(4);
        long length = step.integer(5);
        if (length > MAX_STEP_BYTES) {
            throw new CommandException("ERR a command or transaction of more than 1 GB can't be imported");
        } else if (step.integer(2) < 1
                || step.length(3) > MAX_NOTE_BYTES
                || offset < 0
                || offset > length
                || step.length(6) > length - offset) {
            throw CommandException.syntax();
        }
    }

    private void status(ReadContext context, Command command, Reply reply) {
        reply.map(STATUS_FIELDS);
        writeStatusFields(reply);
    }

    private void writeStatusFields(Reply reply) {
        reply.text("run");
        reply.text(progress.run());
        reply.text("step");
        reply.integer(progress.step());
        reply.text("note");
        reply.text(progress.note());
        reply.text("failure");
        reply.text(progress.failure());
        reply.text("has-data");
        reply.integer(hasData() ? 1 : 0);
    }

    private boolean hasData() {
        return scripts.hasLibraries()
                || IntStream.range(0, Database.COUNT)
                        .mapToObj(database::contents)
                        .anyMatch(contents -> contents != null && contents.keys.size() > 0);
    }

    private void begin(WriteContext context, Command command, Reply reply) throws IOException {
        if (isCopy(command) && CommandVersionGate.isBeforeRedis8(context)) {
            throw CommandException.syntax();
        }
        // If the run ID is already current, this command is a retry and changes nothing.
        boolean isRetry = progress.run().equals(command.string(1));
        if (!isRetry
                && context.version() >= CommandVersionGate.HUCK_2_VERSION
                && database.settings().evicts()) {
            throw new CommandException("ERR " + ReplicatedSettings.EVICTS_COPY);
        } else if (!isRetry && isCopy(command)) {
            beginCopy(context, command);
        } else if (!isRetry) {
            if (command.count() == 2 && (isActive() || hasData())) {
                throw new CommandException("INUSE the cluster has data, or another import has begun");
            }
            progress = RedisImportProgress.NONE.withRun(command.string(1));
            copy.reset();
            readOnly.setFence(Fence.NONE); // The data comes back.
        }
        reply.ok();
    }

    /** Names the earlier run, so that it deletes nothing in a cluster that has just been promoted. */
    private void beginCopy(WriteContext context, Command command) throws IOException {
        Matcher option = COPY_OPTION.matcher(command.string(2));
        boolean replaces = option.matches() && option.group(1).equals("REPLACE");
        if (!progress.run().equals(option.group(2))) {
            throw new CommandException("INUSE the import has ended, or another run has taken over");
        } else if (!replaces && !isActive() && hasData()) {
            throw new CommandException("INUSE the cluster has data, or another import has begun");
        }
        boolean isWhole =
                isActive() ? copy.state().isHidden() || !progress.note().isEmpty() : replaces;
        StandbyCopy.State hidden = replaces || copy.state() == StandbyCopy.State.REPLACING
                ? StandbyCopy.State.REPLACING
                : StandbyCopy.State.RENEWING;
        copy.begin(context, isWhole ? hidden : StandbyCopy.State.LOADING, progress.failure());
        copy.setSource(option.group(3));
        if (replaces) {
            copy.setWarning("");
        }
        // The note goes on describing the visible copy.
        progress = new RedisImportProgress(command.string(1), 0, progress.note(), "", null);
    }

    private void resume(WriteContext context, Command command, Reply reply) {
        if (isActive() && progress.run().equals(command.string(2))) {
            progress = progress.withRun(command.string(1));
            if (copy.state().isHidden()) { // The new run continues the visible copy.
                progress = progress.failed(copy.discardHidden());
            }
        } else if (!progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE the import has ended, or another run has taken over");
        }
        status(context, command, reply);
    }

    private void flush(WriteContext context, Command command, Reply reply) throws IOException {
        if (!progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE the import has ended, or another run has taken over");
        } else if (copy.state() != StandbyCopy.State.NONE) {
            dropOldCopy(context);
            reply.ok();
            return;
        } else if (progress.step() > 0) { // This flush is a delayed duplicate that arrived after the first step.
            throw new CommandException("STALE this is not what the import needs next; see IMPORT STATUS");
        }
        WriteContext own = new RedisImportStepRunner.NonExpiringContext(context);
        if (!database.settings().shard().exists()) { // A shard's functions are a copy of the shared state.
            commands.run(own, Command.of("function", "flush"), new DiscardingReply());
        }
        commands.run(own, Command.of("flushall"), reply);
    }

    private void dropOldCopy(WriteContext context) throws IOException {
        if (copy.state().isHidden()) {
            copy.dropVisible(context, progress.sourceMillis());
            progress = progress.withoutNote();
        }
    }

    /** Drops the old copy if the step needs its memory, and refuses a step that could exhaust the heap. */
    private void makeRoom(WriteContext context, long length) throws IOException {
        long heap = database.settings().heapSize();
        boolean canFit = heap == 0 || length <= heap / LARGEST_STEP_DIVISOR;
        if (canFit && copy.lacksRoomFor(length)) {
            dropOldCopy(context);
        }
        if (heap != 0
                && length > heap / SAFE_STEP_DIVISOR
                && !database.memoryGuard().hasAmpleRoomFor(2 * length)) {
            throw new CommandException("ERR a value or transaction of " + (length >> 20)
                    + " MB is too large for what is free of this cluster's heap of " + (heap >> 20) + " MB");
        }
    }

    private void step(WriteContext context, Command command, Reply reply) throws IOException {
        long offset = command.integer(4);
        if (!progress.run().equals(command.string(1))
                || !progress.failure().isEmpty()
                || command.integer(2) != progress.step() + 1
                || (offset != 0 && offset != progress.received())) {
            throw new CommandException("STALE this is not what the import needs next; see IMPORT STATUS");
        }
        if (offset == 0 && !CommandVersionGate.isBeforeRedis8(context)) {
            makeRoom(context, command.integer(5));
        }
        progress = progress.withFragment(command.bytes(6), offset == 0);
        if (progress.received() == command.integer(5)) {
            byte[] all = progress.joined();
            progress = progress.withRun(progress.run());
            String failure = steps.run(context, all, commands);
            if (failure != null) {
                progress = progress.failed(failure);
                reply.error("ERR " + failure);
                return;
            }
            String note = command.string(3);
            if (!note.isEmpty()) { // Only a whole copy has a position in its source.
                copy.complete(context);
            }
            progress = progress.next(copy.state().isHidden() ? progress.note() : note);
        }
        reply.ok();
    }

    private void end(WriteContext context, Command command, Reply reply) {
        if (isActive() && command.count() == 2 && !progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE another run has taken over");
        } else if (command.count() == 2 && copy.state() == StandbyCopy.State.LOADING) {
            // The old copy may have been dropped since promote has looked.
            throw new CommandException("ERR the cluster has no whole copy: let follow complete the new one");
        }
        progress = RedisImportProgress.NONE;
        copy.reset();
        reply.ok();
    }

    public RedisImportProgress capture() {
        return progress;
    }

    /** Captures the {@link StandbyCopy}, for {@link RedisImportProgress#write}; null if there is nothing to write. */
    public @Nullable Snapshot captureCopy() {
        return copy.capture();
    }

    public ComparableState comparableState() {
        return ComparableState.allOf(List.of(progress::addTo, copy.comparableState()));
    }

    public void restore(DataInput in) throws IOException {
        progress = RedisImportProgress.read(in, copy);
    }
}
