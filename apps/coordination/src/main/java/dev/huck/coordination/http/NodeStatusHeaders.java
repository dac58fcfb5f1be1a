package dev.huck.coordination.http;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.NodeStatus;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Builds the response headers with which Tansu describes the answering node: its cluster, role, term and indexes. */
final class NodeStatusHeaders {
    /**
     * The value of the header {@code env}. Tansu discovers clusters by this name; here it is a constant, as clusters
     * have ids.
     */
    static final String ENVIRONMENT = "huck";

    private NodeStatusHeaders() {}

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
