package dev.huck.spring;

import static dev.huck.spring.TestApplication.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.Node;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The starter's tests have {@code service-http} on the class path, as an application that adds this one dependency has. */
class HttpApiTest {
    private final HttpClient http = HttpClient.newHttpClient();

    private HttpResponse<String> send(String method, String url, String origin) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .header("origin", origin)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void nodeServesTheApiAndThePageAndTakesOriginsFromTheProperties(@TempDir Path folder) throws Exception {
        try (var application = TestApplication.node(folder, Counter.InDefaultGroup.class)
                .properties("huck.http.origins[0]=https://a.example", "huck.http.origins[1]=https://b.example")
                .run()) {
            assertEquals(1, application.getBean(Counter.class).increment());
            String node = "http://" + application.getBean(Node.class).address();

            assertEquals(
                    "\"2\"\n",
                    send("POST", node + "/call/increment", "https://b.example").body());
            assertEquals(
                    403,
                    send("POST", node + "/call/increment", "https://c.example").statusCode());
            assertContains(
                    "/call/value", send("GET", node + "/openapi.json", node).body());
            assertContains("<title>", send("GET", node + "/", node).body());
            assertEquals(2, application.getBean(Counter.class).value());
        }
        assertNull(System.getProperty("huck.http.origins"));
    }
}
