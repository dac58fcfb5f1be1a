package dev.huck.runtime.request;

import dev.huck.runtime.engine.ReplicationState;
import java.util.List;

/**
 * Takes the clients' commands for the event loop, and tells where they would go now. Thread-safe; never blocks.
 */
public interface Proposer {
    /**
     * Submits a connection's writes, and its reads that need the leader's confirmation.
     *
     * @param requests the requests in the order of their connection; the list is not modified afterwards
     */
    void submit(List<? extends ClientRequest> requests);

    /** Reports that the client of a forwarded blocking command has disconnected, so that the leader cancels the command. */
    void onClientLeft(ClientRequest request);

    /** Asks the leader for its commit index. The answer, if any, arrives through {@link RequestOutcomes#onCommitIndexConfirmed}. */
    void requestCommitIndex();

    /**
     * Reports that the state machine is applying the first entry of a term, which cancels all blocked commands.
     *
     * @param ranks the {@linkplain ClientRequest#rank ranks} with which the cancelled commands will be submitted again
     */
    void onBlockedCommandsReleased(long term, List<Long> ranks);

    /** Returns the engine's latest state. */
    ReplicationState state();

    /** Whether this node has been the leader since the given term began, and its lease has not expired. */
    boolean isLeaseValid(long term);

    /**
     * Whether every blocked command in the cluster arrived through a connection to this node, either directly or
     * forwarded. This is true for a leader to which followers forward, but not for an engine in which each node
     * proposes its own writes.
     *
     * @param term the term of the last applied entry
     */
    boolean ownsAllBlockedCommands(long term);

    /** Whether this node will receive the log entries that complete the blocked commands that it has proposed. */
    boolean receivesEntries();

    /** Whether this node is a follower that forwards its clients' commands to the leader. */
    boolean forwards();

    /** Whether this node is a follower that could forward a write to the leader, even if it redirects its clients. */
    boolean canForward();

    /**
     * Whether a plain write that is forwarded now need only be {@linkplain ClientRequest#isAppended appended}: all members support
     * appended writes, and this node stays a member and applies the log without much delay.
     */
    boolean answersForwardedWrites();

    /**
     * Returns how long a client's command should wait for a leader to be elected.
     *
     * @return the configured timeout in nanoseconds from the command's arrival; 0 if a leader is known, or if waiting
     *     is pointless
     */
    long leaderWaitNanos();
}
