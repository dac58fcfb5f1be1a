package dev.huck.clone.page;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Reads one key for the status page, with commands that return only a part of a large value. */
final class KeyContentReader {
    static final String GONE = "ERR the key no longer exists";

    /** Separates the item of a stream from the id of an entry. */
    static final String ENTRY_SEPARATOR = "/";

    private static final int ROWS = DataTable.PAGE_ROWS;
    private static final int PREVIEW_FIELDS = 4;
    private static final int PREVIEW_BYTES = 80;

    private final Client client;
    private final byte[] key;

    KeyContentReader(Client client, byte[] key) {
        this.client = client;
        this.key = key;
    }

    /** Returns one page of the key's value. */
    CompletionStage<DataTable> page(String cursor) {
        return KeySummary.read(client, key).thenCompose(found -> {
            KeySummary summary = found.orElseThrow(() -> new CommandException(GONE));
            CompletionStage<DataTable> page = switch (summary.type()) {
                case "string" -> string(offset(cursor));
                case "list" -> list(offset(cursor));
                case "zset" -> sortedSet(offset(cursor));
                case "hash" -> hash(cursor);
                case "set" -> set(cursor);
                default -> stream(cursor);
            };
            return page.thenApply(table -> table.note(summary.sentences()));
        });
    }

    private static long offset(String cursor) {
        return cursor.isEmpty() ? 0 : Integer.toUnsignedLong(Integer.parseUnsignedInt(cursor));
    }

    // The ranges below ask for one more byte or row than a page has, to learn what follows.

    private CompletionStage<DataTable> string(long from) {
        return client.send("getrange", key, from, from + DataTable.VALUE_BYTES)
                .thenCombine(
                        client.send("strlen", (Object) key),
                        (part, length) -> DataTable.value(bytes(part), from, length.asLong()));
    }

    private CompletionStage<DataTable> list(long from) {
        return client.send("lrange", key, from, from + ROWS).thenApply(reply -> {
            List<Result> found = elements(reply);
            DataTable table = new DataTable("Index", "Element");
            for (int i = 0; i < Math.min(ROWS, found.size()); i++) {
                table.row("", List.of(DataCell.text(Long.toString(from + i)), cell(found.get(i))));
            }
            return table.next(found.size() > ROWS ? Long.toString(from + ROWS) : "");
        });
    }

    private CompletionStage<DataTable> sortedSet(long from) {
        return client.send("zrange", key, from, from + ROWS, "withscores")
                .thenApply(reply -> pairs(flatten(reply), from, "Member", "Score"));
    }

    /** Returns a page of the pairs that begin at an offset. */
    private static DataTable pairs(List<Result> cells, long from, String... columns) {
        DataTable table = new DataTable(columns);
        for (int i = 0; i < Math.min(cells.size(), 2 * ROWS); i += 2) {
            table.row("", List.of(cell(cells.get(i)), cell(cells.get(i + 1))));
        }
        return table.next(cells.size() > 2 * ROWS ? Long.toString(from + ROWS) : "");
    }

    private CompletionStage<List<Result>> scan(String command, String cursor) {
        return client.send(command, key, cursor.isEmpty() ? "0" : cursor, "count", ROWS)
                .thenApply(KeyContentReader::elements);
    }

    private static String next(List<Result> scan) {
        String cursor = scan.get(0).asString();
        return cursor.equals("0") ? "" : cursor;
    }

    private CompletionStage<DataTable> set(String cursor) {
        return scan("sscan", cursor).thenApply(scan -> {
            DataTable table = new DataTable("Member").next(next(scan));
            elements(scan.get(1)).forEach(member -> table.row("", List.of(cell(member))));
            return table;
        });
    }

    private CompletionStage<DataTable> hash(String cursor) {
        return scan("hscan", cursor).thenCompose(scan -> {
            List<Result> cells = flatten(scan.get(1));
            return fieldTtls(cells).thenApply(ttls -> {
                boolean expires = !ttls.stream().allMatch(String::isEmpty);
                DataTable table =
                        expires ? new DataTable("Field", "Expires in", "Value") : new DataTable("Field", "Value");
                for (int i = 0; i < cells.size(); i += 2) {
                    DataCell field = DataCell.name(bytes(cells.get(i)));
                    DataCell value = cell(cells.get(i + 1));
                    table.row(
                            "",
                            expires ? List.of(field, DataCell.text(ttls.get(i / 2)), value) : List.of(field, value));
                }
                return table.next(next(scan));
            });
        });
    }

    /** Returns a text for each field; none while the cluster's version has no {@code HPTTL}, and so no field expires. */
    private CompletionStage<List<String>> fieldTtls(List<Result> cells) {
        int fields = cells.size() / 2;
        if (fields == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Object> arguments = new ArrayList<>(List.of(key, "fields", fields));
        IntStream.range(0, fields).forEach(i -> arguments.add(bytes(cells.get(2 * i))));
        return client.send("hpttl", arguments.toArray()).thenApply(reply -> {
            if (reply instanceof Result.Error error && error.message().startsWith("ERR")) {
                return List.of();
            }
            return IntStream.range(0, fields)
                    .mapToObj(i -> KeySummary.ttl(
                            reply.isError() ? reply : elements(reply).get(i)))
                    .toList();
        });
    }

    private CompletionStage<DataTable> stream(String cursor) {
        return client.send("xrange", key, cursor.isEmpty() ? "-" : cursor, "+", "count", ROWS + 1)
                .thenApply(reply -> {
                    List<Result> found = elements(reply);
                    DataTable table = new DataTable("ID", "Fields");
                    String item = KeyItems.item(key) + ENTRY_SEPARATOR;
                    for (Result entry : found.subList(0, Math.min(ROWS, found.size()))) {
                        String id = elements(entry).get(0).asString();
                        table.row(item + id, id, preview(flatten(elements(entry).get(1))));
                    }
                    return table.next(
                            found.size() > ROWS
                                    ? elements(found.get(ROWS)).get(0).asString()
                                    : "");
                });
    }

    /** Returns a line for each of an entry's first fields. */
    private static String preview(List<Result> cells) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < Math.min(cells.size(), 2 * PREVIEW_FIELDS); i += 2) {
            lines.add(quoted(cells.get(i)) + ": " + quoted(cells.get(i + 1)));
        }
        int more = cells.size() / 2 - PREVIEW_FIELDS;
        return String.join("\n", lines) + (more > 0 ? "\n… and " + more + " more" : "");
    }

    private static String quoted(Result text) {
        return '"' + DataTable.text(bytes(text), PREVIEW_BYTES).replace("\"", "\\\"") + '"';
    }

    /** Returns one page of the fields of a stream's entry. */
    CompletionStage<DataTable> entry(String id, String cursor) {
        long from = offset(cursor);
        return client.send("xrange", key, id, id, "count", 1).thenApply(reply -> {
            if (elements(reply).isEmpty()) {
                throw new CommandException("ERR the entry no longer exists");
            }
            List<Result> cells = flatten(elements(elements(reply).get(0)).get(1));
            return pairs(cells.subList((int) Math.min(2 * from, cells.size()), cells.size()), from, "Field", "Value");
        });
    }

    private static DataCell cell(Result value) {
        return DataCell.value(bytes(value));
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
