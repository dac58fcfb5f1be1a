package dev.huck.service.http.server;

import dev.huck.common.ForwardingAware;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP request that is being received or handled, together with the resource that it is routed to. */
final class IncomingHttpRequest implements Request {
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final int MAX_PARAMETERS = 1_000;
    /** A target as clients send it to proxies. Its host replaces the Host header (RFC 9112, section 3.2.2). */
    private static final Pattern ABSOLUTE_TARGET = Pattern.compile("(?is)https?://([^/?]++)/?(.*)");

    private final ByteConnection connection;
    private final HttpRequest head;
    private final String path;
    private final Map<String, List<String>> query;
    private final HttpRouter.Route route;
    private final BodyBuffer bodyBuffer;
    private byte[] body = {};
    private volatile boolean isCancelledOnDisconnect;

    /**
     * Creates a request whose headers have arrived.
     *
     * @throws IllegalArgumentException if the request's URL is not valid
     */
    IncomingHttpRequest(ByteConnection connection, HttpRequest head, HttpRouter resources) {
        this.connection = connection;
        this.head = head;
        Matcher absolute = head.uri().startsWith("/") ? null : ABSOLUTE_TARGET.matcher(head.uri());
        if (absolute != null && absolute.matches()) {
            head.headers().set(HttpHeaderNames.HOST, absolute.group(1));
            head.setUri("/" + absolute.group(2));
        }
        QueryStringDecoder uri = decoder(head.uri(), true);
        this.path = utf8(uri.path());
        this.query = utf8(uri.parameters());
        this.route = resources.route(head.method().name(), path);
        int limit = route.resource().longestBody();
        this.bodyBuffer = new BodyBuffer((int) Math.min(limit, HttpUtil.getContentLength(head, (long) limit)));
    }

    /**
     * Returns a decoder that yields one character for each byte. With UTF-8, Netty would silently replace invalid
     * bytes.
     */
    private static QueryStringDecoder decoder(String text, boolean hasPath) {
        return new QueryStringDecoder(text, StandardCharsets.ISO_8859_1, hasPath, MAX_PARAMETERS, true);
    }

    private static Map<String, List<String>> utf8(Map<String, List<String>> parameters) {
        Map<String, List<String>> decoded = new LinkedHashMap<>();
        parameters.forEach((name, values) -> decoded.put(
                utf8(name),
                values.size() == 1
                        ? List.of(utf8(values.get(0)))
                        : values.stream().map(IncomingHttpRequest::utf8).toList()));
        return decoded;
    }

    private static String utf8(String bytes) {
        int asciiLength = 0;
        while (asciiLength < bytes.length() && bytes.charAt(asciiLength) < 0x80) {
            asciiLength++;
        }
        if (asciiLength == bytes.length()) {
            return bytes;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "a form must be UTF-8; send other bytes as the body, with their own Content-Type", e);
        }
    }

    HttpRequest head() {
        return head;
    }

    Resource resource() {
        return route.resource();
    }

    /** Whether this is a HEAD request, whose response has no body. */
    boolean isHead() {
        return head.method().name().equals("HEAD");
    }

    /** Whether the body is longer than the given length, or is chunked and so of unknown length. */
    boolean bodyMayExceed(int length) {
        return HttpUtil.isTransferEncodingChunked(head) || HttpUtil.getContentLength(head, 0L) > length;
    }

    BodyBuffer bodyBuffer() {
        return bodyBuffer;
    }

    void complete() {
        body = bodyBuffer.toArray();
    }

    @Override
    public String method() {
        return isHead() ? "GET" : head.method().name();
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public String below() {
        return route.below();
    }

    @Override
    public Map<String, List<String>> query() {
        return query;
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(head.headers().get(name));
    }

    @Override
    public byte[] body() {
        return body;
    }

    @Override
    public Map<String, List<String>> form() {
        CharSequence type = HttpUtil.getMimeType(header("content-type").orElse(""));
        if (type == null || !FORM.equalsIgnoreCase(type.toString().strip())) {
            return Map.of();
        }
        // The decoder is meant for URLs, and would stop at a '#'.
        String text = new String(body, StandardCharsets.ISO_8859_1).replace("#", "%23");
        return utf8(decoder(text, false).parameters());
    }

    @Override
    public Client client() {
        return connection.client();
    }

    @Override
    public void cancelOnDisconnect() {
        isCancelledOnDisconnect = true;
    }

    boolean isCancelledOnDisconnect() {
        return isCancelledOnDisconnect;
    }

    @Override
    public CompletionStage<Response> atLeader(Command command, Response done) {
        if (client() instanceof ForwardingAware client) {
            client.setForwardedFor(header(HttpLeaderForwarder.FORWARDED_HEADER).orElse(""));
        }
        return client().ask(command)
                .thenCompose(answer -> answer.result().isError()
                        ? HttpLeaderForwarder.forwardIfNotLeader(Response.error(answer), this, connection)
                        : CompletableFuture.completedFuture(done));
    }

    @Override
    public Executor executor() {
        return connection::execute;
    }

    @Override
    public Node node() {
        return connection.node();
    }

    @Override
    public boolean mayWatch() {
        BasicCredentials credentials = BasicCredentials.of(head.headers().get(HttpHeaderNames.AUTHORIZATION));
        return connection.mayWatch(credentials.user(), credentials.password());
    }

    @Override
    public boolean may(Command command) {
        BasicCredentials credentials = BasicCredentials.of(head.headers().get(HttpHeaderNames.AUTHORIZATION));
        return connection.may(credentials.user(), credentials.password(), command);
    }

    @Override
    public Optional<String> user() {
        BasicCredentials credentials = BasicCredentials.of(head.headers().get(HttpHeaderNames.AUTHORIZATION));
        return Optional.of(credentials.user()).filter(name -> !name.isEmpty());
    }
}
