package dev.huck.json;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The migrations that follow from the fields of a class with tables: maps become tables, retired data is deleted, and indexes are built. */
final class TableMigrations {
    private TableMigrations() {}

    static void declare(TableState state, Migrations migrations, ServiceExecutor executor) {
        TableFields fields = state.fields();
        fields.tables().forEach((field, table) -> declareConversion(field, table, migrations, executor));
        Stream.of(fields.tables().keySet(), fields.indexes().keySet(), fields.values())
                .flatMap(Collection::stream)
                .map(StateField::retired)
                .collect(Collectors.toCollection(() -> new TreeSet<>(Set.of(state.tablesSince()))))
                .tailSet(2)
                .forEach(version -> migrations.declare(new Migrations.Task(
                        "deletion of what version " + version + " retires",
                        version,
                        Migrations.Kind.DELETION,
                        (context, cursor) -> {
                            state.dropRetired(version);
                            return null;
                        })));
        fields.indexes().forEach((field, index) -> {
            int since = state.sinceOf(field, index);
            migrations.declare(new Migrations.Task(
                    nameOfBuild(index), since == 1 ? 0 : since, Migrations.Kind.INDEX, (context, cursor) -> {
                        if (state.isInUse(field)) {
                            executor.migrate(context, () -> index.build(executor::continuesStepAfter));
                        }
                        return state.isInUse(field) ? index.firstMissing() : null;
                    }));
        });
        migrations.onChange(() -> {
            state.onChange();
            fields.indexes().forEach((field, index) -> index.setRefusal(refusalOf(field, index, state, migrations)));
        });
    }

    static String nameOfBuild(IndexStore<?> index) {
        return "build of the index " + index.name();
    }

    private static @Nullable String refusalOf(
            StateField field, IndexStore<?> index, TableState state, Migrations migrations) {
        if (index.firstMissing() == null) {
            return null;
        }
        Migrations.Progress build = migrations.find(nameOfBuild(index));
        if (build != null) {
            return Migrations.refusalBy(build);
        }
        int since = state.sinceOf(field, index);
        return "ERR the index " + index.name()
                + (since > state.version() ? " works once all nodes are upgraded to version " + since : " is retired");
    }

    /** A table has no null rows, and {@code get} returns null for such a key as before. */
    private static <K, V> void declareConversion(
            StateField field, RowStore<K, V> table, Migrations migrations, ServiceExecutor executor) {
        Map<K, V> map = table.formerMap();
        if (map != null) {
            migrations.declare(new Migrations.Task(
                    "conversion of the map " + table.name(),
                    field.since(),
                    Migrations.Kind.CONVERSION,
                    (context, cursor) -> MigrationMethod.drain(map.entrySet(), context, executor, entry -> {
                        if (entry.getValue() != null) {
                            table.put(KeyRange.ALL, entry.getKey(), entry.getValue());
                        }
                    })));
        }
    }
}
