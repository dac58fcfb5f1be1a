package dev.huck.runtime.queue;

import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.request.Proposer;
import org.jspecify.annotations.Nullable;

/** What a connection's thread tells the other threads about its client. Only that thread changes it, and any may read it. */
public final class ClientStatus {
    private volatile boolean closed;
    private volatile boolean inputEnded;
    private volatile boolean waitsForLeaders;
    private volatile boolean alwaysForwards;
    private volatile long fencingTerm;
    private volatile int preparationDepth;
    private volatile @Nullable CommandPosition cancelledCommand;

    /** Records that the client has disconnected. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Records that the client has closed its sending side, and so may be gone. */
    public void endInput() {
        inputEnded = true;
    }

    boolean hasInputEnded() {
        return inputEnded;
    }

    /** Whether the client has disconnected or closed its sending side. */
    public boolean isLeaving() {
        return closed || inputEnded;
    }

    /** Makes commands wait for a limited time when no leader is known, instead of failing at once. */
    public void waitForLeaders() {
        waitsForLeaders = true;
    }

    public boolean waitsForLeaders() {
        return waitsForLeaders;
    }

    /** Makes this connection's commands be forwarded to the leader even if other clients are redirected. */
    public void alwaysForward() {
        alwaysForwards = true;
    }

    /**
     * Lets only this node replicate the connection's commands, as the leader of the given term. The commands are not
     * forwarded, and wait for no other leader. Called before the first command.
     *
     * @param leaderTerm the term; 0 for no restriction
     */
    public void fence(long leaderTerm) {
        fencingTerm = leaderTerm;
        waitsForLeaders = waitsForLeaders && leaderTerm == 0;
    }

    /** Returns the term that was passed to {@link #fence}; 0 if the connection is not restricted. */
    public long fencingTerm() {
        return fencingTerm;
    }

    /** Whether this connection's commands are currently forwarded to the leader. */
    public boolean isForwardedBy(Proposer proposer) {
        return fencingTerm == 0 && (alwaysForwards ? proposer.canForward() : proposer.forwards());
    }

    /** Returns the number of nested preparations that led to this connection's command. */
    public int preparationDepth() {
        return preparationDepth;
    }

    public void setPreparationDepth(int depth) {
        preparationDepth = depth;
    }

    /** Records that the connection's thread cancels a blocked command, because the client has left. */
    public void markCancelled(CommandPosition blocked) {
        cancelledCommand = blocked;
    }

    public boolean hasCancelled(CommandPosition blocked) {
        return blocked.equals(cancelledCommand);
    }
}
