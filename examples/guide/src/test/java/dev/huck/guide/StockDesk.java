package dev.huck.guide;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves the stock over HTTP: {@code POST /take/chair} takes a chair. */
final class StockDesk implements AutoCloseable {
    private final HttpServer http;
    private final ExecutorService threads = Executors.newFixedThreadPool(8);
    private final Client client;

    StockDesk(Node node, int port) throws IOException {
        client = node.client();
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        http.createContext("/take/", this::take);
        http.setExecutor(threads);
        http.start();
    }

    int port() {
        return http.getAddress().getPort();
    }

    private void take(HttpExchange exchange) throws IOException {
        String article = exchange.getRequestURI().getPath().substring("/take/".length());
        Result reply = client.send("take", article, 1).toCompletableFuture().join();
        String text = reply instanceof Result.Error error ? error.message() : "" + reply.asLong();
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status(reply, text), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static int status(Result reply, String text) {
        if (!reply.isError()) {
            return 200;
        }
        String code = text.split(" ", 2)[0];
        return switch (code) {
            case "SOLDOUT" -> 409;
            case "TRY" -> 421; // Another node leads; the text has its address.
            case "CLUSTERDOWN", "BUSY" -> 503; // The command was not applied: try again.
            case "UNKNOWN" -> 504; // The command may have been applied.
            default -> 500;
        };
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdown();
        client.close();
    }
}
