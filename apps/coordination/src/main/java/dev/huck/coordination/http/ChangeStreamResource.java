package dev.huck.coordination.http;

import dev.huck.coordination.watch.ServedNamespaces;
import dev.huck.coordination.watch.TreeChangeBroadcaster;
import dev.huck.coordination.watch.TreeChangesReply;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams the changes of a key as server-sent events, starting now or after the last change that the client has seen.
 */
final class ChangeStreamResource {
    private static final String UNAVAILABLE_MESSAGE =
            "this node can't tell what has changed; try again, or on another node";

    private final ServedNamespaces namespaces;

    ChangeStreamResource(ServedNamespaces namespaces) {
        this.namespaces = namespaces;
    }

    CompletionStage<Response> answer(Request request, boolean withChildren, @Nullable String after) {
        // A reconnecting browser repeats its original URL, and sends its real position in the Last-Event-ID header.
        String last = request.header("last-event-id").orElse(after);
        if (last != null && !last.matches("\\d{1,18}")) {
            return CommandErrorHttpMapper.badRequest("the last event's id is a number");
        }
        // A user who may not read the key may not read its changes.
        Command newest = TreeChangeBroadcaster.newest(KeysHttpResource.path(request), withChildren);
        return request.client().send(ReadOptions.at(Consistency.LOW), newest).thenCompose(result -> {
            Answer answer = Answer.of(result);
            TreeChangesReply window = TreeChangesReply.of(answer);
            if (window == null) {
                return CompletableFuture.completedFuture(
                        answer.outcome() == Answer.Outcome.ANSWERED
                                ? CommandErrorHttpMapper.of(answer)
                                : unavailable(request));
            }
            return last == null
                    ? CompletableFuture.completedFuture(open(request, withChildren, window.newest()))
                    : after(request, withChildren, Long.parseLong(last));
        });
    }

    private CompletionStage<Response> after(Request request, boolean withChildren, long last) {
        String key = KeysHttpResource.path(request);
        return namespaces
                .changes(NamespacedResource.namespace(request))
                .find(last, key, withChildren)
                .thenApply(window -> {
                    if (window == null) {
                        return unavailable(request);
                    }
                    // A change number that this cluster has not reached comes from another cluster, or from before a
                    // restore.
                    if (window.isGone() || last > window.newest()) {
                        return gone(request, last);
                    }
                    return open(request, withChildren, last);
                });
    }

    private Response open(Request request, boolean withChildren, long position) {
        request.closeUnlessPermitted(TreeChangeBroadcaster.newest(KeysHttpResource.path(request), withChildren));
        ChangeStream reader = new ChangeStream(
                namespaces.changes(NamespacedResource.namespace(request)),
                KeysHttpResource.path(request),
                withChildren,
                position);
        return Response.events(reader).with(NodeStatusHeaders.headers(request.node()));
    }

    /**
     * Reports that changes are no longer kept. A browser gets this as an event with status 200, because after any other
     * status it gives up without telling the page why.
     */
    private static Response gone(Request request, long last) {
        if (request.header("last-event-id").isPresent()) {
            return Response.events(new FinalEventSource(stream -> ChangeStream.sendGone(stream, last)))
                    .with(NodeStatusHeaders.headers(request.node()));
        }
        return Response.of(
                        410,
                        "application/json",
                        JsonCodec.text(Map.of("after", last, "do", ChangeStream.RESYNC_ADVICE)))
                .with(NodeStatusHeaders.headers(request.node()));
    }

    /**
     * Reports that the node cannot serve the stream now. A browser gets status 200, as in {@link #gone}, so that it
     * keeps retrying until the cluster has a leader again.
     */
    private static Response unavailable(Request request) {
        return request.header("last-event-id").isPresent()
                ? Response.events(
                        new FinalEventSource(stream -> ChangeStream.sendUnavailable(stream, UNAVAILABLE_MESSAGE)))
                : Response.text(503, UNAVAILABLE_MESSAGE).with("retry-after", "1");
    }

    /** A stream that sends one final event and closes. */
    private record FinalEventSource(Consumer<Stream> finalEvent) implements StreamSource {
        @Override
        public void opened(Stream stream) {
            finalEvent.accept(stream);
        }

        @Override
        public void closed() {}
    }
}
