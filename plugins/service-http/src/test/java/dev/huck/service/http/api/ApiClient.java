package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.raft.api.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls a service with the JDK's HTTP client. In a body or an expected text, ` stands for a quote. */
record ApiClient(HttpClient http, String base, List<String> headers) {
    private static final HttpClient PLAIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static ApiClient of(Node node) {
        return new ApiClient(PLAIN, "http://" + node.address(), List.of());
    }

    static String quoted(String text) {
        return text.replace('`', '"');
    }

    ApiClient in(String group) {
        return new ApiClient(http, base + "/groups/" + group, headers);
    }

    ApiClient with(String name, String value) {
        return new ApiClient(
                http,
                base,
                Stream.concat(headers.stream(), Stream.of(name, value)).toList());
    }

    ApiClient as(String user, String password) {
        byte[] credentials = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }

    Reply get(String path) {
        return send("GET", path, new byte[0]).join();
    }

    Reply call(String method, String body) {
        return start(method, body).join();
    }

    CompletableFuture<Reply> start(String method, String body) {
        return with("Content-Type", "application/json")
                .send("POST", "/call/" + method, quoted(body).getBytes(StandardCharsets.UTF_8));
    }

    CompletableFuture<Reply> send(String method, String path, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.ofByteArray(body));
        for (int i = 0; i < headers.size(); i += 2) {
            request.header(headers.get(i), headers.get(i + 1));
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(Reply::new);
    }

    /** Opens a connection, and sends a text in which | stands for CRLF. */
    Socket open(String text) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), URI.create(base).getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(quoted(text).replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    record Reply(HttpResponse<String> response) {
        private static final ObjectMapper JSON = new ObjectMapper();

        int status() {
            return response.statusCode();
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        JsonNode json() {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void is(String json) {
            assertEquals("200 " + quoted(json) + "\n", status() + " " + response.body());
            assertEquals("application/json", header("content-type"));
        }

        /** Asserts that this is a problem with a status, and returns its members. */
        JsonNode problem(int status) {
            assertEquals(status, status(), response.body());
            assertEquals("application/problem+json", header("content-type"), response.body());
            assertEquals(status, json().path("status").asInt());
            return json();
        }

        /** Asserts that the response names a wrong part of the request. */
        void refuses(String pointer, String detail) {
            JsonNode problem = problem(400);
            assertEquals(quoted(detail), problem.path("detail").asText());
            assertEquals(pointer, problem.path("pointer").asText());
            assertEquals(pointer.split("/", -1)[1], problem.path("parameter").asText());
        }
    }
}
