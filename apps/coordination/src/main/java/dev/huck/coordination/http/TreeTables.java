package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;

import dev.huck.coordination.http.ChildLister.Child;
import dev.huck.coordination.tree.state.TreePath;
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

    /** Lists a path's parent, its own value and its children. The cursor is the last child of the previous page. */
    CompletionStage<DataTable> list(String filter, String cursor) {
        String top = filter.length() > 1 && filter.endsWith("/") ? filter.substring(0, filter.length() - 1) : filter;
        return ChildLister.list(client, top, cursor, ROWS + 1).thenCompose(children -> {
            DataTable table = new DataTable("Path", "Kind", "Version", "Expires", "Value")
                    .next(children.size() > ROWS ? children.get(ROWS - 1).path() : "");
            List<Child> rows = new ArrayList<>(children.subList(0, Math.min(ROWS, children.size())));
            if (!top.equals("/")) {
                table.directory(TreePath.parent(top), ".. (parent)", "", "", "", "");
                if (cursor.isEmpty()) {
                    rows.add(0, new Child(top, false));
                }
            }

            // The values are read one after the other, because each may have a megabyte.
            CompletionStage<DataTable> filled = CompletableFuture.completedFuture(table);
            for (Child row : rows) {
                filled = filled.thenCompose(
                        before -> client.send("key", "get", row.path()).thenApply(node -> addRow(before, row, node)));
            }
            return filled;
        });
    }

    /** A path that has both a value and children leads to its children, where its own row opens the value. */
    private static DataTable addRow(DataTable table, Child row, Result reply) {
        String name = cell(row.path()) + (row.hasChildren() ? "/" : "");
        if (reply instanceof Result.Error error && error.message().startsWith("NOPERM")) {
            String[] cells = {name, "(NOPERM)", "", "", ""};
            return row.hasChildren() ? table.directory(row.path(), cells) : table.row("", cells);
        }
        Map<String, Result> node = fields(reply);
        if (node.isEmpty()) {
            return table; // The path was deleted after it had been listed.
        }
        String kind = cell(node.get("kind"));
        String preview =
                node.get("value") instanceof Result.Bulk value ? DataTable.text(value.bytes(), PREVIEW_BYTES) : "";
        String[] cells = {name, kind, cell(node.get("version")), expiry(node), preview};
        if (row.hasChildren()) {
            return table.directory(row.path(), cells);
        }
        return kind.equals("directory") ? table : table.row(row.path(), cells);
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
                case "set" ->
                    client.send("set", "range", path, from, ROWS + 1)
                            .thenApply(members -> set(elements(members), from));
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
        members.stream().limit(ROWS).forEach(member -> table.row("", cell(member)));
        return table.next(members.size() > ROWS ? Integer.toString(from + ROWS) : "");
    }

    /** No command reads the middle of a queue. */
    private CompletionStage<DataTable> queue(String path) {
        return queueCell("len", path)
                .thenCompose(length -> queueCell("front", path)
                        .thenCombine(
                                queueCell("back", path),
                                (front, back) ->
                                        new DataTable("Length", "Front", "Back").row("", length, front, back)));
    }

    private CompletionStage<String> queueCell(String subcommand, String path) {
        return client.send("queue", subcommand, path)
                .thenApply(reply -> cell(elements(reply).get(0)));
    }
}
