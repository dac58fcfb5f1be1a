package dev.huck.service.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text of server-sent events, as browsers' {@code EventSource} reads them. */
public final class ServerSentEvent {
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n|[\r\n]");

    private ServerSentEvent() {}

    /**
     * Writes an event. Encode it once for all streams that it goes to.
     *
     * @param id what a browser sends as {@code Last-Event-ID} when it connects again; null to keep the previous one
     * @param name the event's type, without line breaks
     * @param data any text; browsers ignore events without data
     * @return the bytes, read-only
     */
    public static ByteBuffer of(@Nullable String id, String name, String data) {
        StringBuilder text = new StringBuilder(data.length() + 64);
        if (id != null) {
            text.append("id: ").append(id).append('\n');
        }
        text.append("event: ").append(name).append('\n');
        for (String line : LINE_BREAK.split(data, -1)) {
            text.append("data: ").append(line).append('\n');
        }
        return encoded(text.append('\n').toString());
    }

    /**
     * Writes an id alone. Browsers remember it and deliver nothing, and proxies see that the connection lives.
     *
     * @param id as for {@link #of}
     * @return the bytes, read-only
     */
    public static ByteBuffer id(String id) {
        return encoded("id: " + id + "\n\n");
    }

    /**
     * Tells a browser how long to wait before it connects again. By default, it is about three seconds.
     *
     * @param pause from the end of this stream on
     * @return the bytes, read-only
     */
    public static ByteBuffer retry(Duration pause) {
        return encoded("retry: " + pause.toMillis() + "\n\n");
    }

    /**
     * Writes a comment, which is for proxies alone.
     *
     * @return the bytes, read-only
     */
    public static ByteBuffer heartbeat() {
        return encoded(":\n\n");
    }

    private static ByteBuffer encoded(String text) {
        return StandardCharsets.UTF_8.encode(text).asReadOnlyBuffer();
    }
}
