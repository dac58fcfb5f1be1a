package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeDirectoryTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static final Pattern CHILD_OR_NEXT = Pattern.compile("\"(/[^\"]*)\":\\{|\"next\":\"[^\"]*\"");

    private static void put(int count, IntFunction<String> path, String value) {
        for (int from = 0; from < count; from += 200) {
            List<Object> words = new ArrayList<>(List.of("THEN"));
            for (int i = from; i < Math.min(count, from + 200); i++) {
                words.addAll(List.of("BLOB", "PUT", path.apply(i), value));
            }
            NODE.send("CAS", words.toArray()).orThrow();
        }
    }

    private static int status(String request, String... headers) throws IOException {
        try (RawHttpRequest http = new RawHttpRequest(NODE.node(0), request, "", headers)) {
            return http.status();
        }
    }

    /** Returns the paths of a page's children, followed by the field {@code next}. */
    private static List<String> page(String pathAndQuery) throws IOException {
        try (RawHttpRequest http =
                new RawHttpRequest(NODE.node(0), "GET /api/keys" + pathAndQuery, "", "Connection: close")) {
            assertEquals(200, http.status());
            return CHILD_OR_NEXT
                    .matcher(http.next("{"))
                    .results()
                    .map(match -> match.group(1) == null ? match.group() : match.group(1))
                    .toList();
        }
    }

    @Test
    void pagesContinueAfterChildThatWasDeletedMeanwhile() throws IOException {
        put(4, i -> "/paged/" + i + "/below", "v");
        assertEquals(List.of("/paged/0", "/paged/1", "\"next\":\"/paged/1\""), page("/paged?children=true&count=2"));
        NODE.send("DELETE", "/paged/1").orThrow();
        assertEquals(List.of("/paged/2", "/paged/3"), page("/paged?children=true&count=2&after=/paged/1"));
    }

    @Test
    void pageOfLargeValuesEndsEarly() {
        for (int i = 0; i < 6; i++) {
            NODE.send("BLOB", "PUT", "/heavy/" + i, new byte[1 << 20]).orThrow();
        }
        Result page = NODE.send("KEY", "GET", "/heavy", "CHILDREN", "COUNT", 100);
        assertEquals("/heavy/4", ReplyFields.of(page).text("next"));
        assertFalse(
                ReplyFields.of(NODE.send("KEY", "GET", "/heavy", "CHILDREN")).has("next"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "count=1",
                "children=true&count=0",
                "children=true&count=10001",
                "children=true&count=1&stream=true",
                "children=true&after=7",
                "children=true&after=/",
                "children=true&after=/other/a",
                "children=true&after=/k/a/b"
            })
    void invalidPageIsRefused(String query) throws IOException {
        assertEquals(400, status("GET /api/keys/k?" + query));
    }

    @Test
    @Tag("ci")
    void directoryBeyondTheLimitOfOneCommandIsListedAndDeleted() throws IOException {
        put(1, i -> "/big", "v");
        put(1, i -> "/big-neighbour", "v");
        put(10_001, i -> "/big/flat/" + i, "v");
        put(2_000, i -> "/big/deep/" + i % 7 + "/" + i % 100 + "/" + i, "v");
        assertEquals(413, status("GET /api/keys/big/flat?children=true"));
        assertEquals(List.of("/big/flat/9999"), page("/big/flat?children=true&after=/big/flat/9998"));

        assertEquals(413, status("DELETE /api/keys/big?prevValue=v"));
        assertEquals(200, status("DELETE /api/keys/big"));
        assertInstanceOf(Result.Nil.class, NODE.send("KEY", "GET", "/big"));
        assertEquals(200, status("GET /api/keys/big-neighbour"));
    }

    @Test
    @Tag("ci")
    void deletionThatFailsHalfwayDoesNotClaimThatNothingChanged() throws IOException {
        put(10_001, i -> "/partly/" + i, "v");
        NODE.send("ACL", "SETUSER", "u", "on", ">p", "+@all", "~/partly", "%R~/partly/*", "~/partly/1*")
                .orThrow();
        try (RawHttpRequest http =
                new RawHttpRequest(NODE.node(0), "DELETE /api/keys/partly", "", "Authorization: Basic dTpw")) {
            assertEquals(504, http.status());
        }
        assertTrue(ReplyFields.of(NODE.send("KEY", "GET", "/partly/0")).has("value"));
    }
}
