package dev.huck.service.http.server;

import dev.huck.service.http.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decodes requests and encodes responses with Netty, in an embedded channel. The node's transport owns the socket. */
final class HttpCodec {
    private static final int MAX_REQUEST_LINE_BYTES = 4 << 10;
    private static final int MAX_HEADER_BYTES = 8 << 10;
    /** The JDK's RFC 1123 format omits the day's leading zero, which HTTP requires. */
    private static final DateTimeFormatter HTTP_DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("x-content-type-options");
    private static final AsciiString NO_SNIFF = AsciiString.cached("nosniff");

    /** Formatting the date takes longer than the rest of a short response, so it is done once a second. */
    private static volatile FormattedDate latestDate = new FormattedDate(0, AsciiString.EMPTY_STRING);

    private record FormattedDate(long second, AsciiString text) {}

    private final EmbeddedChannel channel = new EmbeddedChannel(
            new HttpRequestDecoder(new HttpDecoderConfig()
                    .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                    .setMaxHeaderSize(MAX_HEADER_BYTES)),
            new HttpResponseEncoder());

    /** Feeds bytes from the client into the decoder. */
    void received(ByteBuffer bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
    }

    /** Returns the next decoded part of a request, which the caller must release, or null if more bytes are needed. */
    @Nullable
    Object next() {
        return channel.readInbound();
    }

    /** Encodes a 100 Continue response, which tells the client to send the body. */
    void writeContinue(Consumer<ByteBuffer> out) {
        write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE), out);
    }

    /**
     * Encodes a response, or the headers of a streaming response. A streaming response ends when the connection closes,
     * so its events need no chunked encoding.
     *
     * @param keepAlive whether another request may follow
     */
    void write(HttpRequest request, Response reply, boolean keepAlive, Consumer<ByteBuffer> out) {
        boolean isHead = request.method().name().equals("HEAD");
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(reply.status()),
                isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(reply.body()));
        response.headers()
                .add(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .add(CONTENT_TYPE_OPTIONS, NO_SNIFF)
                .add(HttpHeaderNames.DATE, date());
        if (reply.source() == null
                && reply.status() != HttpResponseStatus.NO_CONTENT.code()
                && reply.status() != HttpResponseStatus.NOT_MODIFIED.code()) {
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, reply.body().length);
        }
        reply.headers().forEach((name, value) -> response.headers().set(name, value));
        HttpUtil.setKeepAlive(response.headers(), request.protocolVersion(), keepAlive);
        write(response, out);
    }

    private static AsciiString date() {
        long second = System.currentTimeMillis() / 1000;
        FormattedDate date = latestDate;
        if (date.second != second) {
            date = new FormattedDate(second, new AsciiString(HTTP_DATE.format(Instant.ofEpochSecond(second))));
            latestDate = date;
        }
        return date.text;
    }

    private void write(FullHttpResponse response, Consumer<ByteBuffer> out) {
        channel.writeOutbound(response);
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            out.accept(bytes.nioBuffer());
            bytes.release();
        }
    }

    void close() {
        channel.finishAndReleaseAll();
    }
}
