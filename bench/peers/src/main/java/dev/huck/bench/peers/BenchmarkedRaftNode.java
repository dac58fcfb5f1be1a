package dev.huck.bench.peers;

import org.jspecify.annotations.Nullable;

/** One of three nodes of a Raft library, embedded in this process. The node runs until the process ends. */
interface BenchmarkedRaftNode {
    /** Receives the outcome of a submitted command. */
    @FunctionalInterface
    interface CommandCallback {
        /**
         * Called on one of the library's threads when the command has been applied or has failed.
         *
         * @param failure the error message, or null if the command was applied
         */
        void onComplete(@Nullable String failure);
    }

    /** Whether this node is the leader and all three nodes belong to its cluster. */
    boolean isLeader();

    /** Replicates a command and applies it to the {@link ReplicatedCounter}. Call this only on the leader. */
    void submit(byte[] command, CommandCallback answer);
}
