package dev.huck.service.http.api;

import dev.huck.service.http.Resource;
import org.jspecify.annotations.Nullable;

/** The resources of a node's typed services, in all its groups. */
public final class ServiceApi {
    private final ServiceModels models = new ServiceModels();
    private final Resource calls = new CallResource(models);
    private final Resource document = new OpenApiResource(models);
    private final Resource feed = new FeedResource(models);

    /** Creates the resources of one node. */
    public ServiceApi() {}

    /**
     * Finds the resource for a path. Only a request shows whether the path's group exists, and runs a typed service.
     *
     * @param path a request's decoded path
     * @return the resource, or null if no typed service has such a path
     */
    public @Nullable Resource route(String path) {
        String rest = ServicePath.of(path).rest();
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
