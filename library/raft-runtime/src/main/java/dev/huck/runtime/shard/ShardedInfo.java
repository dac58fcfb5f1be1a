package dev.huck.runtime.shard;

import dev.huck.raft.api.Command;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Adds the figures of the shards to the default group's reply to {@code INFO}. */
final class ShardedInfo {
    static final Command FENCE_QUERY = Command.of("info", "follow");

    /** The sections with figures of the shards. */
    private static final Set<String> SECTIONS = Set.of(
            "all",
            "everything",
            "default",
            "clients",
            "memory",
            "persistence",
            "stats",
            "commandstats",
            "latencystats",
            "follow",
            "keyspace");

    /** The fields that are added up, beside all fields of the sections {@code Keyspace} and {@code Commandstats}. */
    private static final Set<String> SUMS = Set.of(
            "blocked_clients",
            "watching_clients",
            "total_watched_keys",
            "used_memory_dataset",
            "rdb_changes_since_last_save",
            "total_commands_processed",
            "instantaneous_ops_per_sec",
            "expired_keys",
            "expired_subkeys",
            "evicted_keys",
            "followers",
            "followed_backlog_bytes",
            "unconfirmed_pops",
            "keyspace_hits",
            "keyspace_misses",
            "tracking_total_keys",
            "tracking_total_items");

    /** The fields of which the greatest value counts. */
    private static final Set<String> MAXIMA = Set.of("standby_lag_ms", "async_loading");

    private final Map<String, Map<String, String>> sections;
    private long fencedGroups;

    ShardedInfo(String home) {
        sections = parse(home);
        countFences(List.of(home));
    }

    /** Whether the command asks for figures of the shards. */
    static boolean needsShards(Command info) {
        return info.count() == 0
                || IntStream.range(0, info.count())
                        .anyMatch(i -> SECTIONS.contains(info.string(i).toLowerCase(Locale.ROOT)));
    }

    private static Map<String, Map<String, String>> parse(String text) {
        Map<String, Map<String, String>> parsed = new LinkedHashMap<>();
        Map<String, String> fields = new LinkedHashMap<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith("# ")) {
                fields = new LinkedHashMap<>();
                parsed.put(line.substring(2), fields);
            } else if (line.contains(":")) {
                fields.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
            }
        }
        return parsed;
    }

    void addShards(List<String> replies) {
        countFences(replies);
        for (String reply : replies) {
            parse(reply)
                    .forEach((title, fields) -> fields.forEach((name, value) -> {
                        Map<String, String> own = sections.computeIfAbsent(title, none -> new LinkedHashMap<>());
                        if (title.equals("Keyspace") || title.equals("Commandstats")) {
                            own.merge(name, value, ShardedInfo::addLists);
                        } else if (SUMS.contains(name)) {
                            own.merge(
                                    name,
                                    value,
                                    (sum, more) -> Long.toString(Long.parseLong(sum) + Long.parseLong(more)));
                        } else if (name.equals("standby_loading")) {
                            own.put(name, value);
                            own.put("loading", value);
                        } else if (MAXIMA.contains(name)) {
                            own.merge(
                                    name,
                                    value,
                                    (most, other) -> Long.parseLong(other) > Long.parseLong(most) ? other : most);
                        } else if (title.equals("Latencystats")) {
                            own.putIfAbsent(name, value);
                        }
                    }));
        }
    }

    private void countFences(List<String> replies) {
        fencedGroups +=
                replies.stream().filter(reply -> reply.contains("\nfenced:1\r")).count();
    }

    /** Whether any group so far has reported a fence. */
    boolean hasFence() {
        return fencedGroups > 0;
    }

    /**
     * Reports a fence only if all groups have confirmed it.
     *
     * @param others the replies to {@link #FENCE_QUERY} of the shards that were not added
     */
    void setFence(List<String> others, int groups) {
        countFences(others);
        if (hasFence() && fencedGroups < groups) {
            set("Follow", "fenced", "0");
            set("Follow", "partly_fenced", "1");
        }
    }

    /** Sets the figure that tools compare with {@code maxmemory}, which is a limit of each node. */
    void setUsedMemory(long bytes) {
        set("Memory", "used_memory", Long.toString(bytes));
        set("Memory", "used_memory_human", String.format(Locale.ROOT, "%.2fM", bytes / 1048576.0));
    }

    /** Adds two lists such as {@code keys=1,expires=0}; averages are weighted. */
    private static String addLists(String one, String other) {
        Map<String, Double> sum = numbers(one);
        Map<String, Double> more = numbers(other);
        double totalTtl = totalTtl(sum) + totalTtl(more);
        more.forEach((name, value) -> sum.merge(name, value, Double::sum));
        sum.replace("avg_ttl", totalTtl / Math.max(1, sum.getOrDefault("expires", 0.0)));
        sum.replace("usec_per_call", sum.getOrDefault("usec", 0.0) / Math.max(1, sum.getOrDefault("calls", 0.0)));
        return sum.entrySet().stream()
                .map(each -> String.format(
                        Locale.ROOT,
                        each.getKey().equals("usec_per_call") ? "%s=%.2f" : "%s=%.0f",
                        each.getKey(),
                        each.getValue()))
                .collect(Collectors.joining(","));
    }

    private static double totalTtl(Map<String, Double> keyspace) {
        return keyspace.getOrDefault("avg_ttl", 0.0) * keyspace.getOrDefault("expires", 0.0);
    }

    private static Map<String, Double> numbers(String list) {
        Map<String, Double> numbers = new LinkedHashMap<>();
        for (String pair : list.split(",")) {
            numbers.put(
                    pair.substring(0, pair.indexOf('=')), Double.parseDouble(pair.substring(pair.indexOf('=') + 1)));
        }
        return numbers;
    }

    void setShardCounts(int shards, int unreachable) {
        set("Cluster", "shards", Integer.toString(shards));
        set("Cluster", "shards_unreachable", Integer.toString(unreachable));
    }

    private void set(String title, String name, String value) {
        Map<String, String> fields = sections.get(title);
        if (fields != null) {
            fields.put(name, value);
        }
    }

    String text() {
        StringBuilder text = new StringBuilder();
        sections.forEach((title, fields) -> {
            text.append(text.isEmpty() ? "# " : "\r\n# ").append(title).append("\r\n");
            fields.forEach(
                    (name, value) -> text.append(name).append(':').append(value).append("\r\n"));
        });
        return text.toString();
    }
}
