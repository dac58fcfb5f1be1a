package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the status page's tables of the tree. The right to {@code LS} shows paths, and {@code KEY GET} values. */
final class TreeTables {
    private static final int PREVIEW_BYTES = 80;
    private static final int ROWS = DataTable.PAGE_ROWS;

    private final Client client;

    TreeTables(Client client) {
        this.client = client;
    }

    /** Lists a path and its descendants. The cursor is the last path of the previous page. */
    CompletionStage<DataTable> list(String filter, String cursor) {
        String top = filter.length() > 1 && filter.endsWith("/") ? filter.substring(0, filter.length() - 1) : filter;
        CompletionStage<Result> listed = cursor.isEmpty()
                ? client.send("ls", top, "count", ROWS + 1)
                : client.send("ls", top, "count", ROWS + 1, "after", cursor);
        return listed.thenCompose(reply -> {
            List<String> paths = new ArrayList<>(cursor.isEmpty() && !top.equals("/") ? List.of(top) : List.of());
            paths.addAll(fields(reply).keySet());
            DataTable table = new DataTable("Path", "Kind", "Version", "Expires", "Value")
                    .next(paths.size() > ROWS ? paths.get(ROWS - 1) : "");

            // The values are read one after the other, because each may have a megabyte.
            CompletionStage<DataTable> filled = CompletableFuture.completedFuture(table);
            for (String path : paths.subList(0, Math.min(ROWS, paths.size()))) {
                filled = filled.thenCompose(
                        rows -> client.send("key", "get", path).thenApply(node -> addRow(rows, path, node)));
            }
            return filled;
        });
    }

    private static DataTable addRow(DataTable table, String path, Result reply) {
        if (reply instanceof Result.Error error && error.message().startsWith("NOPERM")) {
            return table.row("", cell(path), "(NOPERM)", "", "", "");
        }
        Map<String, Result> node = fields(reply);
        if (node.isEmpty()) {
            return table; // The path was deleted after it had been listed.
        }
        String kind = cell(node.get("kind"));
        return table.row(
                kind.equals("directory") ? "" : path,
                cell(path),
                kind,
                cell(node.get("version")),
                expiry(node),
                node.get("value") instanceof Result.Bulk value ? DataTable.text(value.bytes(), PREVIEW_BYTES) : "");
    }

    private static String expiry(Map<String, Result> node) {
        if (node.containsKey("session")) {
            return "with session " + cell(node.get("session"));
        }
        return node.containsKey("ttl") ? "in " + TableCells.seconds(node.get("ttl")) : "";
    }

    /** Returns one page of the value at a path. */
    CompletionStage<DataTable> open(String path, String cursor) {
        int from = TableCells.offset(cursor);
        return client.send("key", "get", path).thenCompose(reply -> {
            Map<String, Result> node = fields(reply);
            if (node.get("value") instanceof Result.Bulk value) {
                return CompletableFuture.completedFuture(blob(value.bytes(), from));
            }
            return switch (cell(node.get("kind"))) {
                case "set" -> client.send("set", "union", path).thenApply(members -> set(elements(members), from));
                case "queue" -> queue(path);
                default -> throw new CommandException("NOTFOUND " + path + " has no value");
            };
        });
    }

    private static DataTable blob(byte[] value, int offset) {
        int from = Math.min(offset, value.length);
        int end = Math.min(value.length, from + DataTable.VALUE_BYTES);
        String text = DataTable.text(Arrays.copyOfRange(value, from, end), DataTable.VALUE_BYTES);
        DataTable table = new DataTable("Value").row("", text);
        if (value.length > DataTable.VALUE_BYTES) {
            table.note(String.format(Locale.ROOT, "Bytes %,d to %,d of %,d.", from + 1, end, value.length));
        }
        return table.next(end < value.length ? Integer.toString(end) : "");
    }

    private static DataTable set(List<Result> members, int from) {
        DataTable table = new DataTable("Member");
        members.stream().skip(from).limit(ROWS).forEach(member -> table.row("", cell(member)));
        return table.next(members.size() - from > ROWS ? Integer.toString(from + ROWS) : "");
    }

    /** No command reads the middle of a queue. */
    private CompletionStage<DataTable> queue(String path) {
        return queueCell("len", path).thenCompose(length -> queueCell("front", path)
                .thenCombine(queueCell("back", path), (front, back) -> new DataTable("Length", "Front", "Back")
                        .row("", length, front, back)));
    }

    private CompletionStage<String> queueCell(String subcommand, String path) {
        return client.send("queue", subcommand, path)
                .thenApply(reply -> cell(elements(reply).get(0)));
    }
}
