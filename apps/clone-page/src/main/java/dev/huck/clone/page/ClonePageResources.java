package dev.huck.clone.page;

import dev.huck.raft.api.Node;
import dev.huck.service.http.DataBrowserResource;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import java.util.Map;

/** Provides the key browser of the status page, and its line about a standby. */
public final class ClonePageResources implements ResourceProvider {
    /** Called by {@link java.util.ServiceLoader}. */
    public ClonePageResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of(
                "/page/data/clone",
                new DataBrowserResource(new KeyspaceBrowser()),
                "/page/standby",
                new StandbyResource());
    }
}
