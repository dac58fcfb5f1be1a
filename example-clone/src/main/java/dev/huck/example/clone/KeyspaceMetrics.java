package dev.huck.example.clone;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.raft.api.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the metrics that the clone's state machine contributes to {@code /metrics}. */
final class KeyspaceMetrics {
    private KeyspaceMetrics() {}

    static List<Metric> of(Database database, RedisImportCommands imports) {
        List<Metric.Sample> keys = new ArrayList<>();
        for (int number = 0; number < Database.COUNT; number++) {
            DatabaseContents contents = database.contents(number);
            long size = contents == null ? 0 : contents.keys.size();
            if (size > 0 || number == 0) {
                keys.add(new Metric.Sample(Map.of("db", Integer.toString(number)), (double) size, List.of()));
            }
        }
        List<Metric> metrics = new ArrayList<>(List.of(
                new Metric("huck_keys", Metric.Type.GAUGE, "Keys, by database.", keys),
                Metric.gauge("huck_data_bytes", "The size of the data, as maxmemory counts it.", (double)
                        database.estimatedBytes())));
        imports.lagMillis()
                .ifPresent(lag -> metrics.add(Metric.gauge(
                        "huck_standby_lag_seconds",
                        "The age of the moment up to which this cluster has all writes of the followed cluster.",
                        lag / 1e3)));
        if (imports.isActive()) {
            metrics.add(Metric.gauge(
                    "huck_standby_loading",
                    "Whether this standby has no whole copy, and answers LOADING.",
                    imports.copy().notReadyReason().isPresent() ? 1 : 0));
        }
        return metrics;
    }
}
