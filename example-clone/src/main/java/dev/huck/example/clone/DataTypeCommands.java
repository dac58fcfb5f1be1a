package dev.huck.example.clone;

import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.geo.GeoCommands;
import dev.huck.example.clone.command.geo.GeoSearchCommands;
import dev.huck.example.clone.command.hash.HashCommands;
import dev.huck.example.clone.command.hash.HashFieldExpiryCommands;
import dev.huck.example.clone.command.key.ExpiryCommands;
import dev.huck.example.clone.command.key.KeyspaceCommands;
import dev.huck.example.clone.command.key.RenameCopyCommands;
import dev.huck.example.clone.command.key.ScanCommands;
import dev.huck.example.clone.command.key.ScanCursors;
import dev.huck.example.clone.command.key.SortCommand;
import dev.huck.example.clone.command.list.ListCommands;
import dev.huck.example.clone.command.list.ListIndexCommands;
import dev.huck.example.clone.command.list.ListMoveAndPopCommands;
import dev.huck.example.clone.command.set.SetAlgebraCommands;
import dev.huck.example.clone.command.set.SetCommands;
import dev.huck.example.clone.command.stream.StreamClaimCommands;
import dev.huck.example.clone.command.stream.StreamCommands;
import dev.huck.example.clone.command.stream.StreamDeleteCommands;
import dev.huck.example.clone.command.stream.StreamPendingEntryCommands;
import dev.huck.example.clone.command.stream.XgroupCommands;
import dev.huck.example.clone.command.stream.XinfoCommands;
import dev.huck.example.clone.command.stream.XreadCommand;
import dev.huck.example.clone.command.stream.XreadgroupCommand;
import dev.huck.example.clone.command.string.BitfieldCommands;
import dev.huck.example.clone.command.string.BitmapCommands;
import dev.huck.example.clone.command.string.ConditionalDeleteCommands;
import dev.huck.example.clone.command.string.CounterCommands;
import dev.huck.example.clone.command.string.HyperLogLogCommands;
import dev.huck.example.clone.command.string.LcsCommand;
import dev.huck.example.clone.command.string.StringCommands;
import dev.huck.example.clone.command.string.SubstringCommands;
import dev.huck.example.clone.command.zset.SortedSetAlgebraCommands;
import dev.huck.example.clone.command.zset.SortedSetCommands;
import dev.huck.example.clone.command.zset.SortedSetPopCommands;
import dev.huck.example.clone.command.zset.SortedSetRangeCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.raft.api.CommandTable;

/** Declares the commands for keys and for each type of value. */
final class DataTypeCommands {
    private DataTypeCommands() {}

    static void declare(
            CommandTable.Builder table,
            Database database,
            ReadyKeys readyKeys,
            PopRedelivery redelivery,
            ScanCursors scanCursors) {
        new StringCommands(database).declare(table);
        new ConditionalDeleteCommands(database).declare(table);
        new SubstringCommands(database).declare(table);
        new LcsCommand(database).declare(table);
        new CounterCommands(database).declare(table);
        new BitmapCommands(database).declare(table);
        new BitfieldCommands(database).declare(table);
        new HyperLogLogCommands(database).declare(table);
        new KeyspaceCommands(database, redelivery).declare(table);
        new ExpiryCommands(database).declare(table);
        new ScanCommands(database, scanCursors).declare(table);
        new RenameCopyCommands(database, readyKeys).declare(table);
        new SortCommand(database, readyKeys).declare(table);
        ListCommands lists = new ListCommands(database, readyKeys);
        lists.declare(table);
        new ListMoveAndPopCommands(database, lists, readyKeys, redelivery).declare(table);
        new ListIndexCommands(database, lists).declare(table);
        new HashCommands(database).declare(table);
        new HashFieldExpiryCommands(database).declare(table);
        new SetCommands(database).declare(table);
        new SetAlgebraCommands(database).declare(table);
        SortedSetCommands sorted = new SortedSetCommands(database, readyKeys);
        sorted.declare(table);
        new SortedSetRangeCommands(database, sorted).declare(table);
        new SortedSetPopCommands(database, sorted, readyKeys, redelivery).declare(table);
        new SortedSetAlgebraCommands(database, sorted).declare(table);
        new GeoCommands(database, sorted).declare(table);
        new GeoSearchCommands(database, sorted).declare(table);
        StreamCommands streams = new StreamCommands(database, readyKeys);
        streams.declare(table);
        XgroupCommands groups = new XgroupCommands(database, streams, readyKeys);
        groups.declare(table);
        new XreadCommand(database, streams, readyKeys).declare(table);
        new XreadgroupCommand(database, streams, groups, readyKeys).declare(table);
        new StreamPendingEntryCommands(streams).declare(table);
        new StreamDeleteCommands(database, streams).declare(table);
        new StreamClaimCommands(streams, groups).declare(table);
        new XinfoCommands(streams).declare(table);
    }
}
