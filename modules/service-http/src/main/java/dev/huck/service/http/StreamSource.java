package dev.huck.service.http;

/**
 * Brings what goes into an answer that stays open.
 *
 * <p><b>Threading.</b> One call at a time, on the connection's thread: must not block.
 */
public interface StreamSource {

    /**
     * The answer has begun. Not called for {@code HEAD}, nor if the client has left before; then {@link #closed} is called alone.
     *
     * @param stream takes what is to be sent, from any thread
     */
    void opened(Stream stream);

    /** The client has read so much that {@link Stream#isWritable} is true again. */
    default void writable() {}

    /** The answer has ended, by either side. Always called, once. */
    void closed();
}
