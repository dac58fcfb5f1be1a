package dev.huck.coordination.http;

import static dev.huck.coordination.http.TableCells.cell;
import static dev.huck.coordination.http.TableCells.elements;
import static dev.huck.coordination.http.TableCells.fields;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Builds one page of the status page's table of locks, with a row for each holder and waiter. */
final class LockTables {
    private final DataTable table = new DataTable("Path", "State", "Label", "Token", "Lease left", "Session");
    private final long firstRow;
    private long rowCount;

    private LockTables(long firstRow) {
        this.firstRow = firstRow;
    }

    /**
     * Lists the locks, or the primitives of another kind.
     *
     * @param kind the command that lists them, such as {@code lock}
     * @param cursor the number of rows on the previous pages
     */
    static CompletionStage<DataTable> list(Client client, String kind, String prefix, String cursor) {
        LockTables page = new LockTables(TableCells.offset(cursor));
        return client.send(kind, "list", prefix).thenApply(page::of);
    }

    private DataTable of(Result reply) {
        long end = firstRow + DataTable.PAGE_ROWS;
        for (Result primitive : elements(reply)) {
            addRows(fields(primitive));
            if (rowCount > end) {
                return table.next(Long.toString(end));
            }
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
