package dev.huck.raft.api;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The log entry up to which a {@link DiskState} is durable, and the node's own replicated state at that entry: client
 * sessions, users, time and blocked commands. Both are committed together with the data, so they agree after any crash.
 * Immutable.
 */
public final class CommitPoint {
    private final byte[] bytes;

    private CommitPoint(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a commit point. For engines and tests.
     *
     * @param index the index of the last applied entry
     * @param nodeState the engine's own state at that entry
     * @return the commit point
     */
    public static CommitPoint of(long index, byte[] nodeState) {
        return new CommitPoint(ByteBuffer.allocate(Long.BYTES + nodeState.length)
                .putLong(index)
                .put(nodeState)
                .array());
    }

    /**
     * Reads a stored commit point.
     *
     * @param bytes what {@link #toBytes} returned
     * @return the commit point
     * @throws IllegalArgumentException if the bytes are too short for a commit point
     */
    public static CommitPoint fromBytes(byte[] bytes) {
        if (bytes.length < Long.BYTES) {
            throw new IllegalArgumentException(bytes.length + " bytes are too few for a commit point");
        }
        return new CommitPoint(bytes.clone());
    }

    /**
     * Returns the bytes to store: a few hundred, and more for each client session.
     *
     * @return a new array
     */
    public byte[] toBytes() {
        return bytes.clone();
    }

    /**
     * Returns the index of the last applied entry.
     *
     * @return 0 if the state is empty, or is about to be replaced
     */
    public long index() {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /**
     * Returns the engine's own state, which only the engine can read.
     *
     * @return a new array
     */
    public byte[] nodeState() {
        return Arrays.copyOfRange(bytes, Long.BYTES, bytes.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CommitPoint point && Arrays.equals(bytes, point.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "commit point at entry " + index();
    }
}
