package dev.huck.service.http.api;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The resources of a node's typed services, in all its groups. */
public final class ServiceApi {
    /** The paths of the default group, as a hint for a client that has taken a wrong one. */
    public static final List<String> PATHS =
            List.of(CallResource.PATH + "METHOD", OpenApiResource.PATH, FeedResource.PATH);

    private final ServiceModels models = new ServiceModels();
    private final Resource calls = new CallResource(models);
    private final Resource document = new OpenApiResource(models);
    private final Resource feed = new FeedResource(models);

    private final Node node;

    /**
     * Creates the resources of a node.
     *
     * @param node the node
     */
    public ServiceApi(Node node) {
        this.node = node;
    }

    /**
     * Finds the resource for a path. Only a request shows whether a group in the path exists, and runs a typed service.
     *
     * @param path a request's decoded path
     * @return the resource, or null if no typed service has such a path
     */
    public @Nullable Resource route(String path) {
        ServicePath split = ServicePath.of(path);
        Resource resource = resourceAt(split.rest());
        return resource != null && split.group().equals(Groups.DEFAULT) && models.lacksDefaultService(node)
                ? null
                : resource;
    }

    private @Nullable Resource resourceAt(String rest) {
        if (rest.startsWith(CallResource.PATH)) {
            return calls;
        }
        return switch (rest) {
            case OpenApiResource.PATH -> document;
            case FeedResource.PATH -> feed;
            default -> null;
        };
    }
}
