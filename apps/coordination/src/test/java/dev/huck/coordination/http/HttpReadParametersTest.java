package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every parameter and condition of an HTTP read is either applied or refused, and never ignored. */
class HttpReadParametersTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static long put(String path) {
        return ReplyFields.of(NODE.send("KEY", "PUT", path, "x")).number("index");
    }

    @ParameterizedTest
    @CsvSource({
        "/api/keys/k?recursive=true, '', 400",
        "/api/keys/k?stream=true&recursive=true, '', 400",
        "/api/keys/k?children=maybe, '', 400",
        "/api/keys/k?children=false&children=true, '', 400",
        "/api/keys/k?after=1, '', 400",
        "/api/keys/k?role=follower, '', 400",
        "/api/keys/k, children=true, 400",
        "/keys/k/?stream=true, '', 400",
        "/api/locks/k?ttl=60, '', 400",
        "/api/keys/k?role=leader&children=False&stream=0, '', 200",
        "/api/keys/k?_=1700000000, '', 200",
    })
    void readIsRefusedUnlessAllItsParametersAreUnderstood(String target, String body, int status) throws IOException {
        put("/k");
        try (RawHttpRequest call = new RawHttpRequest(NODE.node(0), "GET " + target, body)) {
            assertEquals(status, call.status());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"children=True", "children=1", "Children=true"})
    void streamIncludesChildrenHoweverTrueIsSpelled(String parameter) throws IOException {
        try (RawHttpRequest call = new RawHttpRequest(NODE.node(0), "GET /api/keys/k?stream=true&" + parameter, "")) {
            assertEquals(200, call.status());
            put("/k/child");
            put("/k");
            assertTrue(call.next("data: ").contains("/k/child"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            If-None-Match: W/"INDEX"     | 304
            If-None-Match: "a,b", "INDEX" | 304
            If-None-Match: *             | 304
            If-None-Match: "0"           | 200
            If-Match: "0", "INDEX"       | 200
            If-Match: *                  | 200
            If-Match: "0"                | 412
            If-Match: W/"INDEX"          | 412
            """)
    void readComparesEntityTags(String header, int status) throws IOException {
        String condition = header.replace("INDEX", Long.toString(put("/k")));
        try (RawHttpRequest call = new RawHttpRequest(NODE.node(0), "GET /api/keys/k", "", condition)) {
            assertEquals(status, call.status());
        }
    }

    @Test
    void notModifiedResponseHasNoContentLength() throws IOException {
        String condition = "If-None-Match: \"" + put("/k") + "\"";
        try (RawHttpRequest call =
                new RawHttpRequest(NODE.node(0), "GET /api/keys/k", "", condition, "Connection: close")) {
            assertEquals(304, call.status());
            assertNull(call.next("content-length"));
        }
    }
}
