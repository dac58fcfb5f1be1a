package dev.huck.json;

import dev.huck.raft.api.ReadContext;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The fields of a service other than its tables and indexes. */
record FieldsPart(NavigableMap<String, Json> values) implements StatePart {
    /** @param service the service's object, or a copy */
    static FieldsPart of(TableState tables, Object service) {
        NavigableMap<String, Json> values = new TreeMap<>();
        for (TableState.Value value : tables.values()) {
            StateField field = value.field();
            if (tables.isInUse(field)) {
                values.put(
                        field.javaName(),
                        out -> ValueCodec.JSON.writerFor(field.type()).writeValue(out, field.get(service)));
            }
        }
        return new FieldsPart(values);
    }

    /** @param tables null unless a later version has tables, some of which may be maps until then */
    static FieldsPart of(JsonStateCodec codec, @Nullable TableState tables) {
        NavigableMap<String, Json> values = codec.fields();
        if (tables != null) {
            tables.fields().tables().forEach((field, table) -> {
                Map<?, ?> map = table.formerMap();
                if (map != null) {
                    values.put(field.javaName(), codec.describe(map, FormerJsonState.mapTypeOf(field, Map.class)));
                }
            });
        }
        return new FieldsPart(values);
    }

    @Override
    public String name() {
        return "@fields";
    }

    @Override
    public Map<String, Object> summary() {
        return StatePart.summary("fields", values.size());
    }

    @Override
    public List<String> columns() {
        return List.of("field", "value");
    }

    @Override
    public Iterator<Row> rows(StateQuery query, ReadContext context) {
        return values.tailMap(query.cursor(), false).entrySet().stream()
                .map(each -> new Row(each.getKey(), each.getKey(), 0, List.of(Json.of(each.getKey()), each.getValue())))
                .iterator();
    }

    @Override
    public @Nullable Json open(String id, ReadContext context) {
        return values.get(id);
    }
}
