package dev.huck.runtime.redis;

import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.metrics.CallTally;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.metrics.ProcessUsage;
import dev.huck.runtime.pubsub.SubscriptionRegistry;
import dev.huck.runtime.pubsub.state.SubscriptionType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** Builds the fields of {@code INFO} that monitoring tools read. State machine thread only. */
final class InfoStatistics {
    private static final String SIZE_UNITS = "BKMGTPE";

    private InfoStatistics() {}

    static void clients(GroupChannel client, BiConsumer<String, Object> line) {
        List<RedisSession.Details> all = client.context().connections().details();
        line.accept(
                "pubsub_clients",
                all.stream().filter(RedisSession.Details::isSubscriber).count());
        line.accept(
                "watching_clients",
                all.stream().filter(each -> each.watchedKeys() > 0).count());
    }

    static void memory(long usedBytes, BiConsumer<String, Object> line) {
        ProcessUsage.residentBytes().ifPresent(bytes -> {
            size("used_memory_rss", bytes, line);
            line.accept("mem_fragmentation_ratio", format("%.2f", (double) bytes / Math.max(1, usedBytes)));
        });
        size("used_memory_peak", Math.max(usedBytes, ProcessUsage.peakHeapBytes()), line);
        ProcessUsage.systemBytes().ifPresent(bytes -> size("total_system_memory", bytes, line));
    }

    private static void size(String name, long bytes, BiConsumer<String, Object> line) {
        int unit = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        line.accept(name, bytes);
        line.accept(name + "_human", format("%.2f", (double) bytes / (1L << (10 * unit))) + SIZE_UNITS.charAt(unit));
    }

    /** Describes the Raft log as the append-only file, and a snapshot both as a dump and as a rewrite of that file. */
    static void persistence(
            GroupChannel client, boolean isSaving, long lastSaveSeconds, BiConsumer<String, Object> line) {
        StateMachineRunner runner = client.runner();
        int inProgress = isSaving || runner.persistence().snapshots().isWriting() ? 1 : 0;
        String status = runner.persistence().snapshots().lastFailure() == null ? "ok" : "err";
        line.accept("rdb_bgsave_in_progress", inProgress);
        line.accept("rdb_last_save_time", lastSaveSeconds);
        line.accept("rdb_last_bgsave_status", status);
        line.accept("rdb_last_bgsave_time_sec", runner.persistence().snapshots().lastSeconds());
        line.accept("rdb_saves", client.context().metrics().get("snapshots_taken"));
        line.accept("aof_rewrite_in_progress", inProgress);
        line.accept("aof_last_bgrewrite_status", status);
    }

    static void stats(GroupChannel client, long nowNanos, BiConsumer<String, Object> line) {
        ClientCounters counters = client.context().counters();
        long calls = counters.calls.calls();
        line.accept("total_connections_received", counters.connections.sum());
        line.accept("total_commands_processed", calls);
        line.accept("instantaneous_ops_per_sec", (long) counters.callRate.perSecond(calls, nowNanos));
        Map<String, Long> transport = counters.transportCounts();
        transport.forEach(line);
        Long input = transport.get("total_net_input_bytes");
        Long output = transport.get("total_net_output_bytes");
        if (input != null && output != null) {
            line.accept("instantaneous_input_kbps", kilobytes(counters.inputRate.perSecond(input, nowNanos)));
            line.accept("instantaneous_output_kbps", kilobytes(counters.outputRate.perSecond(output, nowNanos)));
        }
        line.accept("keyspace_hits", counters.calls.hits());
        line.accept("keyspace_misses", counters.calls.misses());
        SubscriptionRegistry subscriptions = client.context().pubSub().subscriptions();
        line.accept(
                "pubsub_channels", subscriptions.names(SubscriptionType.CHANNEL).size());
        line.accept(
                "pubsub_patterns", subscriptions.names(SubscriptionType.PATTERN).size());
        line.accept(
                "pubsubshard_channels",
                subscriptions.names(SubscriptionType.SHARD).size());
        line.accept("total_error_replies", counters.errors.total());
    }

    private static String kilobytes(double bytes) {
        return format("%.2f", bytes / 1024);
    }

    static void cpu(BiConsumer<String, Object> line) {
        ProcessUsage.cpu().ifPresent(cpu -> {
            line.accept("used_cpu_sys", format("%.6f", cpu.system()));
            line.accept("used_cpu_user", format("%.6f", cpu.user()));
            line.accept("used_cpu_sys_children", "0.000000"); // A node starts no process.
            line.accept("used_cpu_user_children", "0.000000");
        });
    }

    static void commands(Map<String, CallTally> tallies, BiConsumer<String, Object> line) {
        tallies.forEach((name, tally) -> line.accept(
                "cmdstat_" + name,
                format(
                        "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
                        tally.calls(),
                        tally.micros(),
                        (double) tally.micros() / Math.max(1, tally.calls()),
                        tally.rejected(),
                        tally.failed())));
    }

    static void latencies(Map<String, CallTally> tallies, BiConsumer<String, Object> line) {
        tallies.forEach((name, tally) -> {
            if (tally.measuredCalls() > 0) {
                line.accept(
                        "latency_percentiles_usec_" + name,
                        format(
                                "p50=%d.000,p99=%d.000,p99.9=%d.000",
                                tally.percentileMicros(50), tally.percentileMicros(99), tally.percentileMicros(99.9)));
            }
        });
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
