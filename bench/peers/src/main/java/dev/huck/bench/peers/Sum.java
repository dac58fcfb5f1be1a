package dev.huck.bench.peers;

import java.nio.ByteBuffer;

/** What is replicated: a number to which each command adds one. So it tells how many commands a node has applied. */
final class Sum {
    private static final int COMMAND_BYTES = 100;

    private volatile long value;

    /** The command that all libraries get; as long as a small record. */
    static byte[] command() {
        return ByteBuffer.allocate(COMMAND_BYTES).putLong(1).array();
    }

    /** Applies a command; by one thread at a time. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    long add(ByteBuffer command) {
        return value += command.getLong(command.position());
    }

    /** As a snapshot has it. */
    void set(long restored) {
        value = restored;
    }

    long get() {
        return value;
    }
}
