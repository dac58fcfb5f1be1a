package dev.huck.coordination.http;

import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves {@code /api/sessions/…}, which opens, shows, renews and closes the sessions that keys can belong to. */
final class SessionsHttpResource implements Resource {
    private static final List<String> OPEN_PARAMETERS = List.of("ttl", "label", "id");

    @Override
    public Set<String> methods() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(List.of("GET", "PUT", "POST", "DELETE")));
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        Optional<Response> refusal = HttpWriteParameters.unsupportedBody(request);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        if (request.body().length > 0 && !HttpWriteParameters.isForm(request)) {
            return CommandErrorHttpMapper.badRequest("the body can only be a form (curl -d ttl=10)");
        }
        try {
            return request.below().length() < 2
                    ? open(request)
                    : use(request, request.below().substring(1));
        } catch (IllegalArgumentException e) {
            return CommandErrorHttpMapper.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static CompletionStage<Response> open(Request request) {
        if (!request.method().equals("POST")) {
            throw new IllegalArgumentException("open a session with POST, or name one: /api/sessions/ID");
        }
        HttpWriteParameters given = new HttpWriteParameters(request, request.form(), OPEN_PARAMETERS);
        List<Object> arguments = new ArrayList<>(List.of("open"));
        for (String name : OPEN_PARAMETERS) {
            given.bytes(name).ifPresent(value -> arguments.addAll(List.of(name, value)));
        }
        return send(
                request,
                arguments,
                id -> json(201, Map.of("session", id.asString())).with("session", id.asString()));
    }

    private static CompletionStage<Response> use(Request request, String id) {
        if (request.method().equals("GET")) {
            HttpReadParameters.of(request);
            return send(
                    request,
                    List.of("get", id),
                    found -> found instanceof Result.Nil ? notFound() : json(200, document(ReplyFields.of(found))));
        }
        if (!request.query().isEmpty() || request.body().length > 0) {
            throw new IllegalArgumentException("only the POST that opens a session takes parameters");
        }
        if (request.method().equals("DELETE")) {
            return send(
                    request,
                    List.of("close", id),
                    closed -> closed.asLong() == 0 ? notFound() : json(200, Map.of("session", id)));
        }
        return send(request, List.of("renew", id), ttl -> json(200, Map.of("ttl", ttl.asLong())));
    }

    private static CompletionStage<Response> send(
            Request request, List<Object> arguments, Function<Result, Response> toResponse) {
        return request.client()
                .ask(Command.of("session", arguments.toArray()))
                .thenApply(answer -> answer.result() instanceof Result.Error
                        ? CommandErrorHttpMapper.of(answer)
                        : toResponse.apply(answer.result()))
                .thenApply(response -> response.with(NodeStatusHeaders.headers(request.node())));
    }

    private static Map<String, Object> document(ReplyFields session) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("session", session.text("session"));
        all.put("label", session.text("label"));
        all.put("ttl", session.number("ttl"));
        all.put("left", session.number("left"));
        all.put("claims", session.texts("claims"));
        all.put("keys", session.texts("keys"));
        return all;
    }

    private static Response notFound() {
        return Response.text(404, "there is no such session, or it has ended");
    }

    private static Response json(int status, Map<String, Object> document) {
        return Response.of(status, "application/json", JsonCodec.text(document));
    }
}
