package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Builds one page of the status page's table of locks, with a row for each holder and waiter. */
final class LockTables {
    private final DataTable table = new DataTable("Path", "State", "Label", "Token", "Lease left", "Session");
    /** The rows of the first primitive that the previous pages have shown. */
    private final long firstRow;

    private long rowCount;

    private LockTables(long firstRow) {
        this.firstRow = firstRow;
    }

    /**
     * Lists the locks, or the primitives of another kind.
     *
     * @param kind the command that lists them, such as {@code lock}
     * @param cursor the number of rows to skip, followed by the last path that the previous pages have shown completely
     */
    static CompletionStage<DataTable> list(Client client, String kind, String prefix, String cursor) {
        int slash = cursor.contains("/") ? cursor.indexOf('/') : cursor.length();
        LockTables page = new LockTables(TableCells.offset(cursor.substring(0, slash)));
        String after = cursor.substring(slash);
        List<Object> arguments = new ArrayList<>(List.of("list", prefix, "count", DataTable.PAGE_ROWS + 2));
        if (!after.isEmpty()) {
            arguments.addAll(List.of("after", after));
        }
        return client.send(kind, arguments.toArray()).thenApply(reply -> page.of(reply, after));
    }

    private DataTable of(Result reply, String after) {
        long end = firstRow + DataTable.PAGE_ROWS;
        String lastComplete = after;
        for (Result primitive : elements(reply)) {
            long rowsBefore = rowCount;
            Map<String, Result> fields = fields(primitive);
            addRows(fields);
            if (rowCount > end) {
                return table.next((end - rowsBefore) + lastComplete);
            }
            lastComplete = Objects.requireNonNull(fields.get("path")).asString();
        }
        return table;
    }

    private void addRows(Map<String, Result> primitive) {
        String path = cell(primitive.get("path"));
        List<Result> holders = elements(primitive.get("holders"));
        List<Result> waiters = elements(primitive.get("waiters"));
        if (holders.isEmpty() && waiters.isEmpty() && countRow()) {
            table.row("", path, "free", "", "", "", "");
        }
        holders.forEach(holder -> addClaim(path, "holds", holder));
        for (int i = 0; i < waiters.size(); i++) {
            addClaim(path, "waits, number " + (i + 1), waiters.get(i));
        }
    }

    private void addClaim(String path, String state, Result reply) {
        if (countRow()) {
            Map<String, Result> claim = fields(reply);
            table.row(
                    "",
                    path,
                    state + details(claim),
                    cell(claim.get("label")),
                    cell(claim.get("token")),
                    TableCells.seconds(claim.get("left")),
                    cell(claim.get("session")));
        }
    }

    private static String details(Map<String, Result> claim) {
        if (claim.containsKey("permits")) {
            return " (permits: " + cell(claim.get("permits")) + ")";
        }
        if (claim.containsKey("value")) {
            return " (value: " + cell(claim.get("value")) + ")";
        }
        return cell(claim.get("mode")).equals("shared") ? " (shared)" : "";
    }

    /** Counts one more row, and returns whether that row is on this page. */
    private boolean countRow() {
        long row = rowCount++;
        return row >= firstRow && row < firstRow + DataTable.PAGE_ROWS;
    }
}
