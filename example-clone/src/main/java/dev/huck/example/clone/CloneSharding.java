package dev.huck.example.clone;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.command.support.TransactionBuiltins;
import dev.huck.example.clone.command.transaction.TransactionCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.Shard;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lets the clone be sharded. Its shared state is its settings, its loaded scripts and its function libraries. */
final class CloneSharding implements Sharding {
    private static final String SHARED_STATE = "shared-state";

    private final Database database;
    private final ScriptCommands scripts;
    private final CommandTable builtIns;

    CloneSharding(Database database, ScriptCommands scripts) {
        this.database = database;
        this.scripts = scripts;
        this.builtIns = TransactionBuiltins.table(database);
    }

    void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(SHARED_STATE, Arity.atLeast(2), this::replaceSharedState, spec -> spec.flags("internal", "admin")
                .help(
                        "Gives a shard the settings, scripts and functions of the cluster; not for clients.",
                        "settings",
                        "scripts",
                        "[word ...]"));
    }

    @Override
    public boolean hasKeys() {
        return IntStream.range(0, Database.COUNT)
                .mapToObj(database::contents)
                .anyMatch(contents -> contents != null && contents.keys.size() > 0);
    }

    @Override
    public boolean isShared(Command command) {
        return switch (command.name()) {
            case "config-set" -> true;
            case "script" -> isOneOf(command, "load", "flush");
            case "function" -> isOneOf(command, "load", "delete", "flush", "restore");
            case "import" -> RedisImportCommands.isForSharedState(command);
            default -> TransactionCommands.isTransactionOf(builtIns, command); // Its messages need the subscribers.
        };
    }

    private static boolean isOneOf(Command command, String... subcommands) {
        return command.count() > 0 && Stream.of(subcommands).anyMatch(word -> command.is(0, word));
    }

    /** Many clients load their scripts and libraries whenever they start. */
    @Override
    public boolean changesSharedState(Command command) {
        if (command.name().equals("import")) {
            return RedisImportCommands.mayChangeData(command);
        }
        if (command.count() < 2 || !command.is(0, "load")) {
            return !TransactionCommands.isTransactionOf(builtIns, command);
        }
        byte[] source = command.bytes(command.count() - 1);
        return switch (command.name()) {
            case "script" -> !scripts.isLoaded(source);
            case "function" -> !scripts.hasLibrary(source);
            default -> true;
        };
    }

    /** The arguments: the numbers of settings and scripts, the settings' names and values, the scripts, the libraries. */
    @Override
    public Command sharedState(int shard, int shards, int shardsPerNode) {
        long maxMemory = database.settings().maxMemory();
        Map<String, String> settings = new TreeMap<>(database.settings().all());
        settings.remove(ReplicatedSettings.HEAP_SIZE); // The nodes of each shard propose their own.
        settings.put(
                ReplicatedSettings.MAX_MEMORY,
                Long.toString(maxMemory == 0 ? 0 : Math.max(1, maxMemory / shardsPerNode)));
        settings.put(ReplicatedSettings.SHARD, new Shard(shard, shards).toString());
        ScriptCommands.CapturedScripts captured = scripts.capture();
        List<Object> words = new ArrayList<>(
                List.of(settings.size(), captured.cache().loaded().size()));
        settings.forEach((name, value) -> words.addAll(List.of(name, value)));
        words.addAll(captured.cache().loaded());
        words.addAll(captured.stored());
        return Command.of(SHARED_STATE, words.toArray());
    }

    private void replaceSharedState(WriteContext context, Command command, Reply reply) throws IOException {
        long firstScript = 2 + 2 * command.integer(0);
        long firstLibrary = firstScript + command.integer(1);
        if (firstScript < 2 || firstLibrary < firstScript || firstLibrary > command.count()) {
            throw CommandException.syntax();
        }
        ReplicatedSettings settings = database.settings();
        for (int i = 2; i < firstScript; i += 2) {
            settings = settings.with(command.string(i), command.string(i + 1));
        }
        scripts.replaceAll(
                arguments(command, firstScript, firstLibrary), arguments(command, firstLibrary, command.count()));
        database.configure(context, settings);
        reply.ok();
    }

    private static List<byte[]> arguments(Command command, long from, long to) {
        return IntStream.range((int) from, (int) to).mapToObj(command::bytes).toList();
    }

    @Override
    public void check(Command command) {
        ShardRules.check(command);
    }
}
