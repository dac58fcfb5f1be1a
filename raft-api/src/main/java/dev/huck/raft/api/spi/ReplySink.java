package dev.huck.raft.api.spi;

import dev.huck.raft.api.Reply;
import org.jspecify.annotations.Nullable;

/** A {@link Reply} that can discard the part of the current reply that has already been written. */
public interface ReplySink extends Reply {

    /**
     * Writes an error of the state machine, as opposed to a refusal by the node. Protocols with only one type of error
     * treat both the same.
     *
     * @param message as for {@link #error}
     */
    default void failure(String message) {
        error(message);
    }

    /**
     * Marks the current position.
     *
     * @return the position, for {@link #rewind}: about the number of bytes written since the last flush
     */
    int mark();

    /**
     * Discards everything written since a mark, which must be newer than the last flush.
     *
     * @param mark from {@link #mark}
     */
    void rewind(int mark);

    /**
     * Whether the last reply, or a part of it, was omitted for lack of memory.
     *
     * @return false if the client gets the reply as it was written
     */
    default boolean isLastCut() {
        return false;
    }

    /**
     * Writes the header of a push message, which is not a reply to a command, such as a pub/sub message; an array in
     * RESP2.
     *
     * @param size number of elements that follow
     */
    default void push(int size) {
        array(size);
    }

    /**
     * The message of the last reply, if that whole reply is an error. The engine counts it for the failed command.
     *
     * @return null for any other reply, and by default
     */
    default @Nullable String lastError() {
        return null;
    }
}
