package dev.huck.transport.redcon.io;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Classifies socket errors, and extracts the operating system's message from them. */
public final class SocketErrors {
    /** The prefix of messages from Netty's native channels: the system call and its error number. */
    private static final Pattern SYSCALL_PREFIX = Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

    private SocketErrors() {}

    /**
     * Whether the error means that the connection was lost, rather than that this program failed. Netty's native
     * channels sometimes wrap such exceptions, as does TLS when the stream is truncated or damaged.
     */
    public static boolean isConnectionError(@Nullable Throwable cause) {
        return (cause instanceof DecoderException && isConnectionError(cause.getCause()))
                || cause instanceof IOException
                || cause instanceof UncheckedIOException;
    }

    public static String describe(@Nullable Throwable cause) {
        if (cause instanceof NoRouteToHostException) {
            return "no route to host"; // Netty's own message only contains the address.
        }
        String message = cause == null ? null : cause.getMessage();
        return message == null
                ? String.valueOf(cause)
                : SYSCALL_PREFIX.matcher(message).replaceFirst("");
    }
}
