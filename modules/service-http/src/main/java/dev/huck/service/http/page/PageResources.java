package dev.huck.service.http.page;

import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** Provides the status page and the resources that its scripts request. */
public final class PageResources implements ResourceProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public PageResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        PageFiles files = new PageFiles();
        return Map.of(
                "/",
                files,
                "/page/*",
                files,
                "/page/cluster",
                new ClusterResource(new Reports(node)),
                "/page/change",
                new ChangeResource());
    }
}
