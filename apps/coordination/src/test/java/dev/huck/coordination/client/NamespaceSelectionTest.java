package dev.huck.coordination.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.coordination.Coordinator;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a command reaches only the namespace that its client has chosen. */
@Tag("ci")
class NamespaceSelectionTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(1, Coordinator::new);

    @BeforeAll
    static void createNamespace() {
        CLUSTER.createGroup("shop", "default")
                .send("blob", "put", "/place", "shop")
                .orThrow();
        CLUSTER.send("blob", "put", "/place", "default").orThrow();
        CLUSTER.send("acl", "setuser", "viewer", "on", ">pw", "group=shop", "%R~*", "+@read")
                .orThrow();
    }

    private static String address() {
        return CLUSTER.node(0).address();
    }

    private static void assertRefused(String reason, HuckClient client, String line) {
        String[] words = line.split(" ", -1);
        Result result = client.send(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length))
                .toCompletableFuture()
                .join();
        assertTrue(result instanceof Result.Error error && error.message().contains(reason), result::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"enter shop", "raft group use shop"})
    void javaClientRefusesASelectionAndAllThatFollows(String selection) {
        try (HuckClient client = HuckClient.connect(address())) {
            assertRefused("group(name)", client, selection);
            assertRefused("group(name)", client, "delete /place");
        }
    }

    @Test
    void userWhoMayEnterNamesTheNamespaceInTheLogin() {
        try (HuckClient client = HuckClient.connect("redis://viewer.shop:pw@" + address())) {
            assertEquals(
                    "shop",
                    ((Result.Array) client.call("blob", "get", "/place"))
                            .elements()
                            .get(0)
                            .asString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"enter shpo", "enter", "enter shop now"})
    void refusedEnterStopsCommands(String selection) throws IOException {
        try (RespTestClient client =
                new RespTestClient(URI.create("redis://" + address()).getPort())) {
            assertInstanceOf(RespTestClient.ErrorReply.class, client.call((Object[]) selection.split(" ", -1)));
            assertInstanceOf(RespTestClient.ErrorReply.class, client.call("delete", "/place"));
            assertEquals("OK", client.call("enter", "default"));
            assertTrue(String.valueOf(client.call("blob", "get", "/place")).startsWith("[default"));
        }
    }

    @Test
    void requestForAMissingNamespaceDoesNotAffectTheNextRequest() throws Exception {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        assertEquals("shop", get(http, "namespaces/shop/").body());
        assertEquals(404, get(http, "namespaces/shpo/").statusCode());
        assertEquals("default", get(http, "").body());
        assertEquals(404, get(http, "namespaces/shpo/").statusCode());
        assertEquals("shop", get(http, "namespaces/shop/").body());
    }

    private static HttpResponse<String> get(HttpClient http, String namespace) throws Exception {
        URI uri = URI.create("http://" + address() + "/api/" + namespace + "keys/place");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
