package dev.huck.service.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpRouterTest {
    private final Resource own = request -> CompletableFuture.completedFuture(Response.empty(200));
    private final Resource api = request -> CompletableFuture.completedFuture(Response.empty(204));

    private HttpRouter.Route route(String pattern, String path) {
        return new HttpRouter(Map.of(pattern, own), any -> api).route("GET", path);
    }

    @ParameterizedTest
    @CsvSource({
        "/feed, /feed, ''",
        "/*, /openapi.json, /openapi.json",
        "/call/*, /call/add, /add",
        "/call/*, /call, ''",
        "/call/{name}, /call/add, ''",
        "/groups/{name}/call/*, /groups/a/call/add, /add"
    })
    void pathOfAProviderComesBeforeTheServicesApi(String pattern, String path, String below) {
        assertSame(own, route(pattern, path).resource());
        assertEquals(below, route(pattern, path).below());
    }

    @ParameterizedTest
    @CsvSource({
        "/feed, /feed/",
        "/call/*, /caller",
        "/call/{name}, /call/",
        "/call/{name}, /call/a/b",
        "/groups/{name}/call/*, /groups/a",
        "/groups/{name}/call/*, /groups/a/b/call"
    })
    void similarPathDoesNotMatch(String pattern, String path) {
        assertNotSame(own, route(pattern, path).resource());
    }
}
