package dev.huck.example.clone;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.command.dump.ReplicationCommands;
import dev.huck.example.clone.command.dump.ShardedReplicationStatus;
import dev.huck.example.clone.command.memory.GrantedMemory;
import dev.huck.example.clone.command.script.CapturedScripts;
import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.stream.XreadPositions;
import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.command.support.TransactionBuiltins;
import dev.huck.example.clone.command.transaction.TransactionCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.MemoryGrants;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.store.Shard;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the clone be sharded, and share a node's memory with other groups. Its shared state is its settings, its loaded scripts and its
 * function libraries.
 */
final class CloneSharding implements Sharding, MemorySharing {
    private static final String SHARED_STATE = "shared-state";
    private static final String SETTINGS_PART = "settings ";

    /** An update takes no further script once it has this size, so that it fits into a command. */
    private static final int UPDATE_BYTES = 256 << 10;

    private final Database database;
    private final GrantedMemory memory;
    private final ScriptCommands scripts;
    private final RedisImportCommands imports;
    private final CommandTable builtIns;

    CloneSharding(Database database, ScriptCommands scripts, GrantedMemory memory, RedisImportCommands imports) {
        this.imports = imports;
        this.memory = memory;
        this.database = database;
        this.scripts = scripts;
        this.builtIns = TransactionBuiltins.table(database);
    }

    void declare(CommandTable.Builder table) {
        table.group("server");
        table.write(
                SHARED_STATE,
                Arity.atLeast(2),
                this::applySharedState,
                spec -> spec.flags("internal", "admin")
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
    public boolean fitsShard(int shard, int shards) {
        Shard own = database.settings().shard();
        return own.exists() ? own.equals(new Shard(shard, shards)) : !hasKeys();
    }

    @Override
    public boolean isShared(Command command) {
        return switch (command.name()) {
            case "config-set" -> true;
            case "script" -> isOneOf(command, "load", "flush");
            case "function" -> isOneOf(command, "load", "delete", "flush", "restore");
            case "import" -> RedisImportCommands.isForSharedState(command);
            // A transaction's messages need the subscribers.
            default -> ReplicationCommands.includes(command) || TransactionCommands.isTransactionOf(builtIns, command);
        };
    }

    private static boolean isOneOf(Command command, String... subcommands) {
        return command.count() > 0 && Stream.of(subcommands).anyMatch(word -> command.is(0, word));
    }

    /** Many clients load their scripts and libraries whenever they start. */
    @Override
    public boolean changesSharedState(Command command) {
        if (command.name().equals("import")) {
            return imports.mayChangeData(command);
        } else if (ReplicationCommands.includes(command)) {
            return false;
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
        Map<String, String> settings = sharedSettings();
        settings.put(
                ReplicatedSettings.MAX_MEMORY,
                Long.toString(maxMemory == 0 ? 0 : Math.max(1, maxMemory / shardsPerNode)));
        settings.put(ReplicatedSettings.SHARD, new Shard(shard, shards).toString());
        CapturedScripts captured = scripts.capture();
        List<Object> words = new ArrayList<>(
                List.of(settings.size(), captured.cache().loaded().size()));
        settings.forEach((name, value) -> words.addAll(List.of(name, value)));
        words.addAll(captured.cache().loaded());
        words.addAll(captured.stored());
        return Command.of(SHARED_STATE, words.toArray());
    }

    private Map<String, String> sharedSettings() {
        Map<String, String> settings = new TreeMap<>(database.settings().all());
        settings.remove(ReplicatedSettings.HEAP_SIZE); // The nodes of each shard propose their own.
        if (database.settings().isRedeliveryChosen()) {
            settings.put(ReplicatedSettings.REDELIVERY_CHOSEN, "yes");
        }
        return settings;
    }

    @Override
    public int firstUpdateVersion() {
        return CommandVersionGate.NODE_LIMITS_VERSION;
    }

    @Override
    public Set<String> sharedParts() {
        Set<String> parts = new LinkedHashSet<>(scripts.parts().partNames());
        parts.add(SETTINGS_PART + database.settings().scriptFlushes() + sharedSettings());
        return parts;
    }

    /**
     * The arguments: {@code update}, a hash of the names of all scripts and libraries, the numbers of settings and removed parts, the
     * settings' names and values, the names of the removed parts, and the names and contents of the added parts.
     */
    @Override
    public Command sharedStateUpdate(int shard, int shards, Set<String> present) {
        Map<String, String> settings = sharedSettings();
        settings.put(ReplicatedSettings.SHARD, new Shard(shard, shards).toString());
        settings.put(
                ReplicatedSettings.SCRIPT_FLUSHES,
                Long.toString(database.settings().scriptFlushes()));
        Set<String> wanted = scripts.parts().partNames();
        List<String> removed = present.stream()
                .filter(name -> !wanted.contains(name) && !name.startsWith(SETTINGS_PART))
                .toList();
        List<Object> words = new ArrayList<>(List.of("update", wanted.hashCode(), settings.size(), removed.size()));
        settings.forEach((name, value) -> words.addAll(List.of(name, value)));
        words.addAll(removed);
        long bytes = 0;
        for (String name : wanted) {
            if (!present.contains(name)) {
                byte[] content = scripts.parts().part(name);
                if (bytes > 0 && bytes + content.length > UPDATE_BYTES) {
                    break;
                }
                words.addAll(List.of(name, content));
                bytes += name.length() + content.length;
            }
        }
        return Command.of(SHARED_STATE, words.toArray());
    }

    @Override
    public MemorySharing memorySharing() {
        return this;
    }

    @Override
    public int firstGrantVersion() {
        return CommandVersionGate.NODE_LIMITS_VERSION;
    }

    @Override
    public boolean hasGrants() {
        return !database.settings().grants().isEmpty();
    }

    @Override
    public Usage memoryUsage() {
        return memory.usage();
    }

    @Override
    public Command grant(String node, @Nullable Grant grant) {
        return grant == null
                ? Command.of(SHARED_STATE, "grant", node)
                : Command.of(SHARED_STATE, "grant", node, MemoryGrants.format(grant));
    }

    @Override
    public List<CachedScript> scriptsOf(Command command, int version) {
        List<CachedScript> named = scripts.nodeCache().scriptsOf(command);
        return version >= CommandVersionGate.NODE_LIMITS_VERSION ? named : List.of();
    }

    @Override
    public Command cacheWrite(CachedScript script) {
        return Command.of(SHARED_STATE, "script", script.source());
    }

    @Override
    public @Nullable Result replyOfMaster(Command command, @Nullable String error, int master) {
        return scripts.recentChanges().replyOfMaster(command, error, master);
    }

    @Override
    public boolean isStatus(Command command) {
        return ShardedReplicationStatus.isStatus(command);
    }

    @Override
    public Map<String, Result> mergeStatus(Result.Array ofDefaultGroup, List<Result> ofShards) {
        return ShardedReplicationStatus.merge(ofDefaultGroup, ofShards);
    }

    @Override
    public Command afterWaiting(Command command, long waitedNanos) {
        return BlockingTimeouts.shorten(command, Duration.ofNanos(waitedNanos));
    }

    @Override
    public @Nullable Command positionQuery(Command command) {
        return XreadPositions.query(command);
    }

    @Override
    public Command withPositions(Command command, Result positions) {
        return XreadPositions.fix(command, positions);
    }

    /** The new forms begin with a word, where earlier command versions expect a number and fail. */
    private void applySharedState(WriteContext context, Command command, Reply reply) throws IOException {
        boolean hasNewForms = context.version() >= CommandVersionGate.NODE_LIMITS_VERSION;
        if (hasNewForms && command.is(0, "grant")) {
            memory.apply(
                    context,
                    command.string(1),
                    command.count() > 2 ? MemoryGrants.parseGrant(command.string(2)) : null);
            reply.ok();
        } else if (hasNewForms && command.is(0, "script")) {
            scripts.addEvaluated(context, command.bytes(1));
            reply.ok();
        } else if (hasNewForms && command.is(0, "update") && command.count() >= 4) {
            updateSharedState(context, command, reply);
        } else {
            replaceSharedState(context, command, reply);
        }
    }

    private void updateSharedState(WriteContext context, Command command, Reply reply) throws IOException {
        long hash = command.integer(1);
        long firstRemoved = 4 + 2 * command.integer(2);
        long firstAdded = firstRemoved + command.integer(3);
        if (firstRemoved < 4
                || firstAdded < firstRemoved
                || firstAdded > command.count()
                || (command.count() - firstAdded) % 2 != 0) {
            throw CommandException.syntax();
        }
        ReplicatedSettings settings = changedSettings(command, 4, firstRemoved);
        Set<String> removed = IntStream.range((int) firstRemoved, (int) firstAdded)
                .mapToObj(command::string)
                .collect(Collectors.toSet());
        Map<String, byte[]> added = new LinkedHashMap<>();
        for (int i = (int) firstAdded; i < command.count(); i += 2) {
            added.put(command.string(i), command.bytes(i + 1));
        }
        scripts.parts()
                .updateParts(
                        removed,
                        added,
                        settings.scriptFlushes() != database.settings().scriptFlushes());
        database.configure(context, settings);
        reply.integer(scripts.parts().partNames().hashCode() == hash ? 1 : 0);
    }

    private ReplicatedSettings changedSettings(Command command, int from, long to) {
        ReplicatedSettings settings = database.settings();
        for (int i = from; i < to; i += 2) {
            settings = settings.with(command.string(i), command.string(i + 1));
        }
        return settings;
    }

    private void replaceSharedState(WriteContext context, Command command, Reply reply) throws IOException {
        long firstScript = 2 + 2 * command.integer(0);
        long firstLibrary = firstScript + command.integer(1);
        if (firstScript < 2 || firstLibrary < firstScript || firstLibrary > command.count()) {
            throw CommandException.syntax();
        }
        ReplicatedSettings settings = changedSettings(command, 2, firstScript);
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
