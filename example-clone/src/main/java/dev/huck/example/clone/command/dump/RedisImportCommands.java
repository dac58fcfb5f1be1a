package dev.huck.example.clone.command.dump;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.DiscardingReply;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.stream.IntStream;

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

    private static final String NAME = "import";
    private static final int STATUS_FIELDS = 5;
    private static final int MAX_ARGUMENT_BYTES = 200;
    /** The maximum size of an import step, which is twice the maximum length of a string. */
    private static final int MAX_STEP_BYTES = 1 << 30;

    private final Database database;
    private final ScriptCommands scripts;
    private final ReadOnlyMode readOnly;
    private final RedisImportStepRunner steps;
    private CommandTable commands = CommandTable.EMPTY;
    private volatile RedisImportProgress progress = RedisImportProgress.NONE;

    public RedisImportCommands(Database database, ReadyKeys readyKeys, ScriptCommands scripts, ReadOnlyMode readOnly) {
        this.readOnly = readOnly;
        this.database = database;
        this.scripts = scripts;
        steps = new RedisImportStepRunner(database, readyKeys);
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.container(NAME, "Commands with which bin/clone import and follow bring data in.");
        table.read("import|status", arity(1), this::status, spec -> admin(spec)
                .help("Returns how far an import has got."));
        table.write("import|begin", arity(2, 3), this::begin, spec -> admin(spec)
                .check(RedisImportCommands::checkBegin)
                .help(
                        "Takes writes only from this run. Unless ANYWAY, the cluster has to be empty.",
                        "run",
                        "[ANYWAY]"));
        table.write("import|resume", arity(3), this::resume, spec -> admin(spec)
                .check(RedisImportCommands::checkRun)
                .help("Lets a run take over from another, and returns the status.", "run", "earlier-run"));
        // The flush is a separate command because import steps are refused while memory is full.
        table.write("import|flush", arity(2), this::flush, spec -> admin(spec)
                .check(RedisImportCommands::checkRun)
                .help("Deletes all keys and functions, before the first step of a run.", "run"));
        table.write("import|step", arity(7), this::step, spec -> admin(spec)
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
        table.write("import|end", arity(1, 2), this::end, spec -> admin(spec)
                .tips("request_policy:all_groups")
                .help("Ends an import, however far it has got: the cluster takes writes again.", "[run]"));
    }

    private static CommandSpec admin(CommandSpec spec) {
        return spec.flags("admin", "noscript");
    }

    /** Sets the table of the commands that an import step may contain. */
    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    /**
     * Handles {@code IMPORT STATUS} as a linearizable read, whatever the node's consistency setting is. Returns false
     * for other commands.
     */
    public boolean route(Applier applier, Command command) {
        if (!command.name().equals(NAME) || command.count() != 1 || !command.is(0, "status")) {
            return false;
        }
        // Only this read reports the command version, because the replies of log entries must stay as they were.
        int version = applier.caller().version();
        applier.readHere(
                (context, same, reply) -> {
                    reply.map(STATUS_FIELDS + 1);
                    writeStatusFields(reply);
                    reply.text("command-version");
                    reply.integer(version);
                },
                command);
        return true;
    }

    /** Whether an {@code IMPORT} command may write in the default group of a cluster with shards. */
    public static boolean isForSharedState(Command command) {
        return command.count() > 1
                ? command.string(1).startsWith(SHARED_RUN_PREFIX)
                : command.count() == 1 && command.is(0, "end");
    }

    /** Whether an {@code IMPORT} command may change more than the progress of the import. */
    public static boolean mayChangeData(Command command) {
        return command.is(0, "flush") || (command.count() == 7 && command.length(6) > 0);
    }

    /** Whether an import is in progress. Any thread may ask. */
    public boolean isActive() {
        return progress.isActive();
    }

    /** See {@link RedisImportProgress#sourceMillis}. */
    long sourceMillis() {
        return progress.sourceMillis();
    }

    /** Returns how old the newest moment is up to which this group has all writes of a followed Huck cluster. */
    public OptionalLong lagMillis() {
        long upTo = progress.sourceMillis();
        return upTo == 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, System.currentTimeMillis() - upTo));
    }

    private static void checkRun(Command command) {
        if (command.length(1) == 0 || command.length(1) > MAX_ARGUMENT_BYTES) {
            throw CommandException.syntax();
        }
    }

    private static void checkBegin(Command begin) {
        checkRun(begin);
        if (begin.count() == 3 && !begin.is(2, "anyway")) {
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

    private void begin(WriteContext context, Command command, Reply reply) {
        // If the run ID is already current, this command is a retry and changes nothing.
        if (!progress.run().equals(command.string(1))) {
            if (command.count() == 2 && (isActive() || hasData())) {
                throw new CommandException("INUSE the cluster has data, or another import has begun");
            }
            progress = RedisImportProgress.NONE.withRun(command.string(1));
            readOnly.setMovedTo(""); // The data comes back.
        }
        reply.ok();
    }

    private void resume(WriteContext context, Command command, Reply reply) {
        if (isActive() && progress.run().equals(command.string(2))) {
            progress = progress.withRun(command.string(1));
        } else if (!progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE the import has ended, or another run has taken over");
        }
        status(context, command, reply);
    }

    private void flush(WriteContext context, Command command, Reply reply) throws IOException {
        if (!progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE the import has ended, or another run has taken over");
        } else if (progress.step() > 0) { // This flush is a delayed duplicate that arrived after the first step.
            throw new CommandException("STALE this is not what the import needs next; see IMPORT STATUS");
        }
        WriteContext own = new RedisImportStepRunner.NonExpiringContext(context);
        if (!database.settings().shard().exists()) { // A shard's functions are a copy of the shared state.
            commands.run(own, Command.of("function", "flush"), new DiscardingReply());
        }
        commands.run(own, Command.of("flushall"), reply);
    }

    private void step(WriteContext context, Command command, Reply reply) throws IOException {
        long offset = command.integer(4);
        if (!progress.run().equals(command.string(1))
                || !progress.failure().isEmpty()
                || command.integer(2) != progress.step() + 1
                || (offset != 0 && offset != progress.received())) {
            throw new CommandException("STALE this is not what the import needs next; see IMPORT STATUS");
        }
        progress = progress.withFragment(command.bytes(6), offset == 0);
        if (progress.received() == command.integer(5)) {
            byte[] all = progress.joined();
            progress = progress.withRun(progress.run());
            String failure = steps.run(context, all, commands);
            progress = failure == null ? progress.next(command.string(3)) : progress.failed(failure);
            if (failure != null) {
                reply.error("ERR " + failure);
                return;
            }
        }
        reply.ok();
    }

    private void end(WriteContext context, Command command, Reply reply) {
        if (isActive() && command.count() == 2 && !progress.run().equals(command.string(1))) {
            throw new CommandException("INUSE another run has taken over");
        }
        progress = RedisImportProgress.NONE;
        reply.ok();
    }

    public RedisImportProgress capture() {
        return progress;
    }

    public void restore(DataInput in) throws IOException {
        progress = RedisImportProgress.read(in);
    }
}
