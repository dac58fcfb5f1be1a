package dev.huck.service.http.api;

import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the {@link OpenApiDocument} to every user who may use the group. */
final class OpenApiResource extends ServiceResource {
    static final String PATH = "/openapi.json";

    OpenApiResource(ServiceModels models) {
        super(models);
    }

    /** The document has no data. Without TLS, a browser's address bar can't be told from another site's frame. */
    @Override
    public boolean allowsLinks() {
        return true;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        return withModel(request, model -> CompletableFuture.completedFuture(Response.of(200, JSON, model.document())));
    }
}
