package dev.huck.matrix;

/** A client of the matrix, connected. It appends numbers to a list of its own. */
@FunctionalInterface
interface Pusher extends AutoCloseable {
    /**
     * Appends a number, once.
     *
     * @throws Exception what the caller of this client gets to see
     */
    void push(long number) throws Exception;

    /** Whether what it pushed can be looked up; a client that only reads pushes nothing. */
    default boolean writes() {
        return true;
    }

    /** What it complained about since the last call. */
    default String complaints() {
        return "";
    }

    @Override
    default void close() {}
}
