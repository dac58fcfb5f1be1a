package dev.huck.raft.api.spi;

import dev.huck.raft.api.Reply;

/** A {@link Reply} that can discard what was written of the current reply. */
public interface ReplySink extends Reply {

    /**
     * Writes an error of the machine, as opposed to a refusal by the node. Protocols with only one type of error treat
     * both the same.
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
     * Whether the last reply, or a part of it, was left out for lack of memory.
     *
     * @return false if the client gets it as it was written
     */
    default boolean isLastCut() {
        return false;
    }

    /**
     * The header of a message that is no reply to a command, such as one of a channel that the client subscribes to; an array
     * in RESP2.
     *
     * @param size number of elements that follow
     */
    default void push(int size) {
        array(size);
    }
}
