package dev.huck.service.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Encodes server-sent events in the format that a browser's {@code EventSource} reads. */
public final class ServerSentEvent {
    private ServerSentEvent() {}

    /**
     * Encodes an event. The same buffer can be written to many streams.
     *
     * @param id the id that a browser sends as {@code Last-Event-ID} when it reconnects; null to keep the previous id
     * @param name the event's type, without line breaks
     * @param data any text; browsers ignore events without data
     * @return the bytes, read-only
     */
    public static ByteBuffer of(@Nullable String id, String name, String data) {
        return event(id, name, data);
    }

    /**
     * Encodes an event without a type, which browsers deliver to {@code onmessage}.
     *
     * @param id the id that a browser sends as {@code Last-Event-ID} when it reconnects
     * @param data any text
     * @return the bytes, read-only
     */
    public static ByteBuffer of(String id, String data) {
        return event(id, null, data);
    }

    private static ByteBuffer event(@Nullable String id, @Nullable String name, String data) {
        StringBuilder text = new StringBuilder(data.length() + 64);
        if (id != null) {
            text.append("id: ").append(id).append('\n');
        }
        if (name != null) {
            text.append("event: ").append(name).append('\n');
        }
        String lines = data.replace("\r\n", "\n").replace('\r', '\n').replace("\n", "\ndata: ");
        return encoded(text.append("data: ").append(lines).append("\n\n").toString());
    }

    /**
     * Encodes an event id without data. Browsers remember the id and deliver no event, and proxies see that the
     * connection is alive.
     *
     * @param id as for {@link #of}
     * @return the bytes, read-only
     */
    public static ByteBuffer id(String id) {
        return encoded("id: " + id + "\n\n");
    }

    /**
     * Encodes the time that a browser waits before it reconnects. The browsers' default is about three seconds.
     *
     * @param pause the delay between the end of this stream and the reconnection
     * @return the bytes, read-only
     */
    public static ByteBuffer retry(Duration pause) {
        return encoded("retry: " + pause.toMillis() + "\n\n");
    }

    /**
     * Encodes an empty comment, which keeps proxies from closing an idle connection.
     *
     * @return the bytes, read-only
     */
    public static ByteBuffer heartbeat() {
        return encoded(":\n\n");
    }

    private static ByteBuffer encoded(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
    }
}
