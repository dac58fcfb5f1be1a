package dev.huck.example.clone.command.script;

import dev.huck.example.clone.command.stream.StreamReadOptions;
import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.command.support.ShardRules.ScriptScope;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.CrossSlotCheck;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.KeyReporter;
import dev.huck.example.clone.store.LimitException;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.example.clone.version.Redis74Syntax;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.raft.api.redis.RedisWriteContext;
import dev.huck.raft.api.redis.ScriptEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One execution of a script. It supplies the keys and arguments, and runs the script's commands one by one, as in a
 * transaction.
 */
final class ScriptInvocation implements ScriptEngine.Run {
    /**
     * Commands that scripts may not call, because their replies differ between nodes or depend on a connection. Redis
     * forbids most of them in scripts too. They are listed by name, not found by flag: a script can store the error, so
     * the error must not depend on which commands a node's engine and transport declare. Some of these commands are not
     * implemented at all.
     */
    private static final Set<String> NODE_LOCAL_COMMANDS = Set.of(
            "acl",
            "auth",
            "bgrewriteaof",
            "bgsave",
            "client",
            "cluster",
            "config",
            "debug",
            "failover",
            "hello",
            "monitor",
            "psubscribe",
            "psync",
            "punsubscribe",
            "quit",
            "replconf",
            "replicaof",
            "reset",
            "role",
            "save",
            "shutdown",
            "slaveof",
            "ssubscribe",
            "subscribe",
            "sunsubscribe",
            "sync",
            "unsubscribe");

    /** An upper bound on the memory overhead of one stored element. */
    private static final int MAX_ELEMENT_OVERHEAD_BYTES = 128;

    /** The limit of a script that has not written: more steps than Redis executes in five seconds. */
    private static final long MAX_STEPS_BEFORE_WRITE = 5_000_000_000L;

    // The range of the memory limit that follows the heap size.
    private static final long MIN_DEFAULT_MEMORY = 512L << 20;
    private static final long MAX_DEFAULT_MEMORY = 2048L << 20;

    private final WriteContext context;
    private final CommandTable commands;
    private final CommandTable common;
    private final ScriptAcl user;
    private final boolean isReadOnly;
    private final ScriptScope scope;
    private final Database database;
    private final CommandHeapGuard memoryGuard;
    private final KeyReporter keyReporter;
    private final CommandHeapGuard.AllocationCounter published;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> arguments = new ArrayList<>();
    /** The data size up to which the script may grow the data without a memory check. */
    private final long uncheckedDataBytes;

    private final ReplicatedSettings settings;
    /** Whether the script has changed data or published a message. */
    private boolean hasWritten;

    /**
     * Creates an invocation from an {@code EVAL} or {@code FCALL} command.
     *
     * @param eval the command, whose second argument is the number of keys, followed by the keys and the other
     *     arguments
     * @param isReadOnly whether the script is forbidden to write
     * @param scope what the script may use if it runs in a shard
     */
    ScriptInvocation(
            WriteContext context,
            CommandTable commands,
            CommandTable common,
            ScriptAcl user,
            Database database,
            Command eval,
            boolean isReadOnly,
            ScriptScope scope) {
        this.context = context;
        this.commands = commands;
        this.common = common;
        this.user = user;
        this.database = database;
        this.memoryGuard = database.memoryGuard();
        this.keyReporter = database.keyReporter();
        this.settings = database.settings();
        this.published = memoryGuard.newCounter();
        this.uncheckedDataBytes =
                memoryGuard.dataBytes() + 2L * eval.encodedLength() + (long) MAX_ELEMENT_OVERHEAD_BYTES * eval.count();
        this.isReadOnly = isReadOnly;
        this.scope = scope;
        long last = 1 + eval.integer(1);
        for (int i = 2; i < eval.count(); i++) {
            (i <= last ? keys : arguments).add(eval.bytes(i));
        }
    }

    @Override
    public List<byte[]> keys() {
        return keys;
    }

    @Override
    public List<byte[]> arguments() {
        return arguments;
    }

    @Override
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    public boolean mayCall(Command command) {
        return user.isPermitted(context, command);
    }

    @Override
    public void call(Command command, Reply reply) throws IOException {
        int selected = database.selected();
        memoryGuard.setMayExceedLimit(hasWritten && CommandVersionGate.letsScriptsFinish(context));
        try {
            checkAndRun(command, reply);
        } catch (CommandException e) {
            if (e instanceof LimitException) {
                onLimit(String.valueOf(e.getMessage()));
            }
            RedisWriteContext.of(context).ranInScript(command, selected, e.getMessage());
            throw e;
        } finally {
            memoryGuard.setMayExceedLimit(false);
        }
        RedisWriteContext.of(context).ranInScript(command, selected, null);
    }

    private void checkAndRun(Command command, Reply reply) throws IOException {
        if (NODE_LOCAL_COMMANDS.contains(command.name())
                || ((command.name().equals("wait") || command.name().equals("info"))
                        && CommandVersionGate.isBeforeRedis74(context))) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        CommandTable table = common.contains(command.name()) ? common : commands;
        CommandSpec spec = table.spec(command);
        boolean isBeforeRedis74 = CommandVersionGate.isBeforeRedis74(context);
        if (spec == null
                || (spec.flags().contains("admin") && CommandVersionGate.lacksVersion5Command(context, command))
                || CommandVersionGate.lacksCommand(context, command)) {
            throw new CommandException("ERR Unknown Redis command called from script");
        }
        if (!spec.arity().accepts(command.count()) || (isBeforeRedis74 && Redis74Syntax.hasNewArity(command))) {
            throw new CommandException("ERR Wrong number of args calling Redis command from script");
        }
        if (spec.flags().contains("noscript")
                || spec.flags().contains("internal")
                || (isBeforeRedis74 && Redis74Syntax.isNewInScripts(command))) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        user.check(context, command);
        if (isReadOnly && spec.flags().contains("write")) {
            throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
        }
        if (isBeforeRedis74) {
            StreamReadOptions.checkInScript(CommandVersionGate.withNewOptionUnknown(context, command));
        }
        checkMemory(spec, command);
        if (settings.shard().exists()) {
            ShardRules.checkInScript(settings.shard(), scope, keys, spec, commands.tips(command.name()), command);
        } else if (database.crossSlotCheck().capture().isOn()) {
            reportToShardCheck(spec, command);
        }
        keyReporter.nestedCommand(command);
        database.runNested(table, context, command, reply);
        hasWritten =
                hasWritten || spec.flags().contains("write") || command.name().endsWith("publish");
    }

    private void reportToShardCheck(CommandSpec spec, Command command) {
        CrossSlotCheck check = database.crossSlotCheck();
        check.onScriptCommand(keys, spec, command);
        try {
            ShardRules.check(command);
        } catch (CommandException refusal) {
            check.add(command.name().toUpperCase(Locale.ROOT) + " in a script", String.valueOf(refusal.getMessage()));
        }
    }

    @Override
    public void onLimit(String error) {
        database.savepoint().onLimit(error);
    }

    /** A client retries after an error such as {@code BUSY}, because that says that nothing was executed. */
    @Override
    public String errorReply(String error) {
        boolean isMisleading = hasWritten && ReservedErrors.isRefusal(error);
        return isMisleading && context.version() >= CommandVersionGate.HUCK_2_VERSION
                ? ReservedErrors.escape(error)
                : error;
    }

    @Override
    public long maxSteps() {
        if (database.savepoint().isExceeded()) {
            return 0;
        }
        return hasWritten ? settings.scriptMaxSteps() : Math.min(settings.scriptMaxSteps(), MAX_STEPS_BEFORE_WRITE);
    }

    @Override
    public long maxMemory() {
        long ceiling = settings.scriptMaxMemory() != 0
                ? settings.scriptMaxMemory()
                : Math.max(MIN_DEFAULT_MEMORY, Math.min(MAX_DEFAULT_MEMORY, settings.heapSize()));
        return hasWritten ? ceiling : ceiling / 2;
    }

    /**
     * Checks the memory for one command of the script. A script that only moves data or stores its own arguments is
     * never stopped halfway.
     */
    private void checkMemory(CommandSpec spec, Command command) {
        if (spec.flags().contains("denyoom")) {
            if (!hasWritten && CommandVersionGate.letsScriptsFinish(context)) {
                memoryGuard.checkRoomToFinish();
            }
            memoryGuard.checkFurtherGrowth(memoryGuard.dataBytes() - uncheckedDataBytes, command.encodedLength());
        } else if (spec.flags().contains("pubsub")) { // Published messages stay in memory until the script ends.
            published.add((long) command.length(0) + command.length(1));
        }
    }

    @Override
    public long longestSource() {
        return memoryGuard.maxSourceBytes(context);
    }

    @Override
    public long longest() {
        memoryGuard.expectShortage(); // The script engine does not tell whether the string is too long.
        return memoryGuard.maxStringBytes();
    }
}
