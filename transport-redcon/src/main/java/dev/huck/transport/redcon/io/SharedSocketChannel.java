package dev.huck.transport.redcon.io;

import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * A channel whose socket other threads may write to. Netty's native channels can't offer that: after their event loop has
 * closed the file descriptor, another thread would write to whichever file has got its number.
 */
public final class SharedSocketChannel extends NioSocketChannel {
    /** Returns the socket, which is thread-safe and never blocks. */
    public SocketChannel socket() {
        return javaChannel();
    }
}
