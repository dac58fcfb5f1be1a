package dev.huck.json;

import dev.huck.btree.ReadableTree;
import dev.huck.raft.api.ReadContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of a table, in the order of their keys or of an index. No code of the service runs to show them. */
final class TablePart implements StatePart {
    /** An id or a cursor has a hash in place of the rest of a longer key, so that it fits into a URL. */
    private static final int MAX_KEY_BYTES = 384;

    private final StateField field;
    private final TreeStore store;
    private final TablePart table;
    private final Supplier<ServiceSchema> schema;
    private final int version;

    /** @param indexed null unless the store is an index */
    TablePart(
            StateField field,
            TreeStore store,
            @Nullable TablePart indexed,
            Supplier<ServiceSchema> schema,
            int version) {
        this.field = field;
        this.store = store;
        this.table = indexed == null ? this : indexed;
        this.schema = schema;
        this.version = version;
    }

    @Override
    public String name() {
        return field.javaName();
    }

    @Override
    public boolean hasKeys() {
        return true;
    }

    @Override
    public Map<String, Object> summary() {
        Map<String, Object> fields = StatePart.summary(
                store instanceof IndexStore ? "index" : "table", store.tree().size());
        fields.put("key", KeySearch.describe(TableState.keyTypeOf(field)));
        if (store instanceof IndexStore<?> index) {
            fields.put("table", table.name());
            fields.put("complete", index.firstMissing() == null ? "yes" : "no");
        }
        return fields;
    }

    private ServiceSchema.Stored stored() {
        return Objects.requireNonNull(schema.get().findStored(field.name()));
    }

    private RowLayout layout(boolean isKey) {
        return new RowLayout(schema.get(), version, isKey);
    }

    /** Returns the names of a record's components; none for a row of another type. */
    private List<String> components() {
        ServiceSchema.Type type = schema.get().type(table.stored().type());
        return type.kind() != ServiceSchema.Kind.RECORD
                ? List.of()
                : type.parts().stream()
                        .filter(part -> part.since() <= version)
                        .map(ServiceSchema.Part::name)
                        .toList();
    }

    @Override
    public List<String> columns() {
        List<String> columns = new ArrayList<>(store instanceof IndexStore ? List.of(name(), "key") : List.of("key"));
        columns.addAll(components().isEmpty() ? List.of("row") : components());
        return columns;
    }

    @Override
    public Iterator<Row> rows(StateQuery query, ReadContext context) {
        KeyRange range = query.key() == null
                ? KeyRange.ALL
                : KeyRange.of(KeySearch.encode(TableState.keyTypeOf(field), query.key(), query.isPrefix()));
        byte[] last = query.cursor().isEmpty() ? null : keyOf(query.cursor());
        return StatePart.stream(range.iterator(store.tree(), last))
                .map(this::rowOf)
                .iterator();
    }

    private Row rowOf(ReadableTree.Entry entry) {
        List<Json> cells = new ArrayList<>();
        boolean isIndex = store instanceof IndexStore;
        if (isIndex) {
            cells.add(keyJson(entry.key()));
        }
        byte[] key = isIndex ? IndexStore.rowKeyOf(entry) : entry.key();
        byte[] row = isIndex ? Objects.requireNonNull(table.store.tree().get(key)) : entry.value();
        cells.add(table.keyJson(key));
        cells.addAll(cellsOf(row));
        return new Row(idOf(key), idOf(entry.key()), (long) entry.key().length + row.length, cells);
    }

    private Json keyJson(byte[] key) {
        return out -> out.write(layout(true).toJson(stored().keyType(), key, false));
    }

    private List<Json> cellsOf(byte[] row) {
        String type = table.stored().type();
        List<String> names = components();
        if (names.isEmpty()) {
            return List.of(out -> out.write(layout(false).toJson(type, row, false)));
        }
        try {
            Map<String, byte[]> values = layout(false).componentsToJson(type, row);
            return names.stream()
                    .<Json>map(name -> out -> out.write(Objects.requireNonNull(values.get(name))))
                    .toList();
        } catch (IOException e) {
            return names.stream()
                    .<Json>map(name -> out -> {
                        throw e;
                    })
                    .toList();
        }
    }

    /** A row has the same form as in {@link TableDump}. */
    @Override
    public @Nullable Json open(String id, ReadContext context) {
        byte[] key = table.keyOf(id);
        byte[] row = table.store.tree().get(key);
        if (row == null) {
            return null;
        }
        Json value = out -> out.write(layout(false).toJson(table.stored().type(), row, false));
        return Json.object(List.of("key", "row"), List.of(table.keyJson(key), value));
    }

    private static String idOf(byte[] key) {
        String start = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Arrays.copyOf(key, Math.min(key.length, MAX_KEY_BYTES)));
        // The key of a record without components is empty, which a cursor must not be.
        return key.length <= MAX_KEY_BYTES && key.length > 0 ? start : start + "." + Hashes.of(key, 0, key.length);
    }

    /** For a long key that no longer exists, this returns its beginning, from which a page continues without a gap. */
    private byte[] keyOf(String id) {
        int dot = id.indexOf('.');
        byte[] start;
        try {
            start = Base64.getUrlDecoder().decode(dot < 0 ? id : id.substring(0, dot));
        } catch (IllegalArgumentException e) {
            throw StatePart.invalidCursor();
        }
        if (dot < 0 || start.length != MAX_KEY_BYTES) {
            return start;
        }
        long hash = StatePart.number(id.substring(dot + 1));
        return StatePart.stream(KeyRange.of(start).iterator(store.tree()))
                .map(ReadableTree.Entry::key)
                .filter(key -> Hashes.of(key, 0, key.length) == hash)
                .findFirst()
                .orElse(start);
    }
}
