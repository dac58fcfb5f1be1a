package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.HttpTestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiOriginTest {
    private static final String ORIGINS = "huck.http.origins";

    /** Over plain HTTP, a browser sends no Sec-Fetch-Site to other hosts than its own. */
    private static final String BROWSER = "User-Agent: Mozilla/5.0|Accept-Language: en";

    @AfterEach
    void forgetOrigins() {
        System.clearProperty(ORIGINS);
    }

    private static int status(TestCluster cluster, String target, String headers) throws IOException {
        try (EventStreamClient response =
                new EventStreamClient(cluster.node(0).address(), target, ("Host: node|" + headers).split("\\|"))) {
            return response.status();
        }
    }

    @Test
    void readsAreRefusedUnlessTheyComeFromTheNodeOrANamedOrigin() throws IOException {
        System.setProperty(ORIGINS, " HTTPS://Shop.example:443/ , http://[::1]:5173,");
        try (TestCluster cluster = TestCluster.of(1, EmittingService::machine).start()) {
            for (String target : List.of("/call/emitted", "/feed", "/groups/default/call/emitted")) {
                for (String foreign : List.of(
                        "Sec-Fetch-Site: cross-site",
                        "Sec-Fetch-Site: same-site",
                        BROWSER,
                        BROWSER + "|Referer: http://node.example/",
                        "Origin: null",
                        "Origin: http://shop.example",
                        "Origin: https://shop.example:444",
                        "Origin: https://shop.example.org")) {
                    assertEquals(403, status(cluster, target, foreign), target + " " + foreign);
                }
                for (String allowed : List.of(
                        "Accept: */*",
                        "Sec-Fetch-Site: none",
                        "Sec-Fetch-Site: same-origin",
                        BROWSER + "|Referer: http://node/",
                        "Origin: https://shop.example|Sec-Fetch-Site: cross-site",
                        "Origin: http://[::1]:5173")) {
                    assertEquals(200, status(cluster, target, allowed), target + " " + allowed);
                }
            }
            assertEquals(200, status(cluster, "/openapi.json", BROWSER));
            assertEquals(200, status(cluster, "/openapi.json", "Origin: https://shop.example"));
            assertEquals(403, status(cluster, "/openapi.json", "Origin: https://other.example"));
            assertEquals(403, status(cluster, "/metrics", "Origin: https://shop.example"));
        }
    }

    @Test
    void nodeDoesNotStartWithAnythingButOrigins(@TempDir Path folder) {
        for (String invalid : List.of("*", "null", "shop.example", "https://*.example", "https://shop.example/cart")) {
            System.setProperty(ORIGINS, invalid);
            Exception refusal = assertThrows(Exception.class, () -> new HttpTestNode(folder, each -> each).close());
            assertTrue(refusal.getMessage().contains("'" + invalid + "' in HUCK_HTTP_ORIGINS"), refusal.toString());
        }
    }
}
