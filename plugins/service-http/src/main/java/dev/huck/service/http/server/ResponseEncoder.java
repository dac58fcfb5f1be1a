package dev.huck.service.http.server;

import dev.huck.service.http.Response;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Encodes responses. Netty's encoder and its header objects would take two fifths of the HTTP time of a short read. */
final class ResponseEncoder {
    /** A longer body is not copied behind its headers. */
    private static final int MAX_JOINED_BODY_BYTES = 4 << 10;

    /** The JDK's RFC 1123 format omits the day's leading zero, which HTTP requires. */
    private static final DateTimeFormatter HTTP_DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static volatile FormattedDate latestDate = new FormattedDate(0, "");

    private record FormattedDate(long second, String text) {}

    private ResponseEncoder() {}

    /** Encodes a 100 Continue response, which tells the client to send the body. */
    static void writeContinue(Consumer<ByteBuffer> out) {
        out.accept(StandardCharsets.ISO_8859_1.encode("HTTP/1.1 100 Continue\r\n\r\n"));
    }

    /**
     * Encodes a response, or the headers of a streaming response. A streaming response ends when the connection closes,
     * so its events need no chunked encoding.
     *
     * @param keepAlive whether another request may follow
     * @throws IllegalArgumentException if a header is invalid; nothing is written then
     */
    static void write(HttpRequest request, Response reply, boolean keepAlive, Consumer<ByteBuffer> out) {
        int status = reply.status();
        boolean hasLength = reply.source() == null && status >= 200 && status != 204 && status != 304;
        byte[] body = reply.body();
        StringBuilder text = new StringBuilder(256);
        text.append("HTTP/1.1 ").append(status).append(' ');
        text.append(HttpResponseStatus.valueOf(status).reasonPhrase()).append("\r\n");
        Map<String, String> headers = reply.headers();
        addDefault(text, headers, "cache-control", "no-store");
        addDefault(text, headers, "x-content-type-options", "nosniff");
        addDefault(text, headers, "date", date());
        if (hasLength) {
            text.append("content-length: ").append(body.length).append("\r\n");
        }
        headers.forEach((name, value) -> add(text, name, value));
        if (keepAlive != request.protocolVersion().isKeepAliveDefault()) {
            text.append(keepAlive ? "connection: keep-alive\r\n" : "connection: close\r\n");
        }
        byte[] head = text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        if (!hasLength || request.method().equals(HttpMethod.HEAD)) {
            out.accept(ByteBuffer.wrap(head));
        } else if (body.length <= MAX_JOINED_BODY_BYTES) {
            out.accept(ByteBuffer.allocate(head.length + body.length)
                    .put(head)
                    .put(body)
                    .flip());
        } else {
            out.accept(ByteBuffer.wrap(head));
            out.accept(ByteBuffer.wrap(body));
        }
    }

    private static void addDefault(StringBuilder text, Map<String, String> headers, String name, String value) {
        for (String each : headers.keySet()) {
            if (each.equalsIgnoreCase(name)) {
                return;
            }
        }
        text.append(name).append(": ").append(value).append("\r\n");
    }

    private static void add(StringBuilder text, String name, String value) {
        if (name.isEmpty()
                || HttpHeaderValidationUtil.validateToken(name) >= 0
                || HttpHeaderValidationUtil.validateValidHeaderValue(value) >= 0) {
            throw new IllegalArgumentException("the header '" + name + "' has a character that HTTP does not allow");
        }
        // Only this class knows where a response ends.
        if (!name.equalsIgnoreCase("content-length")
                && !name.equalsIgnoreCase("transfer-encoding")
                && !name.equalsIgnoreCase("connection")) {
            text.append(name).append(": ").append(value).append("\r\n");
        }
    }

    private static String date() {
        long second = System.currentTimeMillis() / 1000;
        FormattedDate date = latestDate;
        if (date.second != second) {
            date = new FormattedDate(second, HTTP_DATE.format(Instant.ofEpochSecond(second)));
            latestDate = date;
        }
        return date.text;
    }
}
