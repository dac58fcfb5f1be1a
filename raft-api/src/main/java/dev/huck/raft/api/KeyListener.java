package dev.huck.raft.api;

/**
 * Receives a state machine's reports about its keys, from which the node invalidates its clients' caches
 * ({@code CLIENT TRACKING}). Call the methods only while a write or a tick runs. They retain no array and have no
 * effect on replicated data.
 *
 * @see Machine#setKeyListener
 */
public interface KeyListener {
    /**
     * Reports that the running command changes, creates or deletes a key.
     *
     * @param key the key
     */
    void changed(byte[] key);

    /**
     * Reports a change that no client has asked for, such as an expiry or an eviction.
     *
     * @param key the key
     */
    void expired(byte[] key);

    /** Reports that any key may have changed. */
    void allChanged();

    /**
     * Reports a command that runs as a part of the running write, as in a transaction or a script. If the
     * {@linkplain Machine#commands command table} declares the command as a read, the client may cache its keys.
     *
     * @param command the command, which is about to run
     */
    void nestedCommand(Command command);
}
