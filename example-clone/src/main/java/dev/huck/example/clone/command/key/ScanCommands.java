package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.key.RecentScanCursors.Position;
import dev.huck.example.clone.command.set.IntegerSets;
import dev.huck.example.clone.command.zset.ScoreCodec;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** {@code SCAN}, which iterates over the keys in sorted order, and {@code HSCAN}, {@code SSCAN} and {@code ZSCAN}. */
public final class ScanCommands {
    private static final String[] OPTIONS = {"cursor", "[MATCH pattern]", "[COUNT count]", "[TYPE type]"};

    private final Database database;
    private final ScanCursors cursors;

    public ScanCommands(Database database, ScanCursors cursors) {
        this.database = database;
        this.cursors = cursors;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.read(
                "scan",
                atLeast(1),
                this::scan,
                spec -> spec.check(command -> ScanOptions.of(command, 0))
                        .tips("request_policy:cursor")
                        .help("Returns some keys, and a cursor for the next ones.", OPTIONS));
        declare(
                table,
                "hscan",
                StoredValue.DataType.HASH,
                "Returns some fields of a hash with their values, and a cursor.");
        declare(
                table,
                "sscan",
                StoredValue.DataType.SET,
                "Returns some members of a set, and a cursor for the next ones.");
        declare(
                table,
                "zscan",
                StoredValue.DataType.ZSET,
                "Returns some members of a sorted set with their scores, and a cursor.");
    }

    private void declare(CommandTable.Builder table, String name, StoredValue.DataType kind, String help) {
        String group = kind == StoredValue.DataType.ZSET ? "sorted-set" : kind.typeName;
        table.group(group, "@" + group.replace("-", ""));
        List<String> syntax = new ArrayList<>(List.of("key", OPTIONS[0], OPTIONS[1], OPTIONS[2]));
        if (kind == StoredValue.DataType.HASH) {
            syntax.add("[NOVALUES]");
        }
        table.read(
                name,
                atLeast(2),
                (context, command, reply) -> scan(context, command, reply, kind),
                spec -> spec.keys(KeySpec.at(1).access("RO", "access"))
                        .check(command -> ScanOptions.cursor(
                                command,
                                1)) // Only the cursor is checked here, because the other options are ignored if the key
                        // does not exist.
                        .help(help, syntax.toArray(String[]::new)));
    }

    private void scan(ReadContext context, Command command, Reply reply) {
        ScanOptions asked = ScanOptions.of(command, 0);
        // A script may store what a scan returns, so the pages of a scan in the log must never change.
        ScanOptions options = context instanceof WriteContext ? asked : asked.withUnescapedPrefix();
        ScannedKeys keys = new ScannedKeys.OfDatabase(context, database);
        Position from = cursors.next(context, options, keys);
        ScanPage page =
                new ScanPage(options, from.expected(), database.memoryGuard().newCounter());
        database.visit(context, from.key(), (key, kind) -> {
            if (!page.admits(key)) {
                return false;
            }
            if (options.allows(kind) && options.pattern().matches(key)) {
                page.add(key);
            }
            return true;
        });
        page.write(context, reply, cursors, keys);
    }

    /** Scans the elements of one collection. As in Redis, a small collection is returned in a single page. */
    private void scan(ReadContext context, Command command, Reply reply, StoredValue.DataType kind) {
        StoredValue value = database.find(context, command.bytes(0));
        HashValue hash = kind == StoredValue.DataType.HASH ? database.hash(context, value) : null;
        CollectionFieldMap fields = hash == null ? database.fields(value, kind) : hash.fieldsIncludingExpired();
        ScanOptions asked = value == null
                ? ScanOptions.of(Command.of("", "0"), 0)
                : ScanOptions.of(command, 1, hash != null && !CommandVersionGate.isBeforeRedis74(context));
        boolean isPacked = fields.collection() == StoredValue.NO_COLLECTION;
        ScanOptions options = isPacked ? asked.withoutPaging() : asked;
        ScannedKeys keys = new ScannedKeys.OfCollection(fields);
        Position from = cursors.next(context, options, keys);
        ScanPage page =
                new ScanPage(options, from.expected(), database.memoryGuard().newCounter());
        List<byte[]> integers = kind == StoredValue.DataType.SET ? IntegerSets.members(context, fields) : null;
        if (integers != null) {
            integers.stream().filter(options.pattern()::matches).forEach(page::add);
            page.write(context, reply, cursors, keys);
            return;
        }
        // Since command version 4, a small hash is not sorted, so any of its fields may match the pattern.
        boolean isSorted = hash == null || !isPacked || CommandVersionGate.isBeforeRedis74(context);
        fields.visit(from.key(), (field, marked, bytes, offset, length) -> {
            if (isSorted && !page.admits(field)) {
                return false;
            }
            if (options.pattern().matches(field) && (hash == null || !hash.isExpired(field))) {
                page.add(field);
                if (hash != null && !options.omitsValues()) {
                    page.add(Arrays.copyOfRange(bytes, offset, offset + length));
                } else if (kind == StoredValue.DataType.ZSET) {
                    double score = ScoreCodec.decode(bytes, offset);
                    String text = isPacked ? ScoreCodec.packedText(context, score) : ScoreCodec.text(context, score);
                    page.add(text.getBytes(StandardCharsets.US_ASCII));
                }
            }
            return true;
        });
        page.write(context, reply, cursors, keys);
    }
}
