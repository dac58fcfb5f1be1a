package dev.huck.runtime.engine;

/** What the server attaches to a proposal or a read-index request. The engine only returns it with the outcome. */
public interface RequestContext {
    /** Why a request has failed. A proposal never takes effect, unless it is {@link #LOST}. */
    enum Failure {
        NOT_LEADER,
        /** Leadership is being transferred. */
        TRANSFERRING,
        /** Too many requests are in progress. */
        BUSY,
        /** The proposal's term has ended, and no later proposal is in flight. So the commands may be proposed again. */
        TERM_ENDED,
        /** The request has timed out, its entry was overwritten on this node, or the node is stopping. */
        LOST
    }
}
