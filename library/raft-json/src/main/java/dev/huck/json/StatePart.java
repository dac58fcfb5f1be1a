package dev.huck.json;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** One list of a service's raw state, such as a table or the timers, as the {@link StateCommand} shows it. */
interface StatePart {
    /** A value that is converted only when it is shown, and only as far as it is shown. */
    interface Json {
        void writeTo(OutputStream out) throws IOException;

        /** @param value a value of a class of the JDK */
        static Json of(@Nullable Object value) {
            return out -> out.write(ValueCodec.JSON.writeValueAsBytes(value));
        }

        static Json object(List<String> names, List<Json> values) {
            return out -> {
                out.write('{');
                for (int i = 0; i < names.size(); i++) {
                    if (i > 0) {
                        out.write(',');
                    }
                    of(names.get(i)).writeTo(out);
                    out.write(':');
                    values.get(i).writeTo(out);
                }
                out.write('}');
            };
        }
    }

    /**
     * A row of a list.
     *
     * @param id what {@link #open} takes
     * @param cursor what {@link #rows} takes to continue after this row
     * @param bytes the size that the row is stored with, which limits the work for a page
     */
    record Row(String id, String cursor, long bytes, List<Json> cells) {}

    String name();

    /** Returns the kind and the size, in constant time. */
    Map<String, Object> summary();

    List<String> columns();

    /** Returns the rows after the query's cursor. They are read one by one. */
    Iterator<Row> rows(StateQuery query, ReadContext context);

    /** Returns all of a row; null if there is none with that id. */
    @Nullable
    Json open(String id, ReadContext context);

    default boolean hasKeys() {
        return false;
    }

    /** Returns a row as an object that has the columns as its fields. */
    default Json whole(Row row) {
        return Json.object(columns(), row.cells());
    }

    static Map<String, Object> summary(String kind, long size) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("kind", kind);
        fields.put("size", size);
        return fields;
    }

    static <T> Stream<T> stream(Iterator<T> elements) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(elements, Spliterator.ORDERED), false);
    }

    /** Reads a number in an id or a cursor. */
    static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw invalidCursor();
        }
    }

    static CommandException invalidCursor() {
        return new CommandException("ERR invalid cursor or id: pass one that a page of this list has returned");
    }
}
