package dev.huck.example.clone;

import dev.huck.common.LoggedRefusals;
import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.dump.CommandEffects;
import dev.huck.example.clone.command.dump.DumpRestoreCommands;
import dev.huck.example.clone.command.dump.RdbSyncCommand;
import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.command.dump.RedisImportProgress;
import dev.huck.example.clone.command.dump.ReplicationCommands;
import dev.huck.example.clone.command.dump.ReplicationStream;
import dev.huck.example.clone.command.key.DatabaseCommands;
import dev.huck.example.clone.command.key.ObjectCommands;
import dev.huck.example.clone.command.key.RecentScanCursors;
import dev.huck.example.clone.command.key.ScanCursors;
import dev.huck.example.clone.command.key.ShardCheckCommands;
import dev.huck.example.clone.command.memory.FreeingCommands;
import dev.huck.example.clone.command.memory.GrantedMemory;
import dev.huck.example.clone.command.memory.HeapSizeProposer;
import dev.huck.example.clone.command.memory.KeyEvictor;
import dev.huck.example.clone.command.memory.MemoryUsageCommand;
import dev.huck.example.clone.command.memory.WriteGrowthLimiter;
import dev.huck.example.clone.command.script.CapturedScripts;
import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.script.ScriptEngineLoader;
import dev.huck.example.clone.command.stream.StreamTimers;
import dev.huck.example.clone.command.stream.XreadCommand;
import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.command.transaction.ClientTransaction;
import dev.huck.example.clone.command.transaction.SelectedDatabaseApplier;
import dev.huck.example.clone.command.transaction.TransactionCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.KeyspaceChecksum;
import dev.huck.example.clone.store.KeyspaceSnapshotFormat;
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
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.ShortReads;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.UnescapedErrors;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.redis.RedisHooks;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The state machine of the Redis clone: the keys, their values and the Redis commands that work on them. */
public final class CloneMachine
        implements Machine,
                RedisHooks,
                ShortReads,
                UnescapedErrors,
                SchemaAware,
                MemoryAccount,
                TimeCorrection.Handler {

    /** A fast command takes a time in proportion to its arguments, as {@code MGET} does. */
    private static final int MAX_SHORT_READ_ARGUMENTS = 32;

    private static final int MAX_SHORT_READ_BYTES = 4 << 10;
    private final CommandVersionGate versionGate = new CommandVersionGate();
    private final ScanCursors scanCursors = new ScanCursors(versionGate);
    private final ReadOnlyMode readOnly = new ReadOnlyMode();
    private final Database database;
    private final TransactionCommands transactions;
    private final ScriptCommands scripts;
    private final KeyEvictor eviction;
    private final PopRedelivery redelivery;
    private final StreamTimers streamTimers;
    private final HeapSizeProposer heapSize;
    private final GrantedMemory memory;
    private final RedisImportCommands imports;
    private final RdbSyncCommand exports;
    private final ReplicationStream stream;
    private final ReplicationCommands replication;
    private final ShardCheckCommands shardCheck;
    private final CloneSharding sharding;
    private final CommandTable commands;

    /** The names of the commands with Redis's flag {@code fast}. */
    private final Set<String> fastCommands;
    /** The number of key changes that the newest snapshot of this node contains. Not replicated. */
    private volatile long savedChanges;

    private volatile int versionInUse = CommandVersionGate.HUCK_2_VERSION;

    /** Creates an empty state machine that does not depend on the heap size of this process. */
    public CloneMachine() {
        this(HeapSizeProposer.UNKNOWN);
    }

    /**
     * Creates an empty state machine that refuses commands which need too large a share of the given heap.
     *
     * @param heap the heap size of this process, in bytes
     */
    public CloneMachine(long heap) {
        database = new Database(versionGate);
        ReadyKeys readyKeys = new ReadyKeys(database);
        eviction = new KeyEvictor(database);
        scripts = new ScriptCommands(database, readyKeys, eviction, readOnly);
        transactions = new TransactionCommands(database, readyKeys, eviction, scripts, readOnly);
        stream = new ReplicationStream(database);
        imports = new RedisImportCommands(database, readyKeys, scripts, readOnly, stream);
        readOnly.setImportCheck(imports::isActive);
        replication = new ReplicationCommands(database, stream, imports, readOnly);
        exports = new RdbSyncCommand(database, scripts, stream, imports.copy());
        redelivery = new PopRedelivery(database);
        streamTimers = new StreamTimers(database, readyKeys);
        memory = new GrantedMemory(database, eviction, heap);
        sharding = new CloneSharding(database, scripts, memory, imports);
        shardCheck = new ShardCheckCommands(database, sharding::isShared, ClientTransaction::firstWatchedKey);
        WriteGrowthLimiter growth = new WriteGrowthLimiter(database);
        commands = table(readyKeys, growth).withOwner(this);
        fastCommands = commands.specs().stream()
                .filter(spec -> spec.flags().contains("fast"))
                .map(CommandSpec::name)
                .collect(Collectors.toSet());
        heapSize = new HeapSizeProposer(database, commands, heap, System::nanoTime);
        database.memoryGuard().setNeedsReservation(growth::isInShortWrite);
        memory.setCommandTable(commands);
        growth.setCommandTable(commands);
        imports.setCommandTable(commands);
        readOnly.setCommandTable(commands);
        eviction.setCommandTable(commands);
        transactions.setCommandTable(commands);
        scripts.setCommandTable(commands);
        redelivery.setCommandTable(commands);
    }

    @Override
    public void command(Applier applier, Command command) {
        try {
            selectDatabase(applier, command);
        } catch (CommandException e) {
            LoggedRefusals.applyOrThrow(e, commands, applier, command);
        }
    }

    private void selectDatabase(Applier applier, Command command) {
        Caller caller = applier.caller();
        if (SelectedDatabaseApplier.isWrapper(command)) {
            versionGate.rejectIfOldMembers(caller);
            Command inner = SelectedDatabaseApplier.unwrap(commands, command);
            int number = NumericArguments.database(command, 0);
            versionGate.dispatch(
                    commands,
                    new SelectedDatabaseApplier(applier, database, commands, versionGate, number, command),
                    inner);
        } else if (RedisCaller.of(caller).database() == 0) {
            handle(applier, command);
        } else {
            handle(
                    new SelectedDatabaseApplier(
                            applier,
                            database,
                            commands,
                            versionGate,
                            RedisCaller.of(caller).database(),
                            null),
                    command);
        }
    }

    private void handle(Applier applier, Command command) {
        heapSize.beforeCommand(applier.caller(), command);
        shardCheck.beforeCommand(commands, applier.caller(), command);
        try {
            scripts.route(applier, command);
        } catch (CommandException e) {
            TransactionCommands.onCommandRefused(applier.caller());
            throw e;
        }
        if (!transactions.route(applier, command)
                && !XreadCommand.route(applier, command)
                && !ScriptCommands.attachCaller(applier, command)
                && !imports.route(applier, command)
                && !exports.route(applier, command)
                && !replication.route(applier, command)
                && !memory.route(applier, command)) {
            versionGate.dispatch(commands, applier, command);
        }
    }

    @Override
    public void prefetch(List<Command> reads) {
        database.prefetch(reads);
    }

    @Override
    public boolean isShort(Command read) {
        return read.count() <= MAX_SHORT_READ_ARGUMENTS
                && read.encodedLength() <= MAX_SHORT_READ_BYTES
                && fastCommands.contains(read.name())
                && !database.hasLongValues();
    }

    @Override
    public void refused(Caller caller) {
        TransactionCommands.onCommandRefused(caller);
    }

    @Override
    public void databaseUsed(Caller caller, int number, String command) {
        shardCheck.onDatabaseUsed(caller, number, command);
    }

    @Override
    public boolean takes(Caller caller, Command command) {
        return transactions.takes(caller, command);
    }

    /**
     * Captures the state without copying keys or values. Only data that changes while the snapshot is written is
     * copied.
     */
    @Override
    public Snapshot snapshot() {
        long changes = database.countChanges();
        Database.CapturedDatabases image = database.capture();
        CapturedScripts known = scripts.capture();
        RedisImportProgress progress = imports.capture();
        Snapshot copy = imports.captureCopy();
        PopRedelivery.CapturedPops unconfirmed = redelivery.capture();
        RecentScanCursors cursors = scanCursors.capture();
        Snapshot followed = replication.capture();
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                KeyspaceSnapshotFormat.write(image, out);
                // The format omits empty sections at the end.
                boolean hasCursors = !cursors.isEmpty() || followed != null;
                boolean hasPopsOrCursors = !unconfirmed.isEmpty() || hasCursors;
                known.write(out, progress.isActive() || hasPopsOrCursors);
                progress.write(out, copy, hasPopsOrCursors);
                unconfirmed.write(out, hasCursors);
                cursors.write(out, followed != null);
                if (followed != null) {
                    followed.writeTo(out);
                }
                savedChanges = changes;
            }

            @Override
            public void discard() {
                image.release();
                if (copy != null) {
                    copy.discard();
                }
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        KeyspaceSnapshotFormat.read(in, database);
        scripts.restore(in);
        imports.restore(in);
        redelivery.restore(in);
        scanCursors.restore(in);
        replication.restore(in);
    }

    /** Captures the state as {@link #snapshot} does. */
    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(ComparableState.allOf(List.of(
                KeyspaceChecksum.of(database.capture(), name -> name),
                database.settings()::addTo,
                scripts.capture()::addTo,
                imports.comparableState(),
                redelivery.capture()::addTo,
                scanCursors.capture()::addTo,
                replication.comparableState())));
    }

    @Override
    public Optional<Command> afterBackup() {
        return replication.afterBackup();
    }

    /** Returns the database, for inspection by tests. */
    Database database() {
        return database;
    }

    /** Returns the scripts, for inspection by tests. */
    ScriptCommands scripts() {
        return scripts;
    }

    /** Redis's clients expect Redis's errors, and a script's own, word for word. */
    @Override
    public boolean isSentUnescaped(String error) {
        return true;
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public long nextTick() {
        return nextTick(0);
    }

    @Override
    public long nextTick(long leadNanos) {
        if (eviction.isDue()) {
            return 0;
        }
        long expiry = imports.isActive()
                ? Long.MAX_VALUE
                : Math.min(
                        redelivery.nextTick(),
                        ExpiryIndex.withLead(Math.min(database.nextTick(), streamTimers.nextTick()), leadNanos));
        return Math.min(expiry, stream.nextTick());
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(database.settings().all());
        settings.put(ReplicatedSettings.HEAP_SIZE, Long.toString(heapSize.effectiveSize()));
        settings.put(
                ReplicatedSettings.REDELIVER_AFTER,
                Long.toString(database.settings().redeliverAfter(versionInUse)));
        return settings;
    }

    @Override
    public int databases() {
        return Database.COUNT;
    }

    @Override
    public Sharding sharding() {
        return sharding;
    }

    @Override
    public @Nullable String pubSubRefusal() {
        return readOnly.fence().readError();
    }

    @Override
    public boolean reportsKeys() {
        return true;
    }

    @Override
    public void setKeyListener(@Nullable KeyListener listener) {
        database.keyReporter().setListener(listener);
    }

    /** Removes expired keys, evicts keys above {@code maxmemory}, and pushes back the elements of unconfirmed pops. */
    @Override
    public void tick(WriteContext context) throws IOException {
        stream.tick(context, () -> {
            if (!imports.isActive()) {
                database.tick(context);
                redelivery.tick(context);
                streamTimers.tick(context);
            }
            eviction.evict(context);
        });
    }

    @Override
    public void timeCorrected(WriteContext context, TimeCorrection correction) throws IOException {
        stream.moveDeadline(correction);
        stream.tick(context, () -> database.ttlCorrector().correct(context, correction));
    }

    @Override
    public void setVersionInUse(int version, String recordedSchema) {
        versionInUse = version;
        redelivery.setVersion(version);
    }

    @Override
    public VersionRange versions() {
        return new VersionRange(
                1,
                ScriptEngineLoader.isAvailable()
                        ? CommandVersionGate.HUCK_2_VERSION
                        : CommandVersionGate.REDIS_7_0_VERSION);
    }

    @Override
    public Map<String, Map<String, String>> info() {
        Map<String, Map<String, String>> sections =
                InfoSections.of(database, eviction, scripts, redelivery, savedChanges);
        sections.put("Follow", replication.info());
        InfoSections.addStandby(sections, imports.copy());
        return sections;
    }

    @Override
    public Optional<String> notReadyReason() {
        return imports.copy().notReadyReason();
    }

    @Override
    public List<Metric> measurements() {
        return KeyspaceMetrics.of(database, imports);
    }

    @Override
    public RedisHooks.@Nullable ReplicationInfo replication() {
        return exports.replicationInfo();
    }

    @Override
    public Map<String, Long> memoryByKind() {
        return Map.of(
                "keys", database.estimatedBytes(), "scripts", scripts.sourceBytes(), "followers", reclaimableBytes());
    }

    @Override
    public boolean freesMemory(Command write) {
        try {
            Command inner =
                    SelectedDatabaseApplier.isWrapper(write) ? SelectedDatabaseApplier.unwrap(commands, write) : write;
            return TransactionCommands.partsOfLean(inner).stream()
                    .allMatch(part -> FreeingCommands.includes(commands, part));
        } catch (CommandException malformed) {
            return false;
        }
    }

    @Override
    public long reclaimableBytes() {
        return exports.reclaimableBytes();
    }

    @Override
    public void reclaimMemory() {
        exports.reclaimMemory();
    }

    @Override
    public void resetStatistics() {
        database.resetExpiredCount();
        eviction.resetEvictedCount();
    }

    @Override
    public String redisVersion(int inUse) {
        return inUse >= CommandVersionGate.REDIS_7_4_VERSION ? "7.4.0" : "7.0.0";
    }

    private CommandTable table(ReadyKeys readyKeys, WriteGrowthLimiter growth) {
        CommandEffects effects = new CommandEffects(database, scripts);
        CommandTable.Builder table =
                CommandWrappers.builder(database, effects, eviction, growth, readOnly, imports.copy(), stream);
        new DatabaseCommands(database, readyKeys, readOnly).declare(table);
        SelectedDatabaseApplier.declare(table);
        eviction.declare(table);
        redelivery.declare(table);
        DataTypeCommands.declare(table, database, readyKeys, redelivery, scanCursors);
        transactions.declare(table);
        scripts.declare(table);
        new MemoryUsageCommand(database).declare(table);
        new ObjectCommands(database).declare(table);
        new DumpRestoreCommands(database, readyKeys).declare(table);
        imports.declare(table);
        RdbSyncCommand.declare(table);
        replication.declare(table);
        shardCheck.declare(table);
        sharding.declare(table);
        return table.build();
    }
}
