package dev.huck.service.http.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes requests with Netty, in an embedded channel. The node's transport owns the socket. */
final class RequestDecoder {
    private static final int MAX_REQUEST_LINE_BYTES = 4 << 10;
    private static final int MAX_HEADER_BYTES = 8 << 10;

    private final EmbeddedChannel channel = new EmbeddedChannel(new HttpRequestDecoder(new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)));

    /** Feeds bytes from the client into the decoder. */
    void received(ByteBuffer bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
    }

    /** Returns the next decoded part of a request, which the caller must release, or null if more bytes are needed. */
    @Nullable
    Object next() {
        return channel.readInbound();
    }

    void close() {
        channel.finishAndReleaseAll();
    }
}
