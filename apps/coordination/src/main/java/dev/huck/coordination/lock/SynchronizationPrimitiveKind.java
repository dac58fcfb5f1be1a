package dev.huck.coordination.lock;

import java.io.IOException;

/** The kinds of synchronization primitive that a path can name. */
enum SynchronizationPrimitiveKind {
    LOCK(0, "lock"),
    ELECTION(1, "election"),
    SEMAPHORE(2, "semaphore"),
    BARRIER(3, "barrier"),
    DOUBLE_BARRIER(4, "double-barrier");

    /** Stored in snapshots, so it must never change. */
    final int code;

    private final String word;

    SynchronizationPrimitiveKind(int code, String word) {
        this.code = code;
        this.word = word;
    }

    static SynchronizationPrimitiveKind of(int code) throws IOException {
        for (SynchronizationPrimitiveKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new IOException("the locks have a kind " + code + ", which this version does not know");
    }

    /** Whether this is a single or double barrier, whose parties wait for each other and not for earlier holders. */
    boolean isBarrier() {
        return this == BARRIER || this == DOUBLE_BARRIER;
    }

    /** Returns the name that replies show. */
    @Override
    public String toString() {
        return word;
    }
}
