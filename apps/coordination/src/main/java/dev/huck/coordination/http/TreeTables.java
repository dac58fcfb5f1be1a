package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;
import static dev.huck.coordination.http.TableCells.text;

import dev.huck.coordination.http.ChildLister.Child;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the status page's tables of the tree. The right to {@code LS} shows paths, and {@code KEY GET} values. */
final class TreeTables {
    private static final int ROWS = DataTable.PAGE_ROWS;

    private final Client client;

    TreeTables(Client client) {
        this.client = client;
    }

    /** Lists a path's parent, its own value and its children. The cursor is the last child of the previous page. */
    CompletionStage<DataTable> list(String filter, String cursor, ReadablePaths readable) {
        String top = filter.length() > 1 && filter.endsWith("/") ? filter.substring(0, filter.length() - 1) : filter;
        DataTable table = new DataTable("Path", "Kind", "Version", "Expires", "Value");
        if (!top.equals("/")) {
            table.directory(TreePath.parent(top), ".. (parent)", "", "", "", "");
        }
        List<Child> named = readable.coversSubtree(top) ? List.of() : namedPaths(top, readable);
        if (!named.isEmpty()) {
            return addRows(table.note("Only the paths that this user may read are listed."), named);
        }
        return ChildLister.list(client, top, cursor, ROWS + 1).thenCompose(children -> {
            table.next(children.size() > ROWS ? children.get(ROWS - 1).path() : "");
            List<Child> rows = new ArrayList<>(children.subList(0, Math.min(ROWS, children.size())));
            if (!top.equals("/") && cursor.isEmpty()) {
                rows.add(0, new Child(top, false));
            }
            return addRows(table, rows);
        });
    }

    /** Returns the paths at and below a path that the user's patterns name. */
    private static List<Child> namedPaths(String top, ReadablePaths readable) {
        return readable.paths(top).stream()
                .filter(path -> top.equals("/") || path.equals(top) || path.startsWith(top + "/"))
                .map(path -> new Child(path, readable.coversSubtree(path)))
                .toList();
    }

    /** The values are read one after the other, because each may have a megabyte. */
    private CompletionStage<DataTable> addRows(DataTable table, List<Child> rows) {
        CompletionStage<DataTable> filled = CompletableFuture.completedFuture(table);
        for (Child row : rows) {
            filled = filled.thenCompose(
                    before -> client.send("key", "get", row.path()).thenApply(node -> addRow(before, row, node)));
        }
        return filled;
    }

    /** A path that has both a value and children leads to its children, where its own row opens the value. */
    private static DataTable addRow(DataTable table, Child row, Result reply) {
        DataCell name = TableCells.path(row.path() + (row.hasChildren() ? "/" : ""));
        if (reply instanceof Result.Error error && error.message().startsWith("NOPERM")) {
            DataCell none = DataCell.text("");
            List<DataCell> cells = List.of(name, DataCell.text("(NOPERM)"), none, none, none);
            table.note(error.message());
            return row.hasChildren() ? table.directory(row.path(), cells) : table.row("", cells);
        }
        Map<String, Result> node = fields(reply);
        if (node.isEmpty()) {
            return table; // The path was deleted after it had been listed.
        }
        DataCell preview =
                node.get("value") instanceof Result.Bulk value ? DataCell.preview(value.bytes()) : DataCell.text("");
        List<DataCell> cells =
                List.of(name, cell(node.get("kind")), cell(node.get("version")), DataCell.text(expiry(node)), preview);
        if (row.hasChildren()) {
            return table.directory(row.path(), cells);
        }
        return text(node.get("kind")).equals("directory") ? table : table.row(row.path(), cells);
    }

    private static String expiry(Map<String, Result> node) {
        if (node.containsKey("session")) {
            return "with session " + text(node.get("session"));
        }
        return node.containsKey("ttl") ? "in " + TableCells.duration(node.get("ttl")) : "";
    }

    /** Returns one page of the value at a path. */
    CompletionStage<DataTable> open(String path, String cursor) {
        return client.send("key", "get", path).thenCompose(reply -> {
            Map<String, Result> node = fields(reply);
            String kind = text(node.get("kind"));
            String expiry = expiry(node).isEmpty() ? "It does not expire." : "It expires " + expiry(node) + ".";
            String note = "A " + kind + " at version " + text(node.get("version")) + ". " + expiry;
            if (node.get("value") instanceof Result.Bulk value) {
                return CompletableFuture.completedFuture(
                        DataTable.value(value.bytes(), cursor).note(note));
            }
            if (!kind.equals("set") && !kind.equals("queue")) {
                throw new CommandException("NOTFOUND " + path + " has no value");
            }
            int from = TableCells.offset(cursor);
            return client.send(kind, "range", path, from, ROWS + 1)
                    .thenApply(values -> collection(kind.equals("queue"), elements(values), from)
                            .note(note));
        });
    }

    private static DataTable collection(boolean isQueue, List<Result> values, int from) {
        DataTable table = isQueue ? new DataTable("Position", "Value") : new DataTable("Member");
        for (int i = 0; i < Math.min(ROWS, values.size()); i++) {
            DataCell value = cell(values.get(i));
            table.row("", isQueue ? List.of(DataCell.text(Integer.toString(from + i)), value) : List.of(value));
        }
        return table.next(values.size() > ROWS ? Integer.toString(from + ROWS) : "");
    }
}
