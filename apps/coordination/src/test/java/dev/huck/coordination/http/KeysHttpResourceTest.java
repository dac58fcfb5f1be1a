package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class KeysHttpResourceTest {
    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, Coordinator::new);

    private static HttpURLConnection get(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://" + NODE.node(0).address() + "/api/keys" + path)
                        .toURL()
                        .openConnection();
        connection.setReadTimeout(30_000);
        return connection;
    }

    @Test
    void streamAfterIndexOfMissingKeyBeginsWithItsCreation() throws IOException {
        NODE.send("KEY", "PUT", "/later/not-this", "before");
        NODE.send("KEY", "DELETE", "/later");
        HttpURLConnection missing = get("/later");
        assertEquals(404, missing.getResponseCode());
        String index = missing.getHeaderField("index");
        NODE.send("KEY", "PUT", "/later", "first");
        NODE.send("KEY", "PUT", "/later", "second");

        HttpURLConnection stream = get("/later?stream=true&children=true&after=" + index);
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(stream.getInputStream(), StandardCharsets.UTF_8))) {
            assertEquals("id: " + index, lines.readLine());
            assertEquals("", lines.readLine());
            assertEquals("id: " + (Long.parseLong(index) + 1), lines.readLine());
            assertEquals("event: create", lines.readLine());
        } finally {
            stream.disconnect();
        }
    }
}
