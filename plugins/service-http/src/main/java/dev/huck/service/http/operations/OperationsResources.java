package dev.huck.service.http.operations;

import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** Provides the resources for metrics and health checks. */
public final class OperationsResources implements ResourceProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public OperationsResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of(
                "/canstop", ClusterCheckResource.canStop(),
                "/clusterz", ClusterCheckResource.available(),
                "/livez", HealthCheckResource.live(),
                "/metrics", new MetricsResource(),
                "/readyz", HealthCheckResource.ready());
    }
}
