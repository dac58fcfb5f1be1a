package dev.huck.coordination.http;

import dev.huck.raft.api.Result;
import dev.huck.service.http.DataCell;
import dev.huck.service.http.DataTable;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

    static DataCell path(String path) {
        return DataCell.name(path.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a number or string as a cell; an absent field is an empty cell. */
    static DataCell cell(@Nullable Result value) {
        return value instanceof Result.Bulk bulk ? DataCell.value(bulk.bytes()) : DataCell.text(text(value));
    }

    /** Returns a number or a word of the coordinator, which needs no escapes; an absent field is empty. */
    static String text(@Nullable Result value) {
        if (value instanceof Result.Int number) {
            return Long.toString(number.value());
        }
        return value instanceof Result.Simple || value instanceof Result.Bulk ? value.asString() : "";
    }

    static String duration(@Nullable Result seconds) {
        return seconds == null ? "" : DataTable.duration(TimeUnit.SECONDS.toMillis(seconds.asLong()));
    }

    /** Parses a cursor that counts the rows or bytes of the previous pages. */
    static int offset(String cursor) {
        return cursor.isEmpty() ? 0 : Math.max(0, Integer.parseInt(cursor));
    }
}
