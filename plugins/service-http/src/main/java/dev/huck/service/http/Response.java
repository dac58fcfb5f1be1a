package dev.huck.service.http;

import dev.huck.raft.api.Answer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable HTTP response.
 *
 * <p>By default, headers tell browsers not to guess the content type and not to cache the response. Setting a header of
 * the same name overrides the default.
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
     * Creates a response with a short plain-text message.
     *
     * @param status the HTTP status code
     * @param text a message that says what happened and what to do
     * @return the response
     */
    public static Response text(int status, String text) {
        return of(status, TEXT, text + "\n");
    }

    /**
     * Creates a response with a text body.
     *
     * @param status the HTTP status code
     * @param type the content type, including its {@code charset}
     * @param text the body, which is sent as UTF-8
     * @return the response
     */
    public static Response of(int status, String type, String text) {
        return of(status, type, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Creates a response with a binary body.
     *
     * @param status the HTTP status code
     * @param type the content type
     * @param body the body, which is not copied
     * @return the response
     */
    public static Response of(int status, String type, byte[] body) {
        return new Response(status, Map.of("content-type", type), body, null);
    }

    /**
     * Creates a response without a body.
     *
     * @param status the HTTP status code
     * @return the response
     */
    public static Response empty(int status) {
        return new Response(status, Map.of(), EMPTY, null);
    }

    /**
     * Creates a response that says why a command failed, and whether the command may have been executed.
     *
     * <p>Status 503, with {@code Retry-After}: the command was not executed. 504: it may have been executed. 401 and
     * 403: the user lacks the permission. 400: the command is invalid.
     *
     * @param answer an error reply. For the state machine's own error codes, the resource should choose the status
     *     itself
     * @return the response, with the error message as its text
     */
    public static Response error(Answer answer) {
        return ErrorResponses.response(answer);
    }

    /**
     * Creates a response that streams server-sent events until either side closes it. {@link ServerSentEvent} encodes
     * the events.
     *
     * @param source the producer of the events
     * @return the response, with status 200
     */
    public static Response events(StreamSource source) {
        // The header x-accel-buffering keeps nginx from buffering the events.
        return new Response(
                200,
                Map.of("content-type", "text/event-stream", "cache-control", "no-cache", "x-accel-buffering", "no"),
                EMPTY,
                source);
    }

    /**
     * Returns a copy of this response with one more header.
     *
     * @param name the header's name
     * @param value the header's value, which replaces any previous value
     * @return the new response
     */
    public Response with(String name, String value) {
        return with(Map.of(name, value));
    }

    /**
     * Returns a copy of this response with more headers.
     *
     * @param more the header values by lower-case name
     * @return the new response
     */
    public Response with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new Response(status, all, body, source);
    }

    /**
     * Returns the response's status.
     *
     * @return the HTTP status code
     */
    public int status() {
        return status;
    }

    /**
     * Returns the headers that the resource has set.
     *
     * @return the header values by lower-case name, in the order in which they were set
     */
    public Map<String, String> headers() {
        return Collections.unmodifiableMap(headers);
    }

    /**
     * Returns the response body.
     *
     * @return the body's bytes, not copied; empty for a streaming response
     */
    public byte[] body() {
        return body;
    }

    /**
     * Returns the producer of a streaming response's body.
     *
     * @return the producer, or null if this is not a streaming response
     */
    public @Nullable StreamSource source() {
        return source;
    }
}
