package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;
import static dev.huck.coordination.http.TableCells.text;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds one page of the status page's table of locks, with a row for each holder and waiter. */
final class LockTables {
    private final String kind;
    private final DataTable table;
    /** The rows of the first primitive that the previous pages have shown. */
    private final long firstRow;

    private long rowCount;

    private LockTables(String kind, long firstRow) {
        this.kind = kind;
        this.firstRow = firstRow;
        List<String> columns = new ArrayList<>(List.of("Path", "State", "Label", "Token", "Lease left", "Session"));
        switch (kind) {
            case "election" -> columns.add(2, "Value");
            case "semaphore" -> columns.add(2, "Permits");
            case "barrier" -> columns.add(2, "Parties");
            default -> {}
        }
        table = new DataTable(columns.toArray(String[]::new));
    }

    /**
     * Lists the locks, or the primitives of another kind. A user who may not list all with the prefix gets those that it
     * may see.
     *
     * @param kind the command that lists them, such as {@code lock}
     * @param cursor the number of rows to skip, followed by the last path that the previous pages have shown completely
     */
    static CompletionStage<DataTable> list(
            Client client, String kind, String prefix, String cursor, ReadablePaths readable) {
        int slash = cursor.contains("/") ? cursor.indexOf('/') : cursor.length();
        LockTables page = new LockTables(kind, TableCells.offset(cursor.substring(0, slash)));
        String after = cursor.substring(slash);
        List<String> prefixes = readable.prefixes(prefix);
        List<String> paths = readable.paths(prefix);
        if (readable.coversPrefix(prefix) || (prefixes.isEmpty() && paths.isEmpty())) {
            // If the user may see nothing, the command's refusal says why.
            prefixes = List.of(prefix);
            paths = List.of();
        } else {
            page.table.note("Only the paths that this user may read are listed.");
        }
        List<CompletionStage<List<Result>>> replies = new ArrayList<>();
        for (String each : prefixes) {
            List<Object> arguments = new ArrayList<>(List.of("list", each, "count", DataTable.PAGE_ROWS + 2));
            if (!after.isEmpty()) {
                arguments.addAll(List.of("after", after));
            }
            replies.add(client.send(kind, arguments.toArray()).thenApply(TableCells::elements));
        }
        paths.forEach(path -> replies.add(client.send(kind, "get", path)
                .thenApply(found -> fields(found).isEmpty() ? List.of() : List.of(found))));
        return byPath(replies).thenApply(primitives -> page.of(primitives.tailMap(after, false), after));
    }

    private static CompletionStage<NavigableMap<String, Map<String, Result>>> byPath(
            List<CompletionStage<List<Result>>> replies) {
        CompletionStage<NavigableMap<String, Map<String, Result>>> merged =
                CompletableFuture.completedFuture(new TreeMap<>());
        for (CompletionStage<List<Result>> reply : replies) {
            merged = merged.thenCombine(reply, (all, primitives) -> {
                primitives.forEach(each -> all.put(text(fields(each).get("path")), fields(each)));
                return all;
            });
        }
        return merged;
    }

    private DataTable of(Map<String, Map<String, Result>> primitives, String after) {
        long end = firstRow + DataTable.PAGE_ROWS;
        String lastComplete = after;
        for (Map.Entry<String, Map<String, Result>> primitive : primitives.entrySet()) {
            long rowsBefore = rowCount;
            addRows(primitive.getValue());
            if (rowCount > end) {
                return table.next((end - rowsBefore) + lastComplete);
            }
            lastComplete = primitive.getKey();
        }
        return table;
    }

    private void addRows(Map<String, Result> primitive) {
        List<Result> holders = elements(primitive.get("holders"));
        List<Result> waiters = elements(primitive.get("waiters"));
        if (holders.isEmpty() && waiters.isEmpty() && countRow()) {
            addRow(primitive, "free", Map.of());
        }
        for (int i = 0; i < holders.size() + waiters.size(); i++) {
            if (countRow()) {
                int waiter = i - holders.size();
                Result claim = waiter < 0 ? holders.get(i) : waiters.get(waiter);
                addRow(primitive, waiter < 0 ? "holds" : "waits, number " + (waiter + 1), fields(claim));
            }
        }
    }

    private void addRow(Map<String, Result> primitive, String state, Map<String, Result> claim) {
        List<DataCell> cells = new ArrayList<>(List.of(
                TableCells.path(text(primitive.get("path"))),
                DataCell.text(state + (text(claim.get("mode")).equals("shared") ? " (shared)" : "")),
                cell(claim.get("label")),
                cell(claim.get("token")),
                DataCell.text(TableCells.duration(claim.get("left"))),
                cell(claim.get("session"))));
        switch (kind) {
            case "election" -> cells.add(2, cell(claim.get("value")));
            case "semaphore" -> cells.add(2, DataCell.text(permits(primitive, claim)));
            case "barrier" -> cells.add(2, cell(primitive.get("parties")));
            default -> {}
        }
        table.row("", cells);
    }

    private static String permits(Map<String, Result> semaphore, Map<String, Result> claim) {
        String own = claim.isEmpty() ? "0" : text(claim.get("permits"));
        return own + " of " + text(semaphore.get("permits")) + " (" + text(semaphore.get("free")) + " free)";
    }

    /** Counts one more row, and returns whether that row is on this page. */
    private boolean countRow() {
        long row = rowCount++;
        return row >= firstRow && row < firstRow + DataTable.PAGE_ROWS;
    }
}
