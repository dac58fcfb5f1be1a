package dev.huck.example.clone.command.script;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisCaller;
import java.io.IOException;
import java.util.Arrays;

/**
 * Lets a script from a shard's own port use the whole shard, as at a master of a Redis Cluster. Only the client's node knows the port, so it
 * logs the script as {@code script-in-shard EVAL …}. At the usual port, a script's {@code KEYS} would silently miss the other shards.
 */
final class ShardPortScripts {
    private static final String NAME = "script-in-shard";

    /** The name for a script that only reads, which is accepted even when memory is full. */
    private static final String LEAN = "lean-script-in-shard";

    private CommandTable commands = CommandTable.EMPTY;
    private boolean isRunning;

    void declare(CommandTable.Builder table) {
        table.write(NAME, atLeast(0), this::run, spec -> describe(NAME).flags("may_grow"));
        table.write(LEAN, atLeast(0), this::run, spec -> describe(LEAN));
    }

    /** Like {@code EVAL}, the command lacks the write flag. */
    private static CommandSpec describe(String name) {
        return CommandSpec.of(name, atLeast(0), "internal", "in_session")
                .help("What a script at a shard's own port becomes in the log; not for clients.", "[word ...]");
    }

    void setCommandTable(CommandTable table) {
        commands = table;
    }

    /** Whether the running script has come from its shard's own port. */
    boolean isRunning() {
        return isRunning;
    }

    static boolean isWrapper(Command command) {
        return command.name().equals(NAME) || command.name().equals(LEAN);
    }

    /** Returns the command to log for a client's script, which is that script unless the client is at the shard's port. */
    static Command wrap(Caller caller, Command script) {
        if (!RedisCaller.of(caller).isAtShardPort() || caller.version() < CommandVersionGate.REDIS_8_VERSION) {
            return script;
        }
        Object[] words = new Object[script.count() + 1];
        Arrays.setAll(words, at -> at == 0 ? script.name() : script.bytes(at - 1));
        return Command.of(isLean(script) ? LEAN : NAME, words);
    }

    private static boolean isLean(Command script) {
        return EvalVariant.includes(script) && EvalVariant.of(script).isReadOnly;
    }

    /** Returns the command inside a wrapper; any other command as it is. */
    static Command unwrap(Command command) {
        return isWrapper(command) && command.count() > 0 ? command.carried(0) : command;
    }

    private void run(WriteContext context, Command whole, Reply reply) throws IOException {
        if (CommandVersionGate.isBeforeRedis8(context)) {
            throw CommandException.unknown(whole);
        }
        Command script = unwrap(whole);
        if (!(whole.name().equals(LEAN) ? isLean(script) : EvalVariant.includes(ScriptAcl.unwrap(script)))) {
            throw new CommandException("ERR '" + whole.name() + "' takes only commands that run a script");
        }
        isRunning = true;
        try {
            commands.run(context, script, reply);
        } finally {
            isRunning = false;
        }
    }
}
