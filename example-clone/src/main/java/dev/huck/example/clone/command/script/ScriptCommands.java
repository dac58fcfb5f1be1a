package dev.huck.example.clone.command.script;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.memory.KeyEvictor;
import dev.huck.example.clone.command.script.EvalVariant.FirstArgument;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.command.support.ShardRules.ScriptScope;
import dev.huck.example.clone.command.support.TransactionBuiltins;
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
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngine.Function;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** {@code EVAL}, {@code FCALL}, {@code SCRIPT} and their variants. A script is one log entry and runs on every node. */
public final class ScriptCommands {
    static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
    private static final int COPIED_BYTES_PER_SCRIPT = 48;
    private static final SharedInstances<FunctionLibrary> SHARED_LIBRARIES = new SharedInstances<>();

    private final Database database;
    private final CommandTable common;
    private final ReadyKeys readyKeys;
    private final KeyEvictor eviction;
    private final ReadOnlyMode readOnly;
    private final ReplicatedScriptCache cache = new ReplicatedScriptCache();
    private final FunctionRegistry libraries = new FunctionRegistry();
    /** The libraries of a standby's new copy, which is loaded beside the old one. */
    private final FunctionRegistry hiddenLibraries = new FunctionRegistry();

    private final ScriptAcl user = new ScriptAcl();
    private final ShardPortScripts shardPort = new ShardPortScripts();
    private final RecentLibraryChanges recentChanges = new RecentLibraryChanges();
    private final NodeScriptCache nodeCache = new NodeScriptCache();
    private CommandTable commands = CommandTable.EMPTY;
    private @Nullable ScriptEngine engine;
    private int engineRevision;

    public ScriptCommands(Database database, ReadyKeys readyKeys, KeyEvictor eviction, ReadOnlyMode readOnly) {
        this.readOnly = readOnly;
        this.eviction = eviction;
        this.database = database;
        this.common = TransactionBuiltins.table(database);
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("scripting", "@scripting");
        for (EvalVariant each : EvalVariant.values()) {
            declare(table, each);
        }
        user.declare(table);
        shardPort.declare(table);
        table.container("script", "Commands for the scripts that the nodes know.");
        table.write(
                "script|load",
                arity(2),
                this::load,
                spec -> CommandSpec.of("script|load", arity(2))
                        .flags("noscript", "stale")
                        .help("Lets the nodes know a script, and returns its SHA1.", "script"));
        table.write(
                "script|exists",
                atLeast(2),
                this::exists,
                spec -> CommandSpec.of("script|exists", atLeast(2))
                        .flags("noscript")
                        .tips("request_policy:all_copies", "response_policy:agg_min")
                        .help("Tells which scripts the nodes know.", "sha1 ..."));
        table.write(
                "script|flush",
                arity(1, 2),
                this::flush,
                spec -> CommandSpec.of("script|flush", arity(1, 2))
                        .flags("noscript")
                        .check(ScriptSyntax::checkFlush)
                        .help("Lets the nodes forget all scripts.", "[ASYNC|SYNC]"));
        table.local(
                "script|kill",
                arity(1),
                (command, reply) -> reply.error("NOTBUSY No scripts in execution right now."),
                spec -> spec.flags("noscript", "allow_busy")
                        .help("Does nothing: a script that takes too long ends by itself."));
        new FunctionCommands(this, libraries, database.memoryGuard()).declare(table);
    }

    private void declare(CommandTable.Builder table, EvalVariant kind) {
        CommandSpec spec = kind.spec();
        if (kind.target == FirstArgument.FUNCTION) {
            WriteHandler call = (context, command, reply) -> call(context, command, reply, kind.isReadOnly);
            table.write(spec.name(), spec.arity(), call, any -> spec);
        } else {
            WriteHandler run = (context, command, reply) -> run(context, command, reply, kind);
            table.write(
                    spec.name(),
                    spec.arity(),
                    run,
                    any -> spec.check(command -> ScriptSyntax.checkEval(command, kind)));
        }
    }

    /** Sets the table of the commands that scripts can call. */
    public void setCommandTable(CommandTable table) {
        commands = table;
        user.setCommandTable(table);
        shardPort.setCommandTable(table);
    }

    /** Refuses a script before it is proposed if some member can't run scripts. */
    @SuppressWarnings("ReferenceEquality")
    public void route(Applier applier, Command command) {
        Caller caller = applier.caller();
        if (caller != Caller.NONE
                && ShardPortScripts.isWrapper(command)
                && caller.version() < CommandVersionGate.REDIS_8_VERSION) {
            throw CommandException.unknown(command);
        }
        if (caller == Caller.NONE
                || !(EvalVariant.includes(command) || command.name().equals("script"))) {
            return;
        }
        CommandVersionGate.checkScriptBeforeProposal(caller.version(), command);
    }

    /** Replaces a script with {@link #forLog}. Returns false if the command is unchanged. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean attachCaller(Applier applier, Command command) {
        Command logged = applier.caller() == Caller.NONE ? command : forLog(applier.caller(), command);
        boolean isWrapped = !logged.name().equals(command.name());
        if (isWrapped) {
            applier.replace(logged);
        }
        return isWrapped;
    }

    /** Wraps a script with what only the client's node knows: a restricted user's name, and a shard's own port. */
    public static Command forLog(Caller caller, Command command) {
        return runsScript(command)
                ? ShardPortScripts.wrap(
                        caller, Objects.requireNonNullElse(ScriptAcl.wrapWithUser(caller, command), command))
                : command;
    }

    /** Undoes {@link #forLog}. */
    public static Command asSent(Command logged) {
        return ScriptAcl.unwrap(ShardPortScripts.unwrap(logged));
    }

    /** Returns the length of all scripts and libraries. */
    public long sourceBytes() {
        return cache.sourceBytes()
                + libraries.all().stream()
                        .mapToLong(each -> each.source().length)
                        .sum();
    }

    /** Returns the script-related fields of {@code INFO memory}. */
    public Map<String, String> info() {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("number_of_cached_scripts", Integer.toString(cache.size()));
        lines.put(
                "number_of_functions",
                Integer.toString(libraries.all().stream()
                        .mapToInt(each -> each.functions().size())
                        .sum()));
        lines.put("number_of_libraries", Integer.toString(libraries.all().size()));
        return lines;
    }

    /** Returns the revision of the script engine that runs a log entry. */
    static int revision(WriteContext context) {
        return CommandVersionGate.isBeforeRedis74(context)
                ? ScriptEngineLoader.LEGACY_REVISION
                : ScriptEngineLoader.CURRENT_REVISION;
    }

    /** Returns the engine with a revision. Only one engine is open at a time; it keeps no state between scripts. */
    private ScriptEngine engine(int revision) throws IOException {
        if (engine == null || engineRevision != revision) {
            ScriptEngine opened = ScriptEngineLoader.open(revision);
            if (engine != null) {
                engine.close();
            }
            engine = opened;
            engineRevision = revision;
        }
        return engine;
    }

    private void run(WriteContext context, Command command, Reply reply, EvalVariant kind) throws IOException {
        CommandVersionGate.requireScripts(context.version(), command);
        Script script;
        if (kind.target == FirstArgument.SHA1) {
            script = cache.find(command.string(0));
            if (script == null) {
                throw new CommandException(NO_SCRIPT);
            }
        } else {
            script = cache.named(command.bytes(0));
            database.memoryGuard().checkSource(context, script.source());
        }
        ScriptShebang header = ScriptShebang.of(script.source());
        Script code = new Script(script.name(), header.code());
        ScriptEngine lua = engine(revision(context));
        lua.check(code);
        cache.addEvaluated(script);
        if (ScriptShebang.isPresentIn(script.source())) {
            admit(context, header.flags());
        }
        boolean mayOnlyRead = kind.isReadOnly || header.flags().contains(ScriptShebang.NO_WRITES);
        ScriptScope scope = scope(!ScriptShebang.isPresentIn(script.source())
                || header.flags().contains(ScriptShebang.ALLOW_CROSS_SLOT_KEYS));
        runAtomically(() -> lua.run(
                code,
                new ScriptInvocation(context, commands, common, user, database, command, mayOnlyRead, scope),
                reply));
    }

    private void call(WriteContext context, Command command, Reply reply, boolean isReadOnly) throws IOException {
        CommandVersionGate.requireScripts(context.version(), command);
        FunctionLibrary library = libraries.withFunction(command.string(0));
        Function function = library == null ? null : library.function(command.string(0));
        if (library == null || function == null) {
            throw new CommandException("ERR Function not found");
        }
        ScriptSyntax.checkKeysOfCall(command); // Redis also checks the keys only after it has found the function.
        boolean mayOnlyRead = function.flags().contains(ScriptShebang.NO_WRITES);
        if (isReadOnly && !mayOnlyRead) {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }
        admit(context, function.flags());
        ScriptEngine lua = engine(revision(context));
        ScriptScope scope = scope(function.flags().contains(ScriptShebang.ALLOW_CROSS_SLOT_KEYS));
        runAtomically(() -> lua.call(
                library.code(),
                function.name(),
                new ScriptInvocation(context, commands, common, user, database, command, mayOnlyRead, scope),
                reply));
    }

    private ScriptScope scope(boolean allowsCrossSlotKeys) {
        if (!shardPort.isRunning()) {
            return ScriptScope.SLOT;
        }
        return allowsCrossSlotKeys ? ScriptScope.SHARD : ScriptScope.SLOT_AND_KEYSPACE;
    }

    /** As in Redis, a function, or a script with a shebang, is refused as a whole if its flags let it write. */
    private void admit(WriteContext context, Collection<String> flags) {
        boolean mayWrite = !flags.contains(ScriptShebang.NO_WRITES);
        String refusal = mayWrite && !CommandVersionGate.isBeforeRedis8(context) ? readOnly.refusal(context) : null;
        if (refusal != null) {
            throw new CommandException(refusal);
        }
        eviction.admitScript(mayWrite, flags.contains(ScriptShebang.ALLOW_OOM));
    }

    /** Lets a transaction's changes of the scripts and functions be undone. */
    public void beforeCommandOfTransaction(Command command) {
        if (command.name().equals("script") && database.savepoint().isSet()) {
            database.savepoint().onRollBack(cache.savepoint(), (long) COPIED_BYTES_PER_SCRIPT * cache.size());
        } else if (command.name().equals("function")) {
            List<FunctionLibrary> before = List.copyOf(libraries.all());
            database.savepoint().onRollBack(() -> libraries.add(before, true, true), (long) Long.BYTES * before.size());
        }
    }

    /** Whether a command runs a script or a function. */
    public static boolean runsScript(Command command) {
        return EvalVariant.includes(command);
    }

    /** Whether a command runs a function, or a script with a shebang, that lacks the flag {@code no-writes}. */
    public boolean declaresWrites(Command logged) {
        try {
            Command command = asSent(logged);
            Collection<String> flags = runsScript(command) && command.count() > 0 ? declaredFlags(command) : null;
            return flags != null && !flags.contains(ScriptShebang.NO_WRITES);
        } catch (CommandException malformed) {
            return false; // The command gets this error when it runs.
        }
    }

    /** Returns null for a script without a shebang, and for an unknown script or function. */
    private @Nullable Collection<String> declaredFlags(Command eval) {
        FirstArgument target = EvalVariant.of(eval).target;
        if (target == FirstArgument.FUNCTION) {
            FunctionLibrary library = libraries.withFunction(eval.string(0));
            Function function = library == null ? null : library.function(eval.string(0));
            return function == null ? null : function.flags();
        }
        Script script = target == FirstArgument.SHA1 ? cache.peek(eval.string(0)) : cache.named(eval.bytes(0));
        return script != null && ScriptShebang.isPresentIn(script.source())
                ? ScriptShebang.of(script.source()).flags()
                : null;
    }

    private interface ScriptBody {
        void run() throws IOException;
    }

    /** Runs a script like a transaction: its commands never block, and no other client's command runs in between. */
    private void runAtomically(ScriptBody script) throws IOException {
        boolean before = readyKeys.inTransaction();
        int selected = database.selected();
        readyKeys.inTransaction(true);
        try {
            script.run();
        } finally {
            readyKeys.inTransaction(before);
            database.select(selected);
        }
    }

    /** Loads a library into the script engine to find the functions that it registers. */
    FunctionLibrary library(byte[] source, int revision) throws IOException {
        String name = ReplicatedScriptCache.name(source);
        FunctionLibrary known = SHARED_LIBRARIES.get(name);
        if (known != null && known.revision() == revision && Arrays.equals(known.source(), source)) {
            return known;
        }
        FunctionLibrary.LibraryHeader header = FunctionLibrary.LibraryHeader.of(source);
        Script code = new Script(name, header.code());
        List<Function> functions = engine(revision).functions(code);
        if (functions.isEmpty()) {
            throw new CommandException("ERR No functions registered");
        }
        FunctionLibrary library = new FunctionLibrary(header.name(), source, code, functions, revision);
        SHARED_LIBRARIES.put(name, library);
        return library;
    }

    private void load(WriteContext context, Command command, Reply reply) throws IOException {
        CommandVersionGate.requireScripts(context.version(), command);
        byte[] source = command.bytes(1);
        database.memoryGuard().checkSource(context, source);
        Script script = new Script(ReplicatedScriptCache.name(source), source);
        engine(revision(context))
                .check(new Script(script.name(), ScriptShebang.of(source).code()));
        cache.load(script);
        reply.text(script.name());
    }

    private void exists(WriteContext context, Command command, Reply reply) {
        CommandVersionGate.requireScripts(context.version(), command);
        reply.array(command.count() - 1);
        for (int i = 1; i < command.count(); i++) {
            reply.integer(cache.find(command.string(i)) == null ? 0 : 1);
        }
    }

    private void flush(WriteContext context, Command command, Reply reply) {
        CommandVersionGate.requireScripts(context.version(), command);
        cache.clear();
        nodeCache.clear();
        if (context.version() >= CommandVersionGate.NODE_LIMITS_VERSION) {
            ReplicatedSettings settings = database.settings();
            database.configure(
                    context,
                    settings.with(ReplicatedSettings.SCRIPT_FLUSHES, Long.toString(settings.scriptFlushes() + 1)));
        }
        reply.ok();
    }

    /** Returns the source of each library by its name. */
    public Map<String, byte[]> librarySources() {
        Map<String, byte[]> sources = new TreeMap<>();
        libraries.all().forEach(library -> sources.put(library.name(), library.source()));
        return sources;
    }

    /** Lets the libraries change places with the hidden libraries. */
    public void exchangeLibraries() {
        libraries.exchange(hiddenLibraries);
    }

    public void discardHiddenLibraries() {
        hiddenLibraries.clear();
    }

    /** Captures the hidden libraries, as a part of a snapshot. */
    public Snapshot captureHiddenLibraries() {
        List<byte[]> stored =
                hiddenLibraries.all().stream().map(CapturedScripts::storedForm).toList();
        return out -> ReplicatedScriptCache.write(stored, out);
    }

    public void restoreHiddenLibraries(DataInput in) throws IOException {
        exchangeLibraries();
        replaceLibraries(ReplicatedScriptCache.read(in));
        exchangeLibraries();
    }

    public boolean hasLibraries() {
        return !libraries.all().isEmpty();
    }

    public CapturedScripts capture() {
        return new CapturedScripts(
                cache.capture(),
                libraries.all().stream().map(CapturedScripts::storedForm).toList());
    }

    public void restore(DataInput in) throws IOException {
        if (!cache.restore(in)) {
            return;
        }
        replaceLibraries(ReplicatedScriptCache.read(in));
    }

    private void replaceLibraries(List<byte[]> all) throws IOException {
        List<FunctionLibrary> restored = new ArrayList<>();
        for (byte[] stored : all) {
            restored.add(storedLibrary(stored));
        }
        libraries.add(restored, false, true);
    }

    FunctionLibrary storedLibrary(byte[] stored) throws IOException {
        return library(
                CapturedScripts.withFirstByte(stored, '#'),
                stored[0] == '#' ? ScriptEngineLoader.LEGACY_REVISION : stored[0]);
    }

    public ScriptParts parts() {
        return new ScriptParts(this, cache, libraries);
    }

    /** Caches a script as {@code EVAL} does, without running it. */
    public void addEvaluated(WriteContext context, byte[] source) throws IOException {
        Script script = cache.named(source);
        engine(revision(context))
                .check(new Script(script.name(), ScriptShebang.of(source).code()));
        cache.addEvaluated(script);
    }

    public NodeScriptCache nodeCache() {
        return nodeCache;
    }

    public RecentLibraryChanges recentChanges() {
        return recentChanges;
    }

    /** Whether {@code SCRIPT LOAD} has added a script. */
    public boolean isLoaded(byte[] source) {
        return cache.isLoaded(ReplicatedScriptCache.name(source));
    }

    /** Whether loading a library again would change nothing. */
    public boolean hasLibrary(byte[] source) {
        return libraries.all().stream()
                .anyMatch(library -> library.revision() != ScriptEngineLoader.LEGACY_REVISION
                        && Arrays.equals(library.source(), source));
    }

    /**
     * Replaces all scripts and libraries with those of {@link #capture}.
     *
     * @param loaded the scripts that {@code SCRIPT LOAD} has added
     * @param stored the libraries
     */
    public void replaceAll(List<byte[]> loaded, List<byte[]> stored) throws IOException {
        replaceLibraries(stored);
        cache.clear();
        loaded.forEach(source -> cache.load(new Script(ReplicatedScriptCache.name(source), source)));
    }
}
