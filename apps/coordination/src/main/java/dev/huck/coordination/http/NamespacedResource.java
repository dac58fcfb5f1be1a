package dev.huck.coordination.http;

import dev.huck.raft.api.Groups;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Serves a resource below {@code /api/namespaces/NAME}, where its commands go to that namespace. */
record NamespacedResource(Resource resource) implements Resource {
    static final String ROOT = "/api/namespaces";

    /** Returns the namespace in a request's path, or else the default namespace. */
    static String namespace(Request request) {
        return request.path().startsWith(ROOT + "/")
                ? request.path().substring(ROOT.length() + 1).split("/", 2)[0]
                : Groups.DEFAULT;
    }

    @Override
    public String group(Request request) {
        return namespace(request);
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return resource.answer(request);
    }

    @Override
    public Set<String> methods() {
        return resource.methods();
    }

    @Override
    public int longestBody() {
        return resource.longestBody();
    }

    @Override
    public boolean changes(String method) {
        return resource.changes(method);
    }
}
