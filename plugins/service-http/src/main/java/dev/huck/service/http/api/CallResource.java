package dev.huck.service.http.api;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Calls a method, by sending its command with the request's client. So the node checks rights, and forwards, as it does for RESP. */
final class CallResource extends ServiceResource {
    static final String PATH = "/call/";

    /** A body is copied several times on its way into a command, so a small heap gets a lower limit. */
    static final int MAX_BODY_BYTES =
            (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    private static final Set<String> METHODS = Collections.unmodifiableSet(new LinkedHashSet<>(List.of("GET", "POST")));

    CallResource(ServiceModels models) {
        super(models);
    }

    @Override
    public Set<String> methods() {
        return METHODS;
    }

    @Override
    public int longestBody() {
        return MAX_BODY_BYTES;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        ServicePath path = ServicePath.of(request.path());
        String name = path.rest().substring(PATH.length());
        ServiceModel known = models.find(request.node(), path.group());
        if (known == null) {
            return withModel(request, model -> answer(request, CallRequest.parse(model, name, request)));
        }
        CallRequest parsed = CallRequest.parse(known, name, request);
        if (parsed instanceof CallRequest.Valid) {
            return answer(request, parsed);
        }
        // The error would describe the interface to a client without a login. The service may also have changed.
        return withModel(
                request, model -> answer(request, model == known ? parsed : CallRequest.parse(model, name, request)));
    }

    private static CompletionStage<Response> answer(Request request, CallRequest parsed) {
        if (!(parsed instanceof CallRequest.Valid call)) {
            return CompletableFuture.completedFuture(((CallRequest.Invalid) parsed).response());
        }
        if (call.method().waits()) {
            request.cancelOnDisconnect();
        }
        return request.client()
                .ask(call.options(), call.command())
                .thenComposeAsync(answer -> respond(call.method(), answer), request.executor());
    }

    /** A long conversion would delay the other connections of this thread. */
    private static CompletionStage<Response> respond(MethodModel method, Answer answer) {
        return answer.result() instanceof Result.Bulk bulk && bulk.bytes().length > SHORT_BODY
                ? CompletableFuture.supplyAsync(() -> CallResponses.of(method, answer))
                : CompletableFuture.completedFuture(CallResponses.of(method, answer));
    }
}
