package dev.huck.transport.redcon.io;

import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection so that the other side receives the last bytes. If a socket is closed with unread input, the
 * operating system discards the output that it has not delivered yet, such as the reason for closing. So the sending
 * side is shut down first.
 */
public final class LingeringClose {
    /** How long a closing connection may take to send its remaining output and to see the other side close as well. */
    private static final long LINGER_MILLIS = 1000;

    private LingeringClose() {}

    /**
     * Sends the last bytes and shuts down the sending side. The caller must keep reading, to close when the other side
     * does, and must write nothing else. Call only on the event loop.
     */
    public static void sendAndClose(SocketChannel channel, ByteBuf last) {
        channel.writeAndFlush(last).addListener(sent -> {
            if (channel.isInputShutdown()) {
                channel.close();
            } else {
                shutdownOutput(channel);
            }
        });
        ChannelTimers.schedule(channel, channel::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Shuts down the sending side. Call only on the event loop. */
    static void shutdownOutput(SocketChannel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            channel.shutdownOutput();
        } else {
            // Send TLS's close_notify first; without it, the other side must assume that the stream was truncated.
            tls.closeOutbound().addListener(ended -> channel.shutdownOutput());
        }
    }
}
