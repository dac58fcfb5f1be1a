package dev.huck.service.http.page;

import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** The page, and what it asks the node for. */
public final class PageResources implements ResourceProvider {

    /** For {@link java.util.ServiceLoader}. */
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
