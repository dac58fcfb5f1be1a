package dev.huck.coordination.http;

import dev.huck.coordination.watch.ServedNamespaces;
import dev.huck.raft.api.Node;
import dev.huck.service.http.DataBrowserResource;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import dev.huck.service.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Provides the HTTP endpoints of the coordination service. */
public final class HttpResources implements ResourceProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public HttpResources() {}

    @Override
    public Map<String, Resource> open(Node node) {
        Response description = description();
        Resource openApi = request -> CompletableFuture.completedFuture(description);
        Map<String, Resource> all = new HashMap<>(Map.of(
                "/api/namespaces/*", new NamespacesHttpResource(),
                "/page/data/coordinator", new DataBrowserResource(new CoordinatorDataBrowser()),
                "/api/info", new ClusterInfoHttpResource(),
                "/api/openapi.json", openApi,
                "/api/swagger.json", openApi,
                "/keys/*", new RaftKvKeysResource(),
                "/cluster/join/", new ClusterJoinHttpResource()));
        ServedNamespaces namespaces = ServedNamespaces.of(node);
        Map<String, Resource> inEachNamespace = Map.of(
                "/keys/*", new KeysHttpResource(new ChangeStreamResource(namespaces)),
                "/locks/*", new LocksHttpResource(namespaces.scheduler(), namespaces),
                "/sessions/*", new SessionsHttpResource());
        inEachNamespace.forEach((path, resource) -> {
            all.put("/api" + path, resource);
            all.put(NamespacedResource.ROOT + "/{name}" + path, new NamespacedResource(resource));
        });
        return all;
    }

    private static Response description() {
        try (InputStream file = HttpResources.class.getResourceAsStream("openapi.json")) {
            return Response.of(
                    200, "application/json", Objects.requireNonNull(file).readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
