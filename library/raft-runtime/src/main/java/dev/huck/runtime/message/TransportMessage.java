package dev.huck.runtime.message;

import dev.huck.raft.api.Command;

/** The messages with which a node runs a command such as {@code CLIENT LIST} in another member's transport. */
public sealed interface TransportMessage extends PeerMessage {

    /**
     * Asks a member's transport to answer a command.
     *
     * @param call a request number, repeated in the reply
     */
    record TransportRequest(long call, Command command) implements TransportMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A transport's answer.
     *
     * @param call the same value in request and reply
     * @param answer the member's part of the client's reply
     */
    record TransportReply(long call, String answer) implements TransportMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
