package dev.huck.runtime.request;

import dev.huck.raft.api.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives from the event loop what has become of clients' requests. The methods queue work and return at once. */
public interface RequestOutcomes {
    /**
     * Allows reads to run once the state machine has applied the read index.
     *
     * @param reads the reads that the leader has confirmed, in the order of submission
     * @param term the term of the leader lease that admitted the reads, which is checked again after each read; 0 if a
     *     quorum confirmed the reads
     */
    void readReady(List<? extends ClientRequest> reads, long index, long term);

    /**
     * Reports that all entries committed at a given time are at or below an index. Reads with a staleness bound use
     * this information.
     *
     * @param at the time at which the read index was requested, on this node's monotonic clock
     */
    void onCommitIndexConfirmed(long index, long at);

    /**
     * Fails requests with an error reply, keeping the reply order of each connection. Requests that are already
     * answered are skipped.
     *
     * @param requests the requests, which may belong to different connections
     * @param error an error reply that starts with its code. {@code TRY host:port} means that another node is the
     *     leader, and is translated into the form that {@code --redirect} selects
     */
    void fail(List<? extends ClientRequest> requests, String error);

    /**
     * Returns requests that no leader has accepted during a leader change. They are submitted again when a leader is known, or
     * fail after a timeout.
     *
     * @param requests the requests of any connections, in the order of each connection; {@link ClientRequest#willReturn} was
     *     called for each request
     */
    void returnRequests(List<? extends ClientRequest> requests);

    /**
     * Hands over requests that were forwarded to the leader of an earlier term and never answered. The writes among
     * them may be in the log, where they are recognized by their origin. A write that has not appeared before
     * the first applied entry of a later term will never be committed, and is submitted again.
     *
     * @param requests the requests of any connections, in the order of each connection; {@link ClientRequest#willReturn} was
     *     called for each request, and all writes have an {@linkplain ClientRequest#origin origin}
     * @param term the only term in which the writes can have been appended to the log
     */
    void resolveFromLog(List<? extends ClientRequest> requests, long term);

    /**
     * Passes the leader's reply to a forwarded command on to the client.
     *
     * @param index the log index that the reply reflects
     * @param reply the reply, as encoded by the leader; empty if the command has blocked
     */
    void relayReply(ClientRequest request, long index, byte[] reply);

    /** Returns the error for a write that must not be proposed now; null for any other write. */
    @Nullable
    String refusalOf(Command write);

    /**
     * Opens a proxy for a follower's client.
     *
     * @param connection receives the replies
     * @param term the only term in which the client's commands may be executed
     */
    ForwardedClient connect(ForwardedConnection connection, long term);
}
