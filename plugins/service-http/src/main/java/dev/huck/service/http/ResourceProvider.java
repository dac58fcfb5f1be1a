package dev.huck.service.http;

import dev.huck.raft.api.Node;
import java.util.Map;

/**
 * Provides HTTP resources to the nodes of a process. Providers are found with {@link java.util.ServiceLoader} on the
 * module path or class path.
 */
public interface ResourceProvider {

    /**
     * Creates the resources for a node. Called once for each node, when its first HTTP client connects.
     *
     * @param node the node, for work that the resources do outside of requests
     * @return the resources by path: {@code /livez} matches one path, and {@code /api/keys/*} matches {@code /api/keys}
     *     and every path below it. One segment may be written as <code>{name}</code>, which matches any segment. The
     *     longest match wins
     */
    Map<String, Resource> open(Node node);
}
