package dev.huck.bench.peers;

import org.jspecify.annotations.Nullable;

/** A node of some library, embedded in this process and one of three. It runs until the process ends. */
interface Peer {
    /** Takes what became of a command. */
    @FunctionalInterface
    interface Answer {
        /**
         * It is applied, or has failed. Called on a thread of the library's.
         *
         * @param failure null if it is applied
         */
        void arrived(@Nullable String failure);
    }

    /** Whether it leads, and all three belong to its cluster. */
    boolean leads();

    /** Has a command replicated and applied to the {@link Sum}; only where the node leads. */
    void submit(byte[] command, Answer answer);
}
