package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsHttpResourceTest {
    private static final String UNKNOWN = "00000000-0000-0000-0000-000000000001";

    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static RawHttpRequest send(String request, String form) throws IOException {
        return new RawHttpRequest(
                NODE.node(0), request, form, "Content-Type: application/x-www-form-urlencoded", "Connection: close");
    }

    /** Returns the status of a request, and the rest of the first line of the response that has the prefix. */
    private static String ask(String request, String form, String prefix) throws IOException {
        try (RawHttpRequest call = send(request, form)) {
            return call.status() + " " + call.next(prefix);
        }
    }

    private static int status(String request, String form) throws IOException {
        try (RawHttpRequest call = send(request, form)) {
            return call.status();
        }
    }

    private static long newestChange() {
        return ReplyFields.of(NODE.send("KEY", "GET", "/")).number("index");
    }

    @Test
    void keyIsDeletedWithAnEventWhenItsSessionIsClosed() throws IOException {
        String opened = ask("POST /api/sessions", "ttl=600&label=web", "session: ");
        assertTrue(opened.startsWith("201 "), opened);
        String id = opened.substring(4);
        assertEquals(201, status("PUT /api/keys/services/1", "value=here&session=" + id));
        assertEquals("200 " + id, ask("GET /api/keys/services/1", "", "session: "));
        assertEquals("200 \"ttl\":600}", ask("PUT /api/sessions/" + id, "", "{"));
        String shown = ask("GET /api/sessions/" + id, "", "{");
        assertTrue(shown.matches("200 .*\"label\":\"web\".*\"claims\":\\[],\"keys\":\\[\"/services/1\"]}"), shown);

        try (RawHttpRequest stream =
                send("GET /api/keys/services?stream=true&children=true&after=" + newestChange(), "")) {
            assertEquals(200, stream.status());
            assertEquals(200, status("DELETE /api/sessions/" + id, ""));
            assertEquals("delete", stream.next("event: "));
            String event = stream.next("data: ");
            assertTrue(event.contains("\"session\":\"" + id + "\""), event);
        }
        assertEquals(404, status("GET /api/keys/services/1", ""));
    }

    @Test
    void refreshRestartsTheTimeToLiveWithoutAChange() throws IOException {
        assertEquals(201, status("PUT /api/keys/refreshed?ttl=100", "value=same"));
        long index = newestChange();
        assertEquals("200 900", ask("PUT /api/keys/refreshed?refresh=true&ttl=900", "prevValue=same", "ttl: "));
        assertEquals(index, newestChange());
    }

    @Test
    void headerNamedSessionIsNotAParameter() throws IOException {
        try (RawHttpRequest call =
                new RawHttpRequest(NODE.node(0), "PUT /api/keys/plain?value=1", "", "Session: of-a-proxy")) {
            assertEquals(201, call.status());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POST /api/sessions, ttl=1, 400",
        "POST /api/sessions/, tll=10, 400",
        "GET /api/sessions, '', 400",
        "PUT /api/sessions/abc, '', 400",
        "PUT /api/sessions/" + UNKNOWN + ", '', 410",
        "PUT /api/sessions/" + UNKNOWN + ", ttl=10, 400",
        "GET /api/sessions/" + UNKNOWN + ", '', 404",
        "DELETE /api/sessions/" + UNKNOWN + ", '', 404",
        "PUT /api/keys/k, value=1&session=" + UNKNOWN + ", 410",
        "PUT /api/keys/k, value=1&ttl=5&session=" + UNKNOWN + ", 400",
        "PUT /api/keys/k, value=1&session=, 400",
        "PUT /api/keys/k, refresh=true&ttl=5, 404",
        "PUT /api/keys/k, refresh=true, 400",
        "PUT /api/keys/k, refresh=yes&ttl=5, 400",
        "PUT /api/keys/k, refresh=true&ttl=5&value=1, 400",
        "POST /keys/k/?session=" + UNKNOWN + ", '{\"value\":\"1\"}', 400"
    })
    void refusedRequestChangesNothing(String request, String form, int status) throws IOException {
        long index = newestChange();
        assertEquals(status, status(request, form));
        assertEquals(index, newestChange());
    }
}
