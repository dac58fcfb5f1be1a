package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.Coordinator;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every parameter of an HTTP write is either applied or refused, and never ignored. */
class HttpWriteParametersTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    /** Sends a request and returns its status. As with curl, the body is a form unless the header says otherwise. */
    private static int status(String request, String body, String header) throws IOException {
        String form = "Content-Type: application/x-www-form-urlencoded";
        try (RawHttpRequest call =
                new RawHttpRequest(NODE.node(0), request, body, header.isEmpty() ? "Accept: */*" : header, form)) {
            return call.status();
        }
    }

    private static ReplyFields key() {
        return ReplyFields.of(NODE.send("KEY", "GET", "/k"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT /api/keys/k                 | value=new&prevValue=other  | ''                       | 409
            PUT /api/keys/k?previndex=9999  | value=new                  | ''                       | 409
            PUT /api/keys/k                 | value=new                  | prevExist: false         | 409
            PUT /api/keys/k                 | value=new                  | Prev-Value: other        | 409
            PUT /api/keys/k?prev_value=old  | value=new                  | ''                       | 400
            PUT /api/keys/k                 | value=new&tll=10           | ''                       | 400
            PUT /api/keys/k?ttl=10          | value=new&ttl=20           | ''                       | 400
            PUT /api/keys/k?value=new       | newer                      | Content-Type: text/plain | 400
            PUT /api/keys/k                 | ttl=10                     | ''                       | 400
            PUT /api/keys/k                 | value=caf%E9               | ''                       | 400
            PUT /api/keys/k                 | value=café                 | ''                       | 400
            PUT /api/keys/k?prevValue=%E9   | value=new                  | ''                       | 400
            PUT /api/keys/caf%E9            | value=new                  | ''                       | 400
            PUT /api/keys/k                 | --x                        | Content-Type: multipart/form-data; boundary=x | 415
            PUT /api/keys/k                 | value=new                  | Content-Encoding: gzip   | 415
            PUT /api/keys/k                 | value=new                  | Content-Range: bytes 0-2/9 | 400
            PUT /api/keys/k                 | value=new                  | If-Match: "9998", "9999" | 412
            PUT /api/keys/k                 | value=new                  | If-Match: W/"1", "x"     | 412
            PUT /api/keys/k                 | value=new                  | If-Match: 1              | 400
            POST /keys/k/                   | {"value":"new"}            | Content-Encoding: br     | 415
            DELETE /api/keys/k              | prevValue=other            | ''                       | 409
            DELETE /api/keys/k?prevVal=x    | ''                         | ''                       | 400
            DELETE /api/keys/k              | {"prevValue":"other"}      | Content-Type: text/json  | 400
            POST /keys/k/                   | {"value":"new"}            | If-Match: "9999"         | 412
            POST /keys/k/?prevExist=false   | {"value":"new"}            | ''                       | 409
            POST /keys/k/                   | {"value":"","prevIndex":0} | ''                       | 409
            POST /keys/k/                   | {"value":"new","prev":"x"} | ''                       | 400
            """)
    void refusedWriteChangesNothing(String request, String body, String header, int status) throws IOException {
        long index = ReplyFields.of(NODE.send("KEY", "PUT", "/k", "old")).number("index");
        assertEquals(status, status(request, body, header));
        assertEquals(index, key().number("index"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT /api/keys/k?ttl=900            | value=caf%C3%A9&prevValue=old         | ''
            PUT /api/keys/k                    | value=caf%C3%A9&TTL=900               | prevValue: old
            PUT /api/keys/k?value=caf%C3%A9    | ''                                    | ttl: 900
            POST /keys/k/                      | {"value":"caf\\u00e9","ttl":900}      | If-Match: *
            """)
    void parametersAreAcceptedInQueryBodyAndHeaders(String request, String body, String header) throws IOException {
        NODE.send("KEY", "PUT", "/k", "old");
        assertEquals(200, status(request, body, header));
        assertEquals("café", key().text("value"));
        assertEquals(900, (double) key().number("ttl"), 100);
    }

    @ParameterizedTest
    @CsvSource({"PUT /api/keys/k, value=new", "DELETE /api/keys/k, ''", "POST /keys/k/, '{\"value\":\"new\"}'"})
    void writeSucceedsIfAnyStrongEntityTagOfAListMatches(String request, String body) throws IOException {
        long index = ReplyFields.of(NODE.send("KEY", "PUT", "/k", "old")).number("index");
        assertEquals(412, status(request, body, "If-Match: W/\"" + index + "\""));
        assertEquals(200, status(request, body, "If-Match: \"9999\", \"0\", \"" + index + "\""));
        assertEquals(index + 1, ReplyFields.of(NODE.send("KEY", "GET", "/")).number("index"));
    }

    @Test
    void binaryValueIsNotReturnedAsText() throws IOException {
        assertEquals(201, status("PUT /api/keys/bytes", "café", "Content-Type: image/png"));
        assertEquals(406, status("GET /keys/bytes/", "", ""));
    }
}
