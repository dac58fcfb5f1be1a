package dev.huck.service.http.server;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.ResourceProvider;
import dev.huck.service.http.Response;
import dev.huck.service.http.ServerSentEvent;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;

/** Example resources for the tests, as another module might provide them. */
public final class TestResources implements ResourceProvider {
    /** Records when streams are opened and closed. */
    static final BlockingQueue<String> STREAM_EVENTS = new LinkedBlockingQueue<>();

    @Override
    public Map<String, Resource> open(Node node) {
        return Map.of(
                "/count",
                new CountResource(),
                "/echo/*",
                new EchoResource(),
                "/stream",
                TestResources::stream,
                "/bad-header",
                request -> CompletableFuture.completedFuture(
                        Response.text(200, "x").with("x", "a\r\nset-cookie: b")));
    }

    /** Increments the node's counter by sending a command. */
    private static final class CountResource implements Resource {
        @Override
        public CompletionStage<Response> answer(Request request) {
            return request.client().ask(dev.huck.raft.api.Command.of("add")).thenApply(CountResource::response);
        }

        private static Response response(Answer answer) {
            return answer.result() instanceof Result.Error
                    ? Response.error(answer)
                    : Response.text(200, "" + answer.result().asLong());
        }

        @Override
        public boolean changes(String method) {
            return true;
        }
    }

    /** Responds with the parts of the request that it received. */
    private static final class EchoResource implements Resource {
        @Override
        public Set<String> methods() {
            return new LinkedHashSet<>(List.of("GET", "PUT"));
        }

        @Override
        public int longestBody() {
            return 1 << 20;
        }

        @Override
        public CompletionStage<Response> answer(Request request) {
            String all = request.method() + " " + request.below() + " " + request.query() + " "
                    + request.header("CONTENT-type").orElse("-") + " " + request.form() + " " + request.body().length;
            return CompletableFuture.completedFuture(Response.text(200, all));
        }
    }

    private static CompletionStage<Response> stream(Request request) {
        return CompletableFuture.completedFuture(Response.events(new StreamSource() {
            @Override
            public void opened(Stream stream) {
                STREAM_EVENTS.add("opened");
                stream.write(ServerSentEvent.of("1", "hello", "two\r\nlines"));
                stream.write(ServerSentEvent.id("2"));
                if (request.query("end").isPresent()) {
                    stream.close();
                }
            }

            @Override
            public void closed() {
                STREAM_EVENTS.add("closed");
            }
        }));
    }
}
