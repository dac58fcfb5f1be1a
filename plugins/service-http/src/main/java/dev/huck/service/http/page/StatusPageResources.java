package dev.huck.service.http.page;

import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** Provides the status page and the resources that its scripts request. */
public final class StatusPageResources implements ResourceProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public StatusPageResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        StaticFileResource files = new StaticFileResource();
        return Map.of(
                "/",
                files,
                "/page/*",
                files,
                "/page/cluster",
                new ClusterStatusResource(
                        new MemberReportCache(node), new ClusterHealthCache(node::clusterHealth, System::nanoTime)),
                "/page/login",
                new LoginResource(),
                "/page/change",
                new AdminActionResource());
    }
}
