package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.metrics.CommandCallCounter;
import dev.huck.runtime.reply.RecordedReply;
import dev.huck.runtime.request.ClientRequest;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A client's command in progress, which stays in its connection's queue until its reply is written. The connection's
 * thread fills in the operation before it is queued. Afterwards only the state machine thread changes it, and the Raft
 * event loop reads it as a {@link ClientRequest}.
 */
public abstract sealed class QueuedClientCommand implements ClientRequest
        permits QueuedWrite, QueuedRead, QueuedLocalCommand {
    /**
     * The approximate memory of an operation with a short reply, in bytes, so that even empty commands count against
     * the budget.
     */
    public static final int OVERHEAD = 384;

    private static final long MAX_APPENDED_BYTES = 1 << 20;

    private static final AtomicReferenceFieldUpdater<QueuedClientCommand, @Nullable QueuedClientCommand> NEXT =
            AtomicReferenceFieldUpdater.newUpdater(QueuedClientCommand.class, QueuedClientCommand.class, "next");

    /** The stages through which an operation passes until it is answered. */
    public enum OperationState {
        /** The operation waits for the replicator, or for another thread to complete it. */
        WAITING,
        /**
         * The operation may run when it reaches the head of the queue; a read also waits until its index is applied.
         */
        READY,
        /** The operation is a read that has captured its state, and runs or has run on another thread. */
        RUNNING,
        /** The operation has failed, and its reply is an error. */
        FAILED,
        /** The operation has run before reaching the head of the queue, and its reply is buffered. */
        DONE,
        /** The operation is answered and removed from the queue. */
        GONE
    }

    /** Whether the client has turned on {@code CLIENT TRACKING}, and whether it may also cache this reply. */
    public enum Tracking {
        OFF,
        ON,
        CACHEABLE
    }

    /** An operation that the connection's thread submits to the replicator itself is {@code NEW} until it is returned. */
    private enum Dispatch {
        NEW,
        SENT,
        RETURNED,
        SENT_AGAIN
    }

    private final ReplyQueue replies;
    /** The next operation in the connection's queue. */
    private volatile @Nullable QueuedClientCommand next;
    /** The operation's memory in bytes. */
    private long cost = OVERHEAD;
    /** Whether the client's router has reserved the {@link #cost}, so that this operation's queue does not count it. */
    private boolean isReserved;
    /** The number of earlier reads on the same connection. */
    private long readsBefore;
    /** The number of the connection's operations that had been returned and requeued when this one was submitted. */
    private int requeuedBefore;
    /** The time at which the operation's batch arrived, in nanoseconds. */
    private long arrivedAt;
    /** The start of the timeouts, in nanoseconds: when a read arrived, or when a write was ready to be dispatched. */
    private long startedAt;
    /** Counts the client's command when the operation is answered; null if the operation does not count. */
    private @Nullable CommandCallCounter callCounter;

    private Tracking tracking = Tracking.OFF;
    /** Whether later commands of the connection wait for this one's reply, because it may block or is being prepared. */
    private boolean holdsBackLater;
    /** The tag by which the client's node recognizes a forwarded or blocking write in the log. */
    private @Nullable CommandOrigin origin;
    /** The read index of a read, or the index that a relayed reply reflects. */
    private long index;
    /** The buffered reply of an operation that ran before reaching the head of the queue. */
    private @Nullable RecordedReply recorded;
    /** Runs directly after the reply has been written. */
    private @Nullable Runnable afterReply;

    private @Nullable Command command;
    private OperationState state;
    private @Nullable String error;
    private Dispatch dispatch = Dispatch.NEW;
    /** Whether the timeout for waiting for a leader had expired when the operation was sent. */
    private boolean isOverdue;

    private @Nullable ForwardingState forwarding;
    private @Nullable BlockingState blocking;

    QueuedClientCommand(ReplyQueue replies, @Nullable Command command, OperationState state) {
        this.replies = replies;
        this.command = command;
        this.state = state;
    }

    public ReplyQueue replies() {
        return replies;
    }

    public @Nullable QueuedClientCommand next() {
        return next;
    }

    public void setNext(@Nullable QueuedClientCommand value) {
        next = value;
    }

    public void setCost(long value) {
        cost = value;
    }

    public boolean isReserved() {
        return isReserved;
    }

    public void setReserved(boolean value) {
        isReserved = value;
    }

    public void setReadsBefore(long value) {
        readsBefore = value;
    }

    public void setRequeuedBefore(int value) {
        requeuedBefore = value;
    }

    public long arrivedAt() {
        return arrivedAt;
    }

    public void setArrivedAt(long value) {
        arrivedAt = value;
    }

    public long startedAt() {
        return startedAt;
    }

    public void setStartedAt(long value) {
        startedAt = value;
    }

    public @Nullable CommandCallCounter callCounter() {
        return callCounter;
    }

    public void setCallCounter(@Nullable CommandCallCounter value) {
        callCounter = value;
    }

    public Tracking tracking() {
        return tracking;
    }

    public void setTracking(Tracking value) {
        tracking = value;
    }

    public boolean holdsBackLater() {
        return holdsBackLater;
    }

    public void setHoldsBackLater(boolean value) {
        holdsBackLater = value;
    }

    public void setOrigin(@Nullable CommandOrigin value) {
        origin = value;
    }

    public long index() {
        return index;
    }

    public void setIndex(long value) {
        index = value;
    }

    public @Nullable RecordedReply recorded() {
        return recorded;
    }

    public void setRecorded(@Nullable RecordedReply value) {
        recorded = value;
    }

    public @Nullable Runnable afterReply() {
        return afterReply;
    }

    public void setAfterReply(@Nullable Runnable value) {
        afterReply = value;
    }

    @Override
    public boolean isWrite() {
        return this instanceof QueuedWrite;
    }

    @Override
    public @Nullable Command command() {
        return command;
    }

    @Override
    public long cost() {
        return cost;
    }

    @Override
    public long connection() {
        return replies.number;
    }

    @Override
    public long term() {
        return replies.term != 0 ? replies.term : replies.client.fencingTerm();
    }

    @Override
    public @Nullable CommandOrigin origin() {
        return origin;
    }

    @Override
    public boolean mayReturn() {
        return replies.client.waitsForLeaders() && !isOverdue;
    }

    @Override
    public boolean isInOrder() {
        return requeuedBefore == replies.dispatch.returned();
    }

    @Override
    public void willReturn() {
        replies.dispatch.willReturn();
    }

    @Override
    public long rank() {
        return blocking == null ? NO_RANK : blocking.rank();
    }

    @Override
    public boolean isForwarded() {
        return forwarding != null;
    }

    @Override
    public boolean isAppended() {
        ForwardingState current = forwarding;
        return current != null && current.isAppended;
    }

    @Override
    public boolean isApplied() {
        ForwardingState current = forwarding;
        return current != null && current.isApplied;
    }

    /** Whether a follower must send this command to a proxy, because only a proxy's commands count against the leader's budget. */
    public boolean isTooLargeToAppend() {
        return cost > MAX_APPENDED_BYTES;
    }

    /** Whether the leader runs this command for a proxy client. */
    public boolean isProxied() {
        return forwarding != null && !forwarding.isAppended;
    }

    @Override
    public @Nullable Command takeOutgoing() {
        ForwardingState current = forwarding;
        return current == null ? null : current.takeOutgoing();
    }

    /** Sets {@link #next} without the memory fence of a volatile write. */
    public void linkTo(@Nullable QueuedClientCommand operation) {
        NEXT.lazySet(this, operation);
    }

    public OperationState state() {
        return state;
    }

    /** Whether the operation's reply is known. */
    public boolean isDecided() {
        return state != OperationState.WAITING && state != OperationState.READY;
    }

    /** Returns the error reply of a failed operation. */
    public @Nullable String error() {
        return error;
    }

    void moveTo(OperationState stage) {
        state = stage;
    }

    public void markDone() {
        state = OperationState.DONE;
    }

    public void markFailed(String reply) {
        state = OperationState.FAILED;
        error = reply;
    }

    /** Drops the references, because the queue keeps the last operation as a link while the client is idle. */
    void markAnswered() {
        if (isProxied()) {
            replies.dispatch.addProxied(-1);
        }
        state = OperationState.GONE;
        command = null;
        recorded = null;
        afterReply = null;
    }

    /** Whether the state machine thread has dispatched the operation, and the replicator has not returned it. */
    public boolean isSent() {
        return dispatch == Dispatch.SENT || dispatch == Dispatch.SENT_AGAIN;
    }

    /** Whether the replicator has ever returned the operation. */
    public boolean wasReturned() {
        return dispatch == Dispatch.RETURNED || dispatch == Dispatch.SENT_AGAIN;
    }

    /** Records that the state machine thread dispatches the operation. */
    public void markSent(boolean isLeaderOverdue) {
        dispatch = wasReturned() ? Dispatch.SENT_AGAIN : Dispatch.SENT;
        isOverdue = isLeaderOverdue;
        requeuedBefore = replies.dispatch.requeuedCount();
    }

    /** Records that the operation goes to the leader. The connection's thread may do so for an appended write that is not queued yet. */
    public void markForwarded(boolean isAppended) {
        forwarding = new ForwardingState(command, isAppended);
        if (!isAppended) {
            replies.dispatch.addProxied(1);
            replies.reads.isolatedReads += isWrite() ? 0 : 1;
        }
    }

    /** Records what the state machine thread knows about a forwarded operation before it can find the operation in the log. */
    public void markTracked(long gaps) {
        ForwardingState current = Objects.requireNonNull(forwarding);
        current.overtakesReads = isWrite() && followsUnansweredRead();
        current.gapsWhenSent = gaps;
    }

    /** Whether an earlier read of the connection is neither answered nor forwarded. */
    public boolean followsUnansweredRead() {
        return readsBefore > replies.reads.isolatedReads;
    }

    /** Records that this node has applied the write, so that the forwarding link awaits no reply to it. */
    public void markApplied() {
        if (forwarding != null && forwarding.isAppended) {
            forwarding.isApplied = true;
        }
    }

    /** Records that no leader has accepted the operation, so that it can be dispatched again. */
    public void markReturned(long now) {
        if (isWrite() && dispatch == Dispatch.NEW) {
            startedAt = now;
        }
        dispatch = Dispatch.RETURNED;
        origin = null;
        takeOutgoing();
        // A decided operation stays forwarded, because earlier operations must still see that the leader executed it.
        if (forwarding != null && !isDecided()) {
            replies.dispatch.addProxied(isProxied() ? -1 : 0);
            forwarding = null;
            if (this instanceof QueuedRead) {
                replies.reads.isolatedReads--;
            }
        }
    }

    /** Replaces the command of a returned operation. */
    public void replaceCommand(Command other) {
        command = other;
    }

    /** Whether this write was forwarded ahead of a waiting read, which must run when the write is found in the log. */
    public boolean overtakesReads() {
        return forwarding != null && forwarding.overtakesReads;
    }

    /** Whether the operation was forwarded when this node had seen exactly this many log gaps. */
    public boolean wasForwardedAfter(long gaps) {
        return forwarding != null && forwarding.gapsWhenSent == gaps;
    }

    /** Returns the state of a blocking command, which the first call creates. Not for any other command. */
    public BlockingState blocking() {
        if (blocking == null) {
            blocking = new BlockingState();
        }
        return blocking;
    }

    /** Returns the log position of a blocked write; null for any other operation. */
    public @Nullable CommandPosition blockedAs() {
        return blocking == null ? null : blocking.position();
    }

    /** Whether the write has ended, but its reply must not be sent yet. */
    public boolean awaitsClaim() {
        return blocking != null && blocking.awaitsClaim();
    }

    public boolean isBlockedAtLeader() {
        return blocking != null && blocking.isBlockedAtLeader();
    }

    /** Whether a leader change has cancelled this blocked write, which is about to be sent to the next leader. */
    public boolean isReleased() {
        return blocking != null && blocking.isReleased();
    }

    /** Whether the write has blocked and its client has stopped sending, and so is treated as disconnected. */
    public boolean isAbandonedByClient() {
        return holdsBackLater && blocking != null && blocking.hasBlocked() && replies.client.isLeaving();
    }
}
