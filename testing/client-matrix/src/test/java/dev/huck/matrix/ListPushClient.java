package dev.huck.matrix;

/** A connected Redis client under test, which appends numbers to its own list. */
@FunctionalInterface
interface ListPushClient extends AutoCloseable {
    /**
     * Appends a number to the list with a single call of the client.
     *
     * @throws Exception the error that the client reports to its caller
     */
    void push(long number) throws Exception;

    /** Whether this client really writes; a read-only client pushes nothing, so its list can't be verified. */
    default boolean writes() {
        return true;
    }

    /** Returns the warnings that the client has printed since the last call. */
    default String takeWarnings() {
        return "";
    }

    @Override
    default void close() {}
}
