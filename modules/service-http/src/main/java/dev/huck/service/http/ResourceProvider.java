package dev.huck.service.http;

import dev.huck.raft.api.Node;
import java.util.Map;

/**
 * Brings resources to the nodes of a process. Found with {@link java.util.ServiceLoader}: put its module on the path.
 */
public interface ResourceProvider {

    /**
     * Opens the resources for a node. Called once for each node, when its first client of HTTP connects.
     *
     * @param node the node, for what the resources do without a request
     * @return the resources by path: {@code /livez} for one path, {@code /api/keys/*} for {@code /api/keys} and all
     *     below. The longest match counts
     */
    Map<String, Resource> open(Node node);
}
