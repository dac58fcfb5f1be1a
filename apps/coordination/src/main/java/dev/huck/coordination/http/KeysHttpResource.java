package dev.huck.coordination.http;

import dev.huck.coordination.watch.ReplyFields;
import dev.huck.coordination.watch.TreeChangeBroadcaster;
import dev.huck.coordination.watch.TreeChangesReply;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves Tansu's {@code /api/keys/…}, which reads and writes values and their content types by path. */
final class KeysHttpResource implements Resource {
    /** A value may have 1 MiB, and form encoding may need three bytes for each byte of it. */
    private static final int MAX_BODY_BYTES = (3 << 20) + 64;

    private static final List<String> PUT_PARAMETERS =
            List.of("value", "ttl", "session", "refresh", "prevExist", "prevIndex", "prevValue");

    private static final String JSON = "application/json";

    /** Keeps a stored HTML page from running scripts with the origin of this server. */
    private static final Map<String, String> SANDBOX_HEADERS =
            Map.of("content-security-policy", "sandbox; default-src 'none'");

    private final ChangeStreamResource streams;

    KeysHttpResource(ChangeStreamResource streams) {
        this.streams = streams;
    }

    @Override
    public Set<String> methods() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(List.of("GET", "PUT", "POST", "DELETE")));
    }

    @Override
    public int longestBody() {
        return MAX_BODY_BYTES;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        try {
            if (request.method().equals("GET")) {
                return read(request);
            }
            Optional<Response> refusal = HttpWriteParameters.unsupportedBody(request);
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(refusal.get());
            }
            return request.method().equals("DELETE") ? delete(request) : put(request);
        } catch (IllegalArgumentException e) {
            return CommandErrorHttpMapper.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private CompletionStage<Response> read(Request request) {
        HttpReadParameters given = HttpReadParameters.of(request, "children", "stream", "count", "after", "role");
        boolean withChildren = given.isTrue("children");
        // Tansu answers from the local, possibly stale state by default. Here the client must ask for that.
        ReadOptions options = switch (given.text("role").orElse("leader").toLowerCase(Locale.ROOT)) {
            case "any" -> ReadOptions.at(Consistency.LOW);
            case "leader" -> ReadOptions.DEFAULT;
            default -> throw new IllegalArgumentException("role is any or leader");
        };
        if (given.text("count").isPresent() && (!withChildren || given.isTrue("stream"))) {
            throw new IllegalArgumentException("count needs children=true, without stream");
        }
        if (given.isTrue("stream")) {
            return streams.answer(request, withChildren, given.text("after").orElse(null));
        }
        if (given.text("after").isPresent() && !withChildren) {
            throw new IllegalArgumentException("after needs stream=true or children=true");
        }
        List<Object> arguments = new ArrayList<>(List.of("get", path(request)));
        if (withChildren) {
            arguments.add("children");
            given.text("count").ifPresent(count -> arguments.addAll(List.of("count", count)));
            given.text("after").ifPresent(child -> arguments.addAll(List.of("after", child)));
        }
        return get(request, Command.of("key", arguments.toArray()), withChildren, options);
    }

    static String path(Request request) {
        return request.below().isEmpty() ? "/" : request.below();
    }

    private static CompletionStage<Response> get(
            Request request, Command command, boolean withChildren, ReadOptions options) {
        String path = path(request);
        Client client = request.client();
        return client.send(options, command).thenCompose(result -> {
            if (!(result instanceof Result.Nil)) {
                return CompletableFuture.completedFuture(answer(request, result, withChildren));
            }
            // A nil reply has no change number. So read the number first and then the key again: a stream that starts
            // after that number misses no change.
            CompletionStage<Result> newest = client.send(options, TreeChangeBroadcaster.newest(path, withChildren));
            return newest.thenCombine(client.send(options, command), (position, again) -> {
                Response answer = answer(request, again, withChildren);
                TreeChangesReply window = TreeChangesReply.of(Answer.of(position));
                return again instanceof Result.Nil && window != null
                        ? answer.with("index", Long.toString(window.newest()))
                        : answer;
            });
        });
    }

    private static Response answer(Request request, Result result, boolean withChildren) {
        if (result instanceof Result.Error) {
            return CommandErrorHttpMapper.of(Answer.of(result));
        }
        if (result instanceof Result.Nil) {
            return Response.text(404, path(request) + " does not exist")
                    .with(NodeStatusHeaders.headers(request.node()));
        }
        ReplyFields node = ReplyFields.of(result);
        return found(request, node, withChildren).with(headers(request, node));
    }

    private static Response found(Request request, ReplyFields node, boolean withChildren) {
        if (withChildren) {
            return Response.of(200, JSON, JsonCodec.text(TansuJsonDocuments.withChildren(node)));
        }
        byte[] value = node.bytes("value");
        if (value == null) {
            String kind = node.text("kind");
            return Response.text(
                    404,
                    path(request) + " is a " + kind + " and has no value: "
                            + (kind.equals("directory")
                                    ? "?children=true shows what is in it"
                                    : "redis-cli shows what is in it"));
        }
        return unmetCondition(request, node.number("updated"))
                .orElseGet(() -> Response.of(200, node.text("type"), value).with(SANDBOX_HEADERS));
    }

    /** Returns the response to a read of a value whose {@code If-Match} or {@code If-None-Match} is not met. */
    private static Optional<Response> unmetCondition(Request request, long updated) {
        try {
            if (!EntityTags.parse(request.header("if-match").orElse("*")).matchesStrongly(updated)) {
                return Optional.of(Response.text(412, path(request) + " has another ETag"));
            }
            return request.header("if-none-match")
                    .filter(tags -> EntityTags.parse(tags).matchesWeakly(updated))
                    .map(tags -> Response.empty(304));
        } catch (IllegalArgumentException e) {
            return Optional.of(Response.text(400, String.valueOf(e.getMessage())));
        }
    }

    private static String etag(ReplyFields node) {
        return '"' + Long.toString(node.number("updated")) + '"';
    }

    private static Map<String, String> headers(Request request, ReplyFields node) {
        Map<String, String> all = new LinkedHashMap<>(NodeStatusHeaders.headers(request.node()));
        all.put("index", Long.toString(node.number("index")));
        if (node.has("created")) {
            all.put("created-index", Long.toString(node.number("created")));
            all.put("updated-index", Long.toString(node.number("updated")));
            all.put("etag", etag(node));
        }
        if (node.has("session")) {
            all.put("session", node.text("session"));
        }
        if (node.has("ttl")) {
            all.put("ttl", Long.toString(node.number("ttl")));
        }
        return all;
    }

    private static CompletionStage<Response> put(Request request) {
        HttpWriteParameters given = new HttpWriteParameters(request, request.form(), PUT_PARAMETERS);
        HttpWritePrecondition condition = HttpWritePrecondition.of(request, given);
        if (given.isTrue("refresh")) {
            return refresh(request, given, condition);
        }
        List<Object> arguments = new ArrayList<>(List.of("put", path(request)));
        Optional<byte[]> value = given.bytes("value");
        boolean isBodyTheValue = request.body().length > 0 && !HttpWriteParameters.isForm(request);
        if (isBodyTheValue == value.isPresent()) {
            return CommandErrorHttpMapper.badRequest(
                    "send one value: a form with the field 'value' (curl -d value=…), or any other body"
                            + " with its Content-Type (curl -H 'Content-Type: application/json' --data-binary …)");
        }
        arguments.add(value.orElse(request.body()));
        if (isBodyTheValue) {
            arguments.addAll(List.of("type", request.header("content-type").orElse("application/octet-stream")));
        }
        given.text("ttl").ifPresent(seconds -> arguments.addAll(List.of("ttl", seconds)));
        given.text("session").ifPresent(id -> arguments.addAll(List.of("session", id)));
        return condition.write(request.client(), arguments).thenApply(answer -> {
            if (answer.result() instanceof Result.Error) {
                return CommandErrorHttpMapper.of(answer, condition.status())
                        .with(NodeStatusHeaders.headers(request.node()));
            }
            ReplyFields node = ReplyFields.of(answer.result());
            return Response.of(node.has("previous") ? 200 : 201, JSON, JsonCodec.text(TansuJsonDocuments.ofPut(node)))
                    .with(headers(request, node));
        });
    }

    private static CompletionStage<Response> refresh(
            Request request, HttpWriteParameters given, HttpWritePrecondition condition) {
        Optional<String> ttl = given.text("ttl");
        boolean hasValue =
                given.bytes("value").isPresent() || (request.body().length > 0 && !HttpWriteParameters.isForm(request));
        if (ttl.isEmpty() || hasValue || given.bytes("session").isPresent()) {
            return CommandErrorHttpMapper.badRequest(
                    "refresh needs a ttl, and takes no value or session; nothing was changed");
        }
        List<Object> arguments = List.of("refresh", path(request), "ttl", ttl.get());
        return condition.write(request.client(), arguments).thenApply(answer -> {
            if (answer.result() instanceof Result.Error) {
                return CommandErrorHttpMapper.of(answer, condition.status())
                        .with(NodeStatusHeaders.headers(request.node()));
            }
            ReplyFields node = ReplyFields.of(answer.result());
            return Response.of(200, JSON, JsonCodec.text(TansuJsonDocuments.ofPut(node)))
                    .with(headers(request, node));
        });
    }

    private static CompletionStage<Response> delete(Request request) {
        if (request.body().length > 0 && !HttpWriteParameters.isForm(request)) {
            return CommandErrorHttpMapper.badRequest(
                    "the body of a DELETE can only be a form with a condition; nothing was changed");
        }
        HttpWritePrecondition condition =
                HttpWritePrecondition.of(request, new HttpWriteParameters(request, request.form()));
        List<Object> arguments = List.of("delete", path(request));
        // A condition cannot hold for a deletion that takes many commands.
        CompletionStage<Answer> deleted = condition
                .write(request.client(), arguments)
                .thenCompose(answer -> condition.isUnconditional() && LargeDirectoryDeletion.isNeeded(answer)
                        ? LargeDirectoryDeletion.run(request.client(), path(request))
                        : CompletableFuture.completedFuture(answer));
        return deleted.thenApply(answer -> {
            if (answer.result() instanceof Result.Error) {
                return CommandErrorHttpMapper.of(answer, condition.status())
                        .with(NodeStatusHeaders.headers(request.node()));
            }
            if (answer.result() instanceof Result.Nil) {
                return Response.text(404, path(request) + " does not exist")
                        .with(NodeStatusHeaders.headers(request.node()));
            }
            ReplyFields node = ReplyFields.of(answer.result());
            return Response.of(200, JSON, JsonCodec.text(TansuJsonDocuments.ofDelete(node)))
                    .with(NodeStatusHeaders.headers(request.node()))
                    .with("index", Long.toString(node.number("index")));
        });
    }
}
