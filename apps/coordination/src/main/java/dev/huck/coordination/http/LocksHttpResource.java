package dev.huck.coordination.http;

import dev.huck.coordination.watch.ServedNamespaces;
import dev.huck.coordination.watch.TaskScheduler;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves Tansu's {@code /api/locks/…}: a client waits for a lock and holds it for as long as its connection is open.
 * This node renews a session on the client's behalf, and closes the session together with the connection.
 */
final class LocksHttpResource implements Resource {
    /** The time to live of the session, and so how long a lock stays held after this node has died. */
    static final int TTL_SECONDS = 15;

    private final ServedNamespaces namespaces;
    private final Set<LockEventStream> open = ConcurrentHashMap.newKeySet();

    LocksHttpResource(TaskScheduler scheduler, ServedNamespaces namespaces) {
        this.namespaces = namespaces;
        scheduler.every(1, () -> open.forEach(LockEventStream::tick));
    }

    /** Even a GET counts as a write, so that an image tag on a foreign web page cannot acquire a lock. */
    @Override
    public boolean changes(String method) {
        return true;
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        if (request.below().length() < 2) {
            return CommandErrorHttpMapper.badRequest("name a lock, such as /api/locks/abc");
        }
        try {
            HttpReadParameters.of(request);
        } catch (IllegalArgumentException e) {
            return CommandErrorHttpMapper.badRequest(String.valueOf(e.getMessage()));
        }
        long asked = System.nanoTime();
        Client client = request.client();
        return client.ask(Command.of("session", "open", "ttl", TTL_SECONDS, "label", "http"))
                .thenCompose(session -> {
                    if (session.result() instanceof Result.Error) {
                        return CompletableFuture.completedFuture(CommandErrorHttpMapper.of(session));
                    }
                    String id = session.result().asString();
                    Command acquire = LockEventStream.acquire(request.below(), id, "queue");
                    return client.ask(acquire).thenApply(answer -> begin(request, id, answer, asked));
                });
    }

    private Response begin(Request request, String session, Answer answer, long asked) {
        LockEventStream stream = new LockEventStream(
                namespaces.client(NamespacedResource.namespace(request)),
                request.client(),
                System::nanoTime,
                request.below(),
                session,
                asked,
                open);
        if (answer.result() instanceof Result.Error && !LockEventStream.isRetryable(answer)) {
            stream.closed();
            return CommandErrorHttpMapper.of(answer);
        }
        request.closeUnlessPermitted(LockEventStream.acquire(request.below(), session));
        stream.onAcquireAnswer(answer);
        return Response.events(stream)
                .with(NodeStatusHeaders.headers(request.node()))
                .with("key", session);
    }
}
