package dev.huck.raft.core.replica.wire;

/** A frame that can't be read; the message says what is wrong with it. Such a frame is treated as lost. */
public final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedFrameException(String message) {
        super(message);
    }
}
