package dev.huck.service.http.server;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Forwards an HTTP request to the leader. Only rare administrative requests are forwarded, so each gets its own thread
 * and connection.
 */
final class HttpLeaderForwarder {
    /** This header marks a forwarded request, which is never forwarded again. Its value is the client's address. */
    static final String FORWARDED_HEADER = "huck-passed-on";

    private static final int MISDIRECTED = 421;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int RESPONSE_TIMEOUT_MILLIS = 120_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    private HttpLeaderForwarder() {}

    /**
     * Forwards the request and returns the leader's response if this node refused it for not being the leader.
     * Otherwise returns the refusal.
     */
    static CompletionStage<Response> forwardIfNotLeader(
            Response refusal, IncomingHttpRequest request, ByteConnection connection) {
        Optional<String> leader = connection.node().status().leader();
        if (refusal.status() != MISDIRECTED || request.header(FORWARDED_HEADER).isPresent()) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(notExecuted("no leader is known"));
        }
        return CompletableFuture.supplyAsync(() -> forward(request, leader.get(), connection), task -> {
            Thread thread = new Thread(task, "huck-relay");
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static Response forward(IncomingHttpRequest request, String leader, ByteConnection connection) {
        HttpURLConnection http;
        try {
            http = connect(request, leader, connection);
        } catch (IOException e) {
            return notExecuted("the leader " + leader + " can't be reached: " + e.getMessage());
        }
        try {
            try (OutputStream out = http.getOutputStream()) {
                out.write(request.body());
            }
            int status = http.getResponseCode();
            if (status == MISDIRECTED) {
                return notExecuted(leader + " no longer leads");
            }
            InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
            return Response.of(
                    status,
                    Objects.requireNonNullElse(http.getContentType(), "text/plain"),
                    body == null ? new byte[0] : body.readNBytes(MAX_RESPONSE_BYTES));
        } catch (IOException e) {
            return Response.text(
                    504,
                    "UNKNOWN the leader " + leader
                            + " has not answered: look whether it was done before you try again");
        } finally {
            http.disconnect();
        }
    }

    private static HttpURLConnection connect(IncomingHttpRequest request, String leader, ByteConnection connection)
            throws IOException {
        Optional<SSLContext> tls = connection.tlsToMembers();
        URI uri = URI.create((tls.isPresent() ? "https://" : "http://")
                + leader
                + request.head().uri());
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        tls.ifPresent(context -> ((HttpsURLConnection) http).setSSLSocketFactory(context.getSocketFactory()));
        http.setRequestMethod(request.method());
        for (String name : List.of("authorization", "content-type")) {
            request.header(name).ifPresent(value -> http.setRequestProperty(name, value));
        }
        http.setRequestProperty(FORWARDED_HEADER, connection.remote());
        http.setRequestProperty("connection", "close");
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        http.setReadTimeout(RESPONSE_TIMEOUT_MILLIS);
        http.setDoOutput(true);
        http.setFixedLengthStreamingMode(request.body().length); // Keeps the JDK from retrying the request.
        http.connect();
        return http;
    }

    private static Response notExecuted(String reason) {
        return Response.text(503, "CLUSTERDOWN " + reason + "; nothing was done: try again")
                .with("retry-after", "1");
    }
}
