package dev.huck.service.http.api;

import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A resource of the typed service in the group that the request's path names. All its errors are {@link ProblemDetails}. */
abstract class ServiceResource implements Resource {
    static final String JSON = "application/json";

    final ServiceModels models;

    ServiceResource(ServiceModels models) {
        this.models = models;
    }

    @Override
    public final String group(Request request) {
        return ServicePath.of(request.path()).group();
    }

    @Override
    public final Response refusal(Response plain) {
        return ProblemDetails.of(plain).toResponse();
    }

    @Override
    public boolean allowsLinks() {
        return false;
    }

    @Override
    public final boolean allowsNamedOrigins() {
        return true;
    }

    /** Asks the group for its present description, which also checks the request's login, and then answers with the model. */
    final CompletionStage<Response> withModel(Request request, Function<ServiceModel, CompletionStage<Response>> next) {
        String group = group(request);
        long groupId = ServiceModels.idOf(request.node(), group);
        return models.isService(request.node(), group, groupId)
                .thenCompose(isService -> isService.result().equals(new Result.Bool(true))
                        ? request.client().ask(ServiceModels.DESCRIBE)
                        : CompletableFuture.completedFuture(isService))
                .thenCompose(answer -> {
                    if (!(answer.result() instanceof Result.Bulk description)) {
                        return completed(answer.result().isError() ? ProblemDetails.of(answer) : noService(group, ""));
                    }
                    ServiceModel model;
                    try {
                        model = models.update(request.node(), group, groupId, description.bytes());
                    } catch (IllegalArgumentException e) {
                        return completed(noService(group, " that this node understands: " + e.getMessage()));
                    }
                    return next.apply(model);
                });
    }

    private static ProblemDetails noService(String group, String reason) {
        return ProblemDetails.of(
                404, "there is nothing here: the group '" + group + "' runs no typed service" + reason);
    }

    static CompletionStage<Response> completed(ProblemDetails problem) {
        return CompletableFuture.completedFuture(problem.toResponse());
    }
}
