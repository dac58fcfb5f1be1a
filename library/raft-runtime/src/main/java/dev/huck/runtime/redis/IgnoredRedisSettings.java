package dev.huck.runtime.redis;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Redis settings that have no effect in Huck, which has its own encodings and limits. Clients and Redis's tests set
 * them and later restore the old value, so the values are remembered until the node stops.
 */
final class IgnoredRedisSettings {
    /** Maps the name of a setting to its older alias. */
    private static final Map<String, String> ALIASES = Map.of(
            "hash-max-listpack-entries", "hash-max-ziplist-entries",
            "hash-max-listpack-value", "hash-max-ziplist-value",
            "list-max-listpack-size", "list-max-ziplist-size",
            "zset-max-listpack-entries", "zset-max-ziplist-entries",
            "zset-max-listpack-value", "zset-max-ziplist-value",
            "busy-reply-threshold", "lua-time-limit");

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("busy-reply-threshold", "5000"),
            Map.entry("client-query-buffer-limit", "1073741824"),
            Map.entry("hash-max-listpack-entries", "512"),
            Map.entry("hash-max-listpack-value", "64"),
            Map.entry("hll-sparse-max-bytes", "3000"),
            Map.entry("list-compress-depth", "0"),
            Map.entry("list-max-listpack-size", "-2"),
            Map.entry("proto-max-bulk-len", "536870912"),
            Map.entry("sanitize-dump-payload", "no"),
            Map.entry("set-max-intset-entries", "512"),
            Map.entry("set-max-listpack-entries", "128"),
            Map.entry("set-max-listpack-value", "64"),
            Map.entry("stream-node-max-bytes", "4096"),
            Map.entry("stream-node-max-entries", "100"),
            Map.entry("zset-max-listpack-entries", "128"),
            Map.entry("zset-max-listpack-value", "64"));

    private final Map<String, String> values = new TreeMap<>();

    IgnoredRedisSettings() {
        DEFAULTS.forEach(this::put);
    }

    synchronized boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns all ignored settings, including their aliases. */
    synchronized Map<String, String> all() {
        return new HashMap<>(values);
    }

    /**
     * Validates a new value for a setting.
     *
     * @return the action that applies the change
     * @throws IllegalArgumentException if the setting needs an integer and the value is not one
     */
    Runnable change(String name, String value) {
        if (!name.equals("sanitize-dump-payload") && !value.matches("-?\\d{1,18}")) {
            throw new IllegalArgumentException("argument couldn't be parsed into an integer");
        }
        return () -> put(name, value);
    }

    private synchronized void put(String name, String value) {
        values.put(name, value);
        ALIASES.forEach((one, other) -> {
            if (name.equals(one) || name.equals(other)) {
                values.put(one, value);
                values.put(other, value);
            }
        });
    }
}
