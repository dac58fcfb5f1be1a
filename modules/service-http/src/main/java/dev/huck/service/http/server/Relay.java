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
final class Relay {
    /** This header marks a forwarded request, which is never forwarded again. */
    private static final String PASSED_ON = "huck-passed-on";

    private static final int MISDIRECTED = 421;
    private static final int CONNECT_MILLIS = 5_000;
    private static final int ANSWER_MILLIS = 120_000;
    private static final int LONGEST_ANSWER = 64 << 10;

    private Relay() {}

    /**
     * Forwards the request and returns the leader's response if this node refused it for not being the leader.
     * Otherwise returns the refusal.
     */
    static CompletionStage<Response> instead(Response refusal, Exchange request, ByteConnection connection) {
        Optional<String> leader = connection.node().status().leader();
        if (refusal.status() != MISDIRECTED || request.header(PASSED_ON).isPresent()) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(notDone("no leader is known"));
        }
        return CompletableFuture.supplyAsync(() -> pass(request, leader.get(), connection.tlsToMembers()), task -> {
            Thread thread = new Thread(task, "huck-relay");
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static Response pass(Exchange request, String leader, Optional<SSLContext> tls) {
        HttpURLConnection http;
        try {
            http = connect(request, leader, tls);
        } catch (IOException e) {
            return notDone("the leader " + leader + " can't be reached: " + e.getMessage());
        }
        try {
            try (OutputStream out = http.getOutputStream()) {
                out.write(request.body());
            }
            int status = http.getResponseCode();
            if (status == MISDIRECTED) {
                return notDone(leader + " no longer leads");
            }
            InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
            return Response.of(
                    status,
                    Objects.requireNonNullElse(http.getContentType(), "text/plain"),
                    body == null ? new byte[0] : body.readNBytes(LONGEST_ANSWER));
        } catch (IOException e) {
            return Response.text(
                    504,
                    "UNKNOWN the leader " + leader
                            + " has not answered: look whether it was done before you try again");
        } finally {
            http.disconnect();
        }
    }

    private static HttpURLConnection connect(Exchange request, String leader, Optional<SSLContext> tls)
            throws IOException {
        URI uri = URI.create((tls.isPresent() ? "https://" : "http://")
                + leader
                + request.head().uri());
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        tls.ifPresent(context -> ((HttpsURLConnection) http).setSSLSocketFactory(context.getSocketFactory()));
        http.setRequestMethod(request.method());
        for (String name : List.of("authorization", "content-type")) {
            request.header(name).ifPresent(value -> http.setRequestProperty(name, value));
        }
        http.setRequestProperty(PASSED_ON, "1");
        http.setRequestProperty("connection", "close");
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setReadTimeout(ANSWER_MILLIS);
        http.setDoOutput(true);
        http.setFixedLengthStreamingMode(request.body().length); // Keeps the JDK from retrying the request.
        http.connect();
        return http;
    }

    private static Response notDone(String why) {
        return Response.text(503, "CLUSTERDOWN " + why + "; nothing was done: try again")
                .with("retry-after", "1");
    }
}
