package dev.huck.service.http.console;

import dev.huck.raft.api.Node;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** Provides what the status page needs for a typed service. A program's own data browser has a longer path, which wins. */
public final class ConsoleResources implements ResourceProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public ConsoleResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        ServiceGroups groups = new ServiceGroups(node);
        return Map.of("/page/data/*", new StateResource(groups), "/page/services", groups::answer);
    }
}
