package dev.huck.guide;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import dev.huck.service.http.Response;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Serves {@code POST /take/chair} at the node's port. */
public final class StockResources implements ResourceProvider {
    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of("/take/*", new Take());
    }

    private static final class Take implements Resource {
        @Override
        public Set<String> methods() {
            return Set.of("POST");
        }

        @Override
        public CompletionStage<Response> answer(Request request) {
            String article = request.below().replaceFirst("^/", "");
            return request.client()
                    .ask(Command.of("take", article, 1))
                    .thenApply(answer -> answer.result().isError()
                            ? Response.error(answer)
                            : Response.text(200, answer.result().asLong() + " left"));
        }
    }
}
