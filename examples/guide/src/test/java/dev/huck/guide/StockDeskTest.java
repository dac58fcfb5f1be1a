package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class StockDeskTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, Stock::machine);

    private static String take(String address, String article) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/take/" + article))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }

    @Test
    void articlesAreTakenAtTheNodesPort() throws Exception {
        cluster.send("add", "chair", 1);
        assertEquals("200 0 left", take(cluster.node(0).address(), "chair"));
        assertEquals("400 SOLDOUT only 0 pieces are left", take(cluster.node(0).address(), "chair"));
    }

    @Test
    void articlesAreTakenOverHttp() throws Exception {
        cluster.send("add", "chair", 1);
        try (StockDesk desk = new StockDesk(cluster.node(0), 0)) {
            assertEquals("200 0", take("127.0.0.1:" + desk.port(), "chair"));
            assertEquals("409 SOLDOUT only 0 pieces are left", take("127.0.0.1:" + desk.port(), "chair"));
        }
    }
}
