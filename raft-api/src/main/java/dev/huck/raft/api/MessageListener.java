package dev.huck.raft.api;

/** Receives the messages of a pub/sub channel inside a node's process. Register it with {@link Node#listen}. */
@FunctionalInterface
public interface MessageListener {

    /**
     * Called for each message that is published, by {@link WriteContext#publish} or by clients, in log order.
     *
     * <p><b>Threading.</b> Called on the state machine's thread: commands wait until this method returns, so pass slow
     * work to another thread. By the time this method returns, reads on this node see the write that published the
     * message. Waiting here for a reply of this node throws {@link IllegalStateException}.
     *
     * @param message the message, which must not be modified
     */
    void received(byte[] message);

    /**
     * Called when this node has loaded its state from a snapshot, and so has missed the messages that were published up
     * to that snapshot; or when messages may have been dropped because they did not fit into the node's memory. Read the
     * state to find out what changed.
     *
     * <p><b>Threading.</b> As for {@link #received}.
     */
    default void missed() {}
}
