package dev.huck.service.http.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The default group has no typed service here, and further groups have one. */
class StateResourceTest {
    private final TestCluster cluster = TestCluster.of(1, HttpTestNode::counter)
            .kind("store", Store::machine)
            .options(options -> options.backend("memory").password("secret"))
            .start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String send(String user, String request) throws IOException {
        int port = Integer.parseInt(cluster.node(0).address().replaceAll(".*:", ""));
        String login = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
                                    + (user.isEmpty() ? "" : "Authorization: Basic " + login + "\r\n") + "\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.substring(9, 13) + response.substring(response.indexOf("\r\n\r\n") + 4);
        }
    }

    private void assertResponse(String user, String request, int status, String part) throws IOException {
        String response = send(user, request);
        assertTrue(response.startsWith(status + " ") && response.contains(part), response);
    }

    @Test
    void onlyGroupsWithATypedServiceAreOffered() throws IOException {
        assertResponse("default", "OPTIONS /page/data/-", 404, "");
        assertEquals("200 []", send("default", "GET /page/services"));

        cluster.createGroup("berlin", "store");
        cluster.createGroup("paris", "store");
        cluster.createGroup("counter", "default");
        assertResponse("default", "OPTIONS /page/data/-", 204, "");
        assertEquals("200 [\"berlin\",\"paris\"]", send("default", "GET /page/services"));
        assertResponse("default", "GET /page/data/-?view=counter/@all", 404, "no typed service");
        assertResponse("default", "GET /page/data/-?shown=dropped/orders", 200, "berlin: Overview");
        String views = send("default", "GET /page/data/-?shown=paris/@all");
        assertTrue(views.contains("\"paris/byCustomer\"") && views.contains("\"berlin/@all\""), views);
        assertFalse(views.contains("berlin/orders"), views);
    }

    @Test
    void rowsNeedTheRightToTheCommand() throws Exception {
        cluster.createGroup("berlin", "store").as(Store.class).place("anna", 5, Optional.empty());
        cluster.createGroup("paris", "store");
        cluster.send("acl", "setuser", "caller", "on", ">secret", "group=default,berlin", "~*", "+@all", "-@admin")
                .orThrow();
        cluster.send("acl", "setuser", "support", "on", ">secret", "+info", "+huck.state", "+raft|group|use")
                .orThrow();

        assertResponse("support", "GET /page/data/-?view=berlin/byCustomer&filter=an*", 200, "\"anna\"");
        assertResponse("support", "GET /page/data/-?view=berlin/orders&filter=x", 400, "invalid key (Long)");
        assertEquals("200 [\"berlin\"]", send("caller", "GET /page/services"));
        for (String query : new String[] {
            "view=berlin/orders", "view=berlin/@all", "view=berlin/orders&item=GQ", "shown=berlin/@all"
        }) {
            assertResponse("caller", "GET /page/data/-?" + query, 403, "+huck.state");
            assertResponse("", "GET /page/data/-?" + query, 401, "");
        }
        assertResponse("", "GET /page/services", 403, "");
        assertResponse("", "GET /page/data/-", 404, "");
    }
}
