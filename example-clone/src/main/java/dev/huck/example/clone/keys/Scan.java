package dev.huck.example.clone.keys;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Fields;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.sorted.Score;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** {@code SCAN}, which iterates over the keys in sorted order, and {@code HSCAN}, {@code SSCAN} and {@code ZSCAN}. */
public final class Scan {
    private static final String[] OPTIONS = {"cursor", "[MATCH pattern]", "[COUNT count]", "[TYPE type]"};
    private static final byte[] BEGINNING = {};

    private final Database database;
    private final Cursors cursors = new Cursors();

    public Scan(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.read("scan", atLeast(1), this::scan, spec -> spec.check(command -> ScanOptions.of(command, 0))
                .help("Returns some keys, and a cursor for the next ones.", OPTIONS));
        declare(table, "hscan", Value.Kind.HASH, "Returns some fields of a hash with their values, and a cursor.");
        declare(table, "sscan", Value.Kind.SET, "Returns some members of a set, and a cursor for the next ones.");
        declare(
                table,
                "zscan",
                Value.Kind.ZSET,
                "Returns some members of a sorted set with their scores, and a cursor.");
    }

    private void declare(CommandTable.Builder table, String name, Value.Kind kind, String help) {
        String group = kind == Value.Kind.ZSET ? "sorted-set" : kind.title;
        table.group(group, "@" + group.replace("-", ""));
        table.read(
                name, atLeast(2), (context, command, reply) -> scan(context, command, reply, kind), spec -> spec.keys(
                                KeySpec.at(1).access("RO", "access"))
                        .check(command ->
                                ScanOptions.cursor(command, 1)) // Only the cursor is checked here, because the other options are ignored if the key does not exist.
                        .help(help, "key", OPTIONS[0], OPTIONS[1], OPTIONS[2]));
    }

    private void scan(ReadContext context, Command command, Reply reply) {
        ScanOptions options = ScanOptions.of(command, 0);
        ScanPage page = new ScanPage(options, database.room().tally());
        byte[] from = cursors.next(
                context, options, goesOn -> database.visit(context, BEGINNING, (key, kind) -> goesOn.test(key)));
        database.visit(context, from, (key, kind) -> {
            if (!page.reaches(key)) {
                return false;
            }
            if (options.allows(kind) && options.pattern().matches(key)) {
                page.add(key);
            }
            return true;
        });
        page.write(context, reply, cursors);
    }

    /** Scans the elements of one collection. As in Redis, a small collection is returned in a single page. */
    private void scan(ReadContext context, Command command, Reply reply, Value.Kind kind) {
        Value value = database.find(context, command.bytes(0));
        Fields fields = database.fields(value, kind);
        ScanOptions asked = value == null ? ScanOptions.of(Command.of("", "0"), 0) : ScanOptions.of(command, 1);
        boolean isPacked = fields.collection() == Value.NO_COLLECTION;
        ScanOptions options = isPacked ? asked.forAll() : asked;
        ScanPage page = new ScanPage(options, database.room().tally());
        byte[] from = cursors.next(
                context,
                options,
                goesOn -> fields.visit(BEGINNING, (field, marked, bytes, offset, length) -> goesOn.test(field)));
        fields.visit(from, (field, marked, bytes, offset, length) -> {
            if (!page.reaches(field)) {
                return false;
            }
            if (options.pattern().matches(field)) {
                page.add(field);
                if (kind == Value.Kind.HASH) {
                    page.add(Arrays.copyOfRange(bytes, offset, offset + length));
                } else if (kind == Value.Kind.ZSET) {
                    double score = Score.decode(bytes, offset);
                    String text = isPacked ? Score.packedText(score) : Score.text(score);
                    page.add(text.getBytes(StandardCharsets.US_ASCII));
                }
            }
            return true;
        });
        page.write(context, reply, cursors);
    }
}
