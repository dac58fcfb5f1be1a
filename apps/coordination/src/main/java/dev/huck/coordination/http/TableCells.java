package dev.huck.coordination.http;

import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the replies of commands to cells of the status page's tables. */
final class TableCells {
    private TableCells() {}

    /** Returns the elements of an array reply, or throws an error reply. */
    static List<Result> elements(@Nullable Result reply) {
        return reply != null && reply.orThrow() instanceof Result.Array array ? array.elements() : List.of();
    }

    /** Returns the fields of a map reply in their order; none for a null reply. */
    static Map<String, Result> fields(Result reply) {
        List<Result> elements = elements(reply);
        Map<String, Result> fields = new LinkedHashMap<>();
        for (int i = 0; i < elements.size(); i += 2) {
            fields.put(elements.get(i).asString(), elements.get(i + 1));
        }
        return fields;
    }

    static String cell(String text) {
        return DataTable.text(text.getBytes(StandardCharsets.UTF_8), DataTable.CELL_BYTES);
    }

    /** Returns a number or string as a cell; an absent field is an empty cell. */
    static String cell(@Nullable Result value) {
        if (value instanceof Result.Int number) {
            return Long.toString(number.value());
        }
        if (value instanceof Result.Simple simple) {
            return cell(simple.text());
        }
        return value instanceof Result.Bulk bulk ? DataTable.text(bulk.bytes(), DataTable.CELL_BYTES) : "";
    }

    static String seconds(@Nullable Result value) {
        return value == null ? "" : cell(value) + " s";
    }

    /** Parses a cursor that counts the rows or bytes of the previous pages. */
    static int offset(String cursor) {
        return cursor.isEmpty() ? 0 : Math.max(0, Integer.parseInt(cursor));
    }
}
