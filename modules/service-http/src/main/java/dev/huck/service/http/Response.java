package dev.huck.service.http;

import dev.huck.raft.api.Answer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An answer. Immutable.
 *
 * <p>Browsers are told not to guess a body's type and to keep no copy; a header of the same name changes that.
 */
public final class Response {
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final byte[] EMPTY = {};

    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;
    private final @Nullable StreamSource source;

    private Response(int status, Map<String, String> headers, byte[] body, @Nullable StreamSource source) {
        this.status = status;
        this.headers = headers;
        this.body = body;
        this.source = source;
    }

    /**
     * A short text for people.
     *
     * @param status HTTP's
     * @param text what happened and what to do
     * @return the answer
     */
    public static Response text(int status, String text) {
        return of(status, TEXT, text + "\n");
    }

    /**
     * An answer with a text.
     *
     * @param status HTTP's
     * @param type the body's, with its {@code charset}
     * @param text sent as UTF-8
     * @return the answer
     */
    public static Response of(int status, String type, String text) {
        return of(status, type, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * An answer with any body.
     *
     * @param status HTTP's
     * @param type the body's
     * @param body not copied
     * @return the answer
     */
    public static Response of(int status, String type, byte[] body) {
        return new Response(status, Map.of("content-type", type), body, null);
    }

    /**
     * An answer without a body.
     *
     * @param status HTTP's
     * @return the answer
     */
    public static Response empty(int status) {
        return new Response(status, Map.of(), EMPTY, null);
    }

    /**
     * Says why a command failed, and whether it may have been executed.
     *
     * <p>503, with {@code Retry-After}: it was not executed. 504: it may have been executed. 401 and 403: the user
     * lacks the right. 400: the command is invalid.
     *
     * @param answer an error. For codes of the machine itself, the resource should choose the status
     * @return the answer, with the error as its text
     */
    public static Response error(Answer answer) {
        return Errors.response(answer);
    }

    /**
     * Server-sent events, until either side ends them. {@link ServerSentEvent} writes them.
     *
     * @param source brings the events
     * @return the answer, with status 200
     */
    public static Response events(StreamSource source) {
        // The last one keeps nginx from collecting events before it passes them on.
        return new Response(
                200,
                Map.of("content-type", "text/event-stream", "cache-control", "no-cache", "x-accel-buffering", "no"),
                EMPTY,
                source);
    }

    /**
     * The same answer with one more header.
     *
     * @param name the header's
     * @param value replaces another one of that name
     * @return the answer
     */
    public Response with(String name, String value) {
        return with(Map.of(name, value));
    }

    /**
     * The same answer with more headers.
     *
     * @param more by name, in lower case
     * @return the answer
     */
    public Response with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new Response(status, all, body, source);
    }

    /**
     * The status.
     *
     * @return HTTP's
     */
    public int status() {
        return status;
    }

    /**
     * The headers that a resource has set.
     *
     * @return by name, in lower case, in their order
     */
    public Map<String, String> headers() {
        return Collections.unmodifiableMap(headers);
    }

    /**
     * The body.
     *
     * @return not copied; empty for a stream
     */
    public byte[] body() {
        return body;
    }

    /**
     * What brings the rest of an answer that stays open.
     *
     * @return null for others
     */
    public @Nullable StreamSource source() {
        return source;
    }
}
