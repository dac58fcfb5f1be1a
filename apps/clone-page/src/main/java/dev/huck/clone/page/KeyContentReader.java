package dev.huck.clone.page;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Reads one key for the status page, with commands that return only a part of a large value. */
final class KeyContentReader {
    private static final int PREVIEW_BYTES = 80;
    private static final int ROWS = DataTable.PAGE_ROWS;

    private static final Map<String, SizeCommand> SIZE_COMMANDS = Map.of(
            "string", new SizeCommand("strlen", "byte", "bytes"),
            "list", new SizeCommand("llen", "element", "elements"),
            "hash", new SizeCommand("hlen", "field", "fields"),
            "set", new SizeCommand("scard", "member", "members"),
            "zset", new SizeCommand("zcard", "member", "members"),
            "stream", new SizeCommand("xlen", "entry", "entries"));

    private final Client client;
    private final byte[] key;

    private record SizeCommand(String name, String unit, String units) {
        String format(long size) {
            return String.format(Locale.ROOT, "%,d %s", size, size == 1 ? unit : units);
        }
    }

    /** The cells that describe a key in a list. A cell whose command was refused says so. */
    record Summary(String type, String size, String ttl, String preview) {}

    KeyContentReader(Client client, byte[] key) {
        this.client = client;
        this.key = key;
    }

    /** Returns the key's summary; empty if the key has been deleted since it was listed. */
    CompletionStage<Optional<Summary>> summary() {
        return client.send("type", (Object) key).thenCompose(reply -> {
            String type = reply.asString();
            SizeCommand sizes = SIZE_COMMANDS.get(type);
            if (sizes == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletionStage<String> size = client.send(sizes.name(), (Object) key)
                    .thenApply(found -> found.isError() ? refusal(found) : sizes.format(found.asLong()));
            CompletionStage<String> ttl = client.send("ttl", (Object) key).thenApply(KeyContentReader::ttl);
            CompletionStage<String> preview = type.equals("string") ? preview() : CompletableFuture.completedFuture("");
            return size.thenCompose(sizeText -> ttl.thenCombine(
                    preview, (ttlText, start) -> Optional.of(new Summary(type, sizeText, ttlText, start))));
        });
    }

    private static String ttl(Result seconds) {
        if (seconds.isError()) {
            return refusal(seconds);
        }
        return seconds.asLong() < 0 ? "" : String.format(Locale.ROOT, "%,d s", seconds.asLong());
    }

    private CompletionStage<String> preview() {
        return client.send("getrange", key, 0, PREVIEW_BYTES)
                .thenApply(start -> start.isError()
                        ? refusal(start)
                        : DataTable.text(bytes(start), PREVIEW_BYTES).replaceFirst("… \\(\\d+ bytes\\)$", "…"));
    }

    private static String refusal(Result error) {
        return "(" + ((Result.Error) error).message().split(" ", 2)[0] + ")";
    }

    /** Returns one page of the key's value. */
    CompletionStage<DataTable> page(String cursor) {
        return client.send("type", (Object) key).thenCompose(type -> switch (type.asString()) {
            case "string" -> string(offset(cursor));
            case "list" -> list(offset(cursor));
            case "zset" -> sortedSet(offset(cursor));
            case "hash" -> scan("hscan", cursor, "Field", "Value");
            case "set" -> scan("sscan", cursor, "Member");
            case "stream" -> stream(cursor);
            default -> throw new CommandException("ERR the key no longer exists");
        });
    }

    private static long offset(String cursor) {
        return cursor.isEmpty() ? 0 : Integer.toUnsignedLong(Integer.parseUnsignedInt(cursor));
    }

    private CompletionStage<DataTable> string(long from) {
        long end = from + DataTable.VALUE_BYTES;
        CompletionStage<Result> range = client.send("getrange", key, from, end - 1);
        return range.thenCombine(client.send("strlen", (Object) key), (part, size) -> {
            String text = DataTable.text(bytes(part), DataTable.VALUE_BYTES);
            long length = size.asLong();
            DataTable table = new DataTable("Value").row("", text);
            if (length > DataTable.VALUE_BYTES) {
                long last = Math.min(end, length);
                table.note(String.format(Locale.ROOT, "Bytes %,d to %,d of %,d.", from + 1, last, length));
            }
            return table.next(end < length ? Long.toString(end) : "");
        });
    }

    // The ranges below ask for one more row than a page has, to learn whether another page follows.

    private CompletionStage<DataTable> list(long from) {
        return client.send("lrange", key, from, from + ROWS).thenApply(reply -> {
            List<Result> found = elements(reply);
            DataTable table = new DataTable("Index", "Element");
            for (int i = 0; i < Math.min(ROWS, found.size()); i++) {
                table.row("", Long.toString(from + i), cell(found.get(i)));
            }
            return table.next(found.size() > ROWS ? Long.toString(from + ROWS) : "");
        });
    }

    private CompletionStage<DataTable> sortedSet(long from) {
        return client.send("zrange", key, from, from + ROWS, "withscores").thenApply(reply -> {
            List<Result> found = flatten(reply);
            DataTable table = rows(found.subList(0, Math.min(found.size(), 2 * ROWS)), "Member", "Score");
            return table.next(found.size() > 2 * ROWS ? Long.toString(from + ROWS) : "");
        });
    }

    private CompletionStage<DataTable> scan(String command, String cursor, String... columns) {
        return client.send(command, key, cursor.isEmpty() ? "0" : cursor, "count", ROWS)
                .thenApply(reply -> {
                    String next = elements(reply).get(0).asString();
                    return rows(flatten(elements(reply).get(1)), columns).next(next.equals("0") ? "" : next);
                });
    }

    private CompletionStage<DataTable> stream(String cursor) {
        return client.send("xrange", key, cursor.isEmpty() ? "-" : cursor, "+", "count", ROWS + 1)
                .thenApply(reply -> {
                    List<Result> found = elements(reply);
                    DataTable table = new DataTable("ID", "Fields and values");
                    for (Result entry : found.subList(0, Math.min(ROWS, found.size()))) {
                        List<Result> fields = flatten(elements(entry).get(1));
                        String text = fields.stream()
                                .limit(ROWS)
                                .map(KeyContentReader::cell)
                                .collect(Collectors.joining("  ", "", fields.size() > ROWS ? " …" : ""));
                        table.row("", cell(elements(entry).get(0)), text);
                    }
                    return table.next(
                            found.size() > ROWS ? cell(elements(found.get(ROWS)).get(0)) : "");
                });
    }

    private static DataTable rows(List<Result> cells, String... columns) {
        DataTable table = new DataTable(columns);
        for (int i = 0; i < cells.size(); i += columns.length) {
            List<Result> row = cells.subList(i, i + columns.length);
            table.row("", row.stream().map(KeyContentReader::cell).toArray(String[]::new));
        }
        return table;
    }

    private static String cell(Result value) {
        return DataTable.text(bytes(value), DataTable.CELL_BYTES);
    }

    private static List<Result> flatten(Result reply) {
        return reply.orThrow() instanceof Result.Array array
                ? array.elements().stream()
                        .flatMap(each -> flatten(each).stream())
                        .toList()
                : List.of(reply);
    }

    static List<Result> elements(Result array) {
        return ((Result.Array) array.orThrow()).elements();
    }

    static byte[] bytes(Result bulk) {
        return ((Result.Bulk) bulk.orThrow()).bytes();
    }
}
