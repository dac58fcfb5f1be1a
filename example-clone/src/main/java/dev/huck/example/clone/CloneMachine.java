package dev.huck.example.clone;

import dev.huck.example.clone.common.Arguments;
import dev.huck.example.clone.common.Redelivery;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Dump;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Upgrade;
import dev.huck.example.clone.dumps.RdbCommands;
import dev.huck.example.clone.dumps.RdbExport;
import dev.huck.example.clone.dumps.RdbImport;
import dev.huck.example.clone.dumps.RdbProgress;
import dev.huck.example.clone.geo.GeoMembers;
import dev.huck.example.clone.geo.GeoSearch;
import dev.huck.example.clone.hashes.Hashes;
import dev.huck.example.clone.keys.Copies;
import dev.huck.example.clone.keys.Databases;
import dev.huck.example.clone.keys.Expiry;
import dev.huck.example.clone.keys.Inspection;
import dev.huck.example.clone.keys.KeyEvents;
import dev.huck.example.clone.keys.Keyspace;
import dev.huck.example.clone.keys.Scan;
import dev.huck.example.clone.keys.Sort;
import dev.huck.example.clone.lists.ListMoves;
import dev.huck.example.clone.lists.ListPositions;
import dev.huck.example.clone.lists.Lists;
import dev.huck.example.clone.memory.Eviction;
import dev.huck.example.clone.memory.Growth;
import dev.huck.example.clone.memory.HeapSize;
import dev.huck.example.clone.memory.Memory;
import dev.huck.example.clone.scripts.ScriptSupport;
import dev.huck.example.clone.scripts.Scripts;
import dev.huck.example.clone.sets.SetMath;
import dev.huck.example.clone.sets.Sets;
import dev.huck.example.clone.sorted.SortedSetMath;
import dev.huck.example.clone.sorted.SortedSetPops;
import dev.huck.example.clone.sorted.SortedSetRanges;
import dev.huck.example.clone.sorted.SortedSets;
import dev.huck.example.clone.streams.StreamClaims;
import dev.huck.example.clone.streams.StreamGroupReads;
import dev.huck.example.clone.streams.StreamGroups;
import dev.huck.example.clone.streams.StreamInfo;
import dev.huck.example.clone.streams.StreamPending;
import dev.huck.example.clone.streams.StreamReads;
import dev.huck.example.clone.streams.Streams;
import dev.huck.example.clone.strings.BitFields;
import dev.huck.example.clone.strings.Bits;
import dev.huck.example.clone.strings.CommonSubsequence;
import dev.huck.example.clone.strings.Counters;
import dev.huck.example.clone.strings.HyperLogLogs;
import dev.huck.example.clone.strings.Strings;
import dev.huck.example.clone.strings.Substrings;
import dev.huck.example.clone.transactions.InDatabase;
import dev.huck.example.clone.transactions.Transactions;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The state machine of the Redis clone: the keys, their values and the Redis commands that work on them. */
public final class CloneMachine implements Machine {
    private final Upgrade upgrade = new Upgrade();
    private final Database database;
    private final Transactions transactions;
    private final Scripts scripts;
    private final Eviction eviction;
    private final Redelivery redelivery;
    private final HeapSize heapSize;
    private final RdbImport imports;
    private final RdbExport exports;
    private final CommandTable commands;

    /** Creates an empty state machine that does not depend on the heap size of this process. */
    public CloneMachine() {
        this(HeapSize.UNKNOWN);
    }

    /**
     * Creates an empty state machine that refuses commands which need too large a share of the given heap.
     *
     * @param heap the heap size of this process, in bytes
     */
    public CloneMachine(long heap) {
        database = new Database(upgrade);
        Queues queues = new Queues(database);
        eviction = new Eviction(database);
        transactions = new Transactions(database, queues, eviction);
        scripts = new Scripts(database, queues, eviction);
        imports = new RdbImport(database, queues, scripts);
        exports = new RdbExport(database, scripts);
        redelivery = new Redelivery(database);
        Growth growth = new Growth(database);
        commands = table(queues, growth);
        heapSize = new HeapSize(database, commands, heap, System::nanoTime);
        growth.consistOf(commands);
        imports.consistOf(commands);
        eviction.consistOf(commands);
        transactions.consistOf(commands);
        scripts.consistOf(commands);
        redelivery.consistOf(commands);
    }

    @Override
    public void command(Applier applier, Command command) {
        Caller caller = applier.caller();
        if (InDatabase.isWrapper(command)) {
            upgrade.route(caller);
            Command inner = InDatabase.unwrap(commands, command);
            int number = Arguments.database(command, 0);
            commands.dispatch(new InDatabase(applier, database, commands, upgrade, number, command), inner);
        } else if (caller.database() == 0) {
            handle(applier, command);
        } else {
            handle(new InDatabase(applier, database, commands, upgrade, caller.database(), null), command);
        }
    }

    private void handle(Applier applier, Command command) {
        heapSize.before(applier.caller(), command);
        try {
            scripts.route(applier, command);
        } catch (CommandException e) {
            Transactions.refused(applier.caller());
            throw e;
        }
        if (!transactions.route(applier, command)
                && !StreamReads.route(applier, command)
                && !Scripts.replace(applier, command)
                && !imports.route(applier, command)
                && !exports.route(applier, command)) {
            upgrade.dispatch(commands, applier, command);
        }
    }

    @Override
    public void refused(Caller caller) {
        Transactions.refused(caller);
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
        Database.Image image = database.capture();
        Scripts.Image known = scripts.capture();
        RdbProgress progress = imports.capture();
        Redelivery.Image unconfirmed = redelivery.capture();
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                Dump.write(image, out);
                known.write(out, progress.isOn() || !unconfirmed.isEmpty());
                progress.write(out, !unconfirmed.isEmpty());
                unconfirmed.write(out);
            }

            @Override
            public void discard() {
                image.release();
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Dump.read(in, database);
        scripts.restore(in);
        imports.restore(in);
        redelivery.restore(in);
    }

    /** Returns the database, for inspection by tests. */
    Database database() {
        return database;
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public long nextTick() {
        if (eviction.isDue()) {
            return 0;
        }
        return imports.isOn() ? Long.MAX_VALUE : Math.min(database.nextTick(), redelivery.nextTick());
    }

    @Override
    public Map<String, String> settings() {
        return database.settings().all();
    }

    @Override
    public int databases() {
        return Database.COUNT;
    }

    /** Removes expired keys, evicts keys above {@code maxmemory}, and pushes back the elements of unconfirmed pops. */
    @Override
    public void tick(WriteContext context) throws IOException {
        if (!imports.isOn()) {
            database.tick(context);
            redelivery.tick(context);
        }
        eviction.evict(context);
    }

    @Override
    public VersionRange versions() {
        return new VersionRange(1, ScriptSupport.isThere() ? Upgrade.SCRIPTS : Upgrade.NEWEST);
    }

    @Override
    public Map<String, Map<String, String>> info() {
        return Figures.of(database, eviction, scripts, redelivery);
    }

    private CommandTable table(Queues queues, Growth growth) {
        CommandTable.Builder table = CommandTable.builder()
                .around(handler -> imports.around(
                        eviction.around(growth.around(database.notifications().around(handler, KeyEvents::new)))));
        new Databases(database, queues).declare(table);
        InDatabase.declare(table);
        eviction.declare(table);
        redelivery.declare(table);
        new Strings(database).declare(table);
        new Substrings(database).declare(table);
        new CommonSubsequence(database).declare(table);
        new Counters(database).declare(table);
        new Bits(database).declare(table);
        new BitFields(database).declare(table);
        new HyperLogLogs(database).declare(table);
        new Keyspace(database, redelivery).declare(table);
        new Expiry(database).declare(table);
        new Scan(database).declare(table);
        new Copies(database, queues).declare(table);
        new Sort(database, queues).declare(table);
        Lists lists = new Lists(database, queues);
        lists.declare(table);
        new ListMoves(database, lists, queues, redelivery).declare(table);
        new ListPositions(database, lists).declare(table);
        new Hashes(database).declare(table);
        new Sets(database).declare(table);
        new SetMath(database).declare(table);
        SortedSets sorted = new SortedSets(database, queues);
        sorted.declare(table);
        new SortedSetRanges(database, sorted).declare(table);
        new SortedSetPops(database, sorted, queues, redelivery).declare(table);
        new SortedSetMath(database, sorted).declare(table);
        new GeoMembers(database, sorted).declare(table);
        new GeoSearch(database, sorted).declare(table);
        Streams streams = new Streams(database, queues);
        streams.declare(table);
        StreamGroups groups = new StreamGroups(database, streams, queues);
        groups.declare(table);
        new StreamReads(database, streams, queues).declare(table);
        new StreamGroupReads(database, streams, groups, queues).declare(table);
        new StreamPending(streams).declare(table);
        new StreamClaims(streams, groups).declare(table);
        new StreamInfo(streams).declare(table);
        transactions.declare(table);
        scripts.declare(table);
        new Memory(database).declare(table);
        new Inspection(database).declare(table);
        new RdbCommands(database, queues).declare(table);
        imports.declare(table);
        RdbExport.declare(table);
        return table.build();
    }
}
