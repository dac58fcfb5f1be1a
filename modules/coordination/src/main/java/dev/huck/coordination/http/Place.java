package dev.huck.coordination.http;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The node that answers: Tansu's headers of every answer about keys. */
final class Place {
    /** Tansu's clusters are found by it. Ours have ids. */
    static final String ENVIRONMENT = "huck";

    private Place() {}

    static Map<String, String> headers(Node node) {
        NodeStatus status = node.status();
        Map<String, String> all = new LinkedHashMap<>();
        all.put("cluster-id", cluster(status));
        all.put("node-id", status.id());
        all.put("env", ENVIRONMENT);
        all.put("role", role(status));
        all.put("raft-term", Long.toString(status.term()));
        all.put("raft-ci", Long.toString(status.commitIndex()));
        all.put("raft-la", Long.toString(status.appliedIndex()));
        return all;
    }

    static String cluster(NodeStatus status) {
        return Long.toHexString(status.clusterId());
    }

    static String role(NodeStatus status) {
        return status.role().name().toLowerCase(Locale.ROOT);
    }
}
