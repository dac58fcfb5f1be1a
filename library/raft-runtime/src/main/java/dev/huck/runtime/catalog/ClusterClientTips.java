package dev.huck.runtime.catalog;

import dev.huck.raft.api.CommandTips;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The tips in {@code COMMAND} by which a Redis Cluster client chooses the nodes for a command, and merges their replies. */
final class ClusterClientTips {
    private static final String REQUEST = "request_policy:";
    private static final String RESPONSE = "response_policy:";

    /** Redis's policies for the commands of the node, and for those whose {@link CommandTips} mean something else to a client. */
    private static final Map<String, List<String>> BY_NAME = new HashMap<>();

    static {
        add("all_nodes", "all_succeeded", "acl|deluser", "acl|save", "acl|setuser", "client|setinfo", "client|setname");
        add("all_nodes", "all_succeeded", "config|resetstat", "config|rewrite", "config|set", "slowlog|reset");
        add("all_nodes", "all_succeeded", "script|flush", "script|load");
        add("all_nodes", "agg_sum", "latency|reset", "slowlog|len");
        add("all_nodes", "special", "latency|doctor", "latency|graph", "latency|histogram");
        add("all_nodes", "special", "latency|history", "latency|latest");
        BY_NAME.put("slowlog|get", List.of(REQUEST + "all_nodes"));
        add("all_shards", "all_succeeded", "function|delete", "function|flush", "function|load", "function|restore");
        add("all_shards", "all_succeeded", "ping");
        add("all_shards", "agg_logical_and", "script|exists");
        add("all_shards", "agg_min", "wait", "waitaof");
        add("all_shards", "one_succeeded", "function|kill", "script|kill");
        add("all_shards", "special", "function|stats", "info", "memory|doctor", "memory|stats");
        add("multi_shard", "all_succeeded", "msetex");
    }

    private ClusterClientTips() {}

    private static void add(String request, String response, String... names) {
        for (String name : names) {
            BY_NAME.put(name, List.of(REQUEST + request, RESPONSE + response));
        }
    }

    /** Returns no tips for a command that covers the whole cluster from any one port. */
    static List<String> of(String name, CommandTips declared) {
        List<String> known = BY_NAME.get(name);
        if (known != null) {
            return known;
        }
        return switch (declared.request()) {
            case DEFAULT, ALL_GROUPS -> List.of();
            case CURSOR -> List.of(REQUEST + "special", RESPONSE + "special");
            case MULTI_SHARD -> withResponse("multi_shard", declared);
            case ALL_SHARDS, ALL_COPIES -> withResponse("all_shards", declared);
        };
    }

    private static List<String> withResponse(String request, CommandTips declared) {
        List<String> tips = new ArrayList<>(List.of(REQUEST + request));
        if (declared.response() == CommandTips.ResponsePolicy.RANDOM) {
            tips.add(RESPONSE + "special");
        } else if (declared.response() != CommandTips.ResponsePolicy.DEFAULT) {
            tips.add(RESPONSE + declared.response().name().toLowerCase(Locale.ROOT));
        }
        return tips;
    }
}
