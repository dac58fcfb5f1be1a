package dev.huck.coordination.http;

import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves {@code /api/namespaces} and {@code /api/namespaces/NAME}, which list, show, create and drop namespaces. */
final class NamespacesHttpResource implements Resource {
    @Override
    public Set<String> methods() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(List.of("GET", "PUT", "DELETE")));
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        String name = request.below().replaceAll("^/|/$", "");
        if (name.contains("/")) {
            return CompletableFuture.completedFuture(
                    Response.text(404, "there is nothing here; a namespace has keys, locks and sessions"));
        }
        try {
            if (request.method().equals("GET")) {
                HttpReadParameters.of(request);
                return show(request, name);
            }
            if (name.isEmpty()) {
                throw new IllegalArgumentException("name a namespace, such as /api/namespaces/shop");
            }
            return request.method().equals("PUT") ? create(request, name) : drop(request, name);
        } catch (IllegalArgumentException e) {
            return CommandErrorHttpMapper.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static CompletionStage<Response> create(Request request, String name) {
        Optional<Response> refusal = HttpWriteParameters.unsupportedBody(request);
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        if (request.body().length > 0 && !HttpWriteParameters.isForm(request)) {
            throw new IllegalArgumentException("the body can only be a form (curl -X PUT -d nodes=1,2,3)");
        }
        Command create = new HttpWriteParameters(request, request.form(), List.of("nodes"))
                .text("nodes")
                .map(nodes -> Command.of("create-namespace", name, nodes))
                .orElseGet(() -> Command.of("create-namespace", name));
        return request.client().ask(create).thenApply(answer -> changed(answer, 201, name));
    }

    private static CompletionStage<Response> drop(Request request, String name) {
        if (!request.query().isEmpty() || request.body().length > 0) {
            throw new IllegalArgumentException("a DELETE of a namespace takes no parameters; nothing was changed");
        }
        return request.client().ask(Command.of("drop-namespace", name)).thenApply(answer -> changed(answer, 200, name));
    }

    private static Response changed(Answer answer, int status, String name) {
        return answer.result().isError() ? CommandErrorHttpMapper.of(answer) : json(status, Map.of("name", name));
    }

    /** @param name empty for all namespaces */
    private static CompletionStage<Response> show(Request request, String name) {
        return request.client().ask(Command.of("raft", "group", "list")).thenApply(answer -> {
            if (!(answer.result() instanceof Result.Array groups)) {
                return CommandErrorHttpMapper.of(answer);
            }
            List<Map<String, Object>> found = groups.elements().stream()
                    .map(ReplyFields::of)
                    .filter(group -> name.isEmpty() || group.text("name").equals(name))
                    .map(NamespacesHttpResource::document)
                    .toList();
            if (name.isEmpty()) {
                return json(200, Map.of("namespaces", found));
            }
            return found.isEmpty() ? Response.text(404, "there is no such namespace") : json(200, found.get(0));
        });
    }

    private static Map<String, Object> document(ReplyFields group) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("name", group.text("name"));
        all.put("state", group.text("state"));
        if (group.has("leader")) {
            all.put("leader", group.text("leader"));
        }
        all.put("nodes", group.texts("nodes"));
        return all;
    }

    private static Response json(int status, Map<String, Object> document) {
        return Response.of(status, "application/json", JsonCodec.text(document));
    }
}
