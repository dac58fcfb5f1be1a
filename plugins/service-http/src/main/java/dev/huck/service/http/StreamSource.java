package dev.huck.service.http;

/**
 * Produces the body of a streaming HTTP response.
 *
 * <p><b>Threading.</b> The methods are called one at a time, on the connection's thread, and must not block.
 */
public interface StreamSource {

    /**
     * Called when the response has started. For a {@code HEAD} request, or if the client has already disconnected, only
     * {@link #closed} is called.
     *
     * @param stream the stream to write to, from any thread
     */
    void opened(Stream stream);

    /** Called when the client has read enough for {@link Stream#isWritable} to be true again. */
    default void writable() {}

    /** Called exactly once, when either side has closed the stream. */
    void closed();
}
