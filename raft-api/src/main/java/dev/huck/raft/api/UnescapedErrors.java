package dev.huck.raft.api;

/**
 * For a {@link Machine} that uses Huck's error codes in Huck's sense, or must reply exactly as another server does.
 *
 * <p>Without this interface, an error such as {@code BUSY the room is taken} is sent as {@code APPERR BUSY the room is
 * taken}. Huck's clients remove that prefix, and know from it that the state machine has answered.
 */
public interface UnescapedErrors {
    /**
     * Whether an error is sent as it is, although it begins like one of Huck's. Remote clients then act on its code:
     * after {@code BUSY}, they send the command again, so that command must have changed nothing. Called on any thread.
     *
     * @param error the error reply
     * @return true to send the error without a prefix
     */
    boolean isSentUnescaped(String error);
}
