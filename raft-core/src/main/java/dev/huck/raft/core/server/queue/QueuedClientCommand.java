package dev.huck.raft.core.server.queue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import dev.huck.raft.core.engine.reply.RecordedReply;
import dev.huck.raft.core.model.entry.CommandOrigin;
import dev.huck.raft.core.platform.jvm.CommandCallCounter;
import dev.huck.raft.core.server.machine.CommandPosition;
import dev.huck.raft.core.server.machine.RecordingApplier;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's command in progress, which stays in its connection's queue until its reply is written. The connection's
 * thread creates the operation; afterwards each field belongs to the thread named in the field's comment.
 */
public final class QueuedClientCommand implements ClientRequest {
    /**
     * The approximate memory of an operation with a short reply, in bytes, so that even empty commands count against
     * the budget.
     */
    public static final int OVERHEAD = 384;

    /** The type of an operation, by what it needs before it can be answered. */
    public enum OperationType {
        /** A write needs a committed log entry. */
        WRITE,
        /** A read needs a sufficiently recent state. */
        READ,
        /** A local operation only needs the earlier operations to be answered. */
        LOCAL
    }

    /** The stages through which an operation passes until it is answered. */
    public enum OperationState {
        /** The operation waits for the replicator, or for another thread to complete it. */
        WAITING,
        /**
         * The operation may run when it reaches the head of the queue; a read also waits until its index is applied.
         */
        READY,
        /** The operation has failed, and its reply is an error. */
        FAILED,
        /** The operation has run before reaching the head of the queue, and its reply is buffered. */
        DONE,
        /** The operation is answered and removed from the queue. */
        GONE
    }

    public final ReplyQueue replies;
    public final OperationType kind;
    /** The command of a write or read; null once the operation is answered. */
    @Nullable
    public Command command;
    /** The consistency level of a read; null for other operations. */
    public final @Nullable Consistency consistency;
    /** The maximum staleness that a read accepts, in nanoseconds; negative for no limit. */
    public final long maxStale;
    /** The index that must be applied before a read runs, at any consistency level. */
    public final long minIndex;
    /**
     * The operation's memory in bytes. The connection's thread may change it until the operation becomes visible to the
     * state machine thread.
     */
    public long cost = OVERHEAD;
    /** Whether the client's router has reserved the {@link #cost}, so that this operation's queue does not count it. */
    public boolean isReserved;

    /** The function from the routing pass that writes the reply of a write, or of a read with a query. */
    public @Nullable Responder<Object> responder;

    /** The query of a read, which is bound to the state machine instance that routed the read. */
    public @Nullable Query<Object> query;

    /** A read's handler that both queries and replies, and the handler's argument. */
    public @Nullable ReadHandler reader;

    public @Nullable Command argument;

    /** Starts the asynchronous work of a local operation, once all earlier operations are answered. */
    public @Nullable Supplier<CompletionStage<Consumer<Reply>>> starter;

    /** The next operation in the connection's queue. */
    public volatile @Nullable QueuedClientCommand next;

    /** Writes the reply of a local operation. State machine thread only. */
    public @Nullable Consumer<ReplySink> local;

    /** The operation's progress. State machine thread only. */
    public OperationState state;

    /** The read index of a read, or the index that a relayed reply reflects. State machine thread only. */
    public long index;

    /** The term of the leader lease that admitted a read. State machine thread only. */
    public long term;

    /** The number of earlier reads on the same connection. Set when the operation is queued. */
    public long readsBefore;

    /**
     * Whether the operation is forwarded to the leader instead of going to this node's consensus core. Written by the
     * state machine thread, then read by the Raft event loop.
     */
    public boolean forward;

    /**
     * A second reference to the command to forward, because the operation may be answered before it is sent. Written by
     * the state machine thread, then taken by the Raft event loop.
     */
    @Nullable
    public Command outgoing;

    /**
     * The tag by which the client's node recognizes a forwarded or blocking write in the log. Written by the state
     * machine thread, then read by the Raft event loop.
     */
    public @Nullable CommandOrigin origin;

    /**
     * The priority among blocking commands. Set before the operation is queued, and by the state machine thread before
     * it is dispatched again.
     */
    public long rank = NO_RANK;

    /** The number of log gaps that this node had seen when it forwarded the operation. State machine thread only. */
    public long gapsWhenSent;

    /**
     * Whether this write was forwarded while an earlier read of its connection was still waiting. This node must find
     * the write in the log, and run that read first. State machine thread only.
     */
    public boolean overtakesReads;
    /** Whether this read is certain not to see a later command of its connection. State machine thread only. */
    public boolean isIsolated;

    /**
     * The number of the connection's operations that had been returned and requeued before this operation was
     * submitted.
     */
    public int requeuedBefore;

    /**
     * Whether the operation's timeout for waiting for a leader has expired. Written by the state machine thread, then
     * read by the Raft event loop.
     */
    public boolean isOverdue;

    /** Whether {@link #startedAt} is set for a write. State machine thread only. */
    public boolean hasStartTime;

    /** Whether the operation was dispatched and has not been returned. State machine thread only. */
    public boolean isSent;

    /** Whether the replicator has ever returned the operation. State machine thread only. */
    public boolean wasReturned;

    /**
     * Whether a read depends on its caller's identity, which no other node knows. Set before the operation is queued.
     */
    public boolean dependsOnCaller;
    /** Whether the client of a read has turned on {@code CLIENT NO-TOUCH}. Set before the operation is queued. */
    public boolean isNoTouch;
    /** Counts the client's command when the operation is answered; null if the operation does not count. */
    public @Nullable CommandCallCounter callCounter;

    /** Whether the client has tracking on, so that its own node must run the command. Set before it is queued. */
    public boolean isFromTrackingClient;

    /** Whether the client may cache the reply. Set before the operation is queued. */
    public boolean isCacheable;

    /** Runs directly after the reply has been written. State machine thread only. */
    public @Nullable Runnable afterReply;

    /**
     * The start of the operation's timeouts, in nanoseconds: the arrival of a read, or the time at which a write was
     * ready to be dispatched.
     */
    public long startedAt;

    /** The time at which the operation's batch arrived, in nanoseconds. Set when the operation is queued. */
    public long arrivedAt;

    /**
     * Whether the state was too old for this read, and the time since which the read counts as waiting. State machine
     * thread only.
     */
    public boolean isLagging;

    public long laggingSince;

    /** The error reply of a failed operation. State machine thread only. */
    public @Nullable String error;

    /** Whether this is a failed write that may still take effect. State machine thread only. */
    public boolean outcomeUnknown;

    /** The buffered reply of an operation that ran before reaching the head of the queue. State machine thread only. */
    public @Nullable RecordedReply recorded;

    /**
     * Whether later commands of the connection must wait until this operation is answered, because it may block or is
     * being prepared.
     */
    public boolean holdsBackLater;

    /** Whether this operation subscribes or unsubscribes. Set before the operation is queued. */
    public boolean changesSubscriptions;

    /** Whether a tick has been written to the log for this read. State machine thread only. */
    public boolean hasTicked;

    /** Runs if the client disconnects while its command is being prepared. State machine thread only. */
    public Runnable onClientLeft = () -> {};

    /** Whether the leader has been notified that the client has disconnected. State machine thread only. */
    public boolean isLeaderNotified;

    /** Whether the state machine's reply is known not to reach the client. State machine thread only. */
    public boolean isOrphan;

    /** Is notified when the state machine's reply has been sent to the client. State machine thread only. */
    public @Nullable ReplyDeliveryListener deliveryListener;

    /** The log position of a blocked write; null for any other operation. State machine thread only. */
    public @Nullable CommandPosition blockedAs;

    /** Whether the write has ever blocked, under any leader. State machine thread only. */
    public boolean hasBlocked;

    /** Whether this forwarded write is blocked at the leader. State machine thread only. */
    public boolean isBlockedAtLeader;

    /**
     * Whether a leader change has cancelled this blocked write, which is about to be sent to the next leader. State
     * machine thread only.
     */
    public boolean isReleased;

    /** The epoch of the state machine instance that routed a read. */
    public final int epoch;

    private QueuedClientCommand(
            ReplyQueue replies,
            OperationType kind,
            OperationState state,
            @Nullable Command command,
            @Nullable Consistency consistency,
            long maxStale,
            long minIndex,
            @Nullable RecordingApplier routed,
            @Nullable Consumer<ReplySink> local,
            @Nullable Supplier<CompletionStage<Consumer<Reply>>> starter,
            int epoch) {
        this.replies = replies;
        this.kind = kind;
        this.state = state;
        this.command = command;
        this.consistency = consistency;
        this.maxStale = maxStale;
        this.minIndex = minIndex;
        this.responder = routed == null ? null : routed.responder();
        this.query = routed == null ? null : routed.query();
        this.reader = routed == null ? null : routed.reader();
        this.argument = routed == null ? null : routed.command();
        this.local = local;
        this.starter = starter;
        this.epoch = epoch;
    }

    public static QueuedClientCommand write(ReplyQueue replies, Command command, RecordingApplier routed) {
        return new QueuedClientCommand(
                replies, OperationType.WRITE, OperationState.WAITING, command, null, -1, 0, routed, null, null, 0);
    }

    public static QueuedClientCommand read(
            ReplyQueue replies,
            Command command,
            Consistency consistency,
            long maxStale,
            long minIndex,
            RecordingApplier routed,
            int epoch) {
        // A low-consistency read needs no confirmation from the leader.
        OperationState state = consistency == Consistency.LOW ? OperationState.READY : OperationState.WAITING;
        return new QueuedClientCommand(
                replies,
                OperationType.READ,
                state,
                command,
                consistency,
                maxStale,
                minIndex,
                routed,
                null,
                null,
                epoch);
    }

    public static QueuedClientCommand local(ReplyQueue replies, Consumer<ReplySink> answer) {
        return new QueuedClientCommand(
                replies, OperationType.LOCAL, OperationState.READY, null, null, -1, 0, null, answer, null, 0);
    }

    public static QueuedClientCommand deferred(ReplyQueue replies, Supplier<CompletionStage<Consumer<Reply>>> starter) {
        return new QueuedClientCommand(
                replies, OperationType.LOCAL, OperationState.READY, null, null, -1, 0, null, null, starter, 0);
    }

    @Override
    public boolean isWrite() {
        return kind == OperationType.WRITE;
    }

    @Override
    public @Nullable Command command() {
        return command;
    }

    @Override
    public @Nullable Consistency consistency() {
        return consistency;
    }

    @Override
    public long minIndex() {
        return minIndex;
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
        return replies.term != 0 ? replies.term : replies.fencingTerm();
    }

    @Override
    public @Nullable CommandOrigin origin() {
        return origin;
    }

    @Override
    public long rank() {
        return rank;
    }

    @Override
    public boolean isForwarded() {
        return forward;
    }

    @Override
    public @Nullable Command takeOutgoing() {
        Command taken = outgoing;
        outgoing = null;
        return taken;
    }

    @Override
    public boolean mayReturn() {
        return replies.waitsForLeaders() && !isOverdue;
    }

    @Override
    public boolean isInOrder() {
        return requeuedBefore == replies.returned();
    }

    @Override
    public void willReturn() {
        replies.willReturn();
    }

    /**
     * Replaces a read's functions after it was routed again, because the state machine instance that first routed it
     * was replaced. State machine thread only.
     */
    public void route(RecordingApplier routed) {
        responder = routed.responder();
        query = routed.query();
        reader = routed.reader();
        argument = routed.command();
    }

    /** Whether the operation's reply is known. State machine thread only. */
    public boolean isDecided() {
        return state == OperationState.DONE || state == OperationState.FAILED || state == OperationState.GONE;
    }

    /**
     * Whether the write has blocked and its client has stopped sending. Such a client may have disconnected, and is
     * treated as disconnected.
     */
    public boolean isAbandonedByClient() {
        return holdsBackLater && hasBlocked && replies.isLeaving();
    }

    /** Whether the operation must go through the replicator. */
    public boolean isForReplicator() {
        return kind == OperationType.WRITE || (kind == OperationType.READ && consistency != Consistency.LOW);
    }

    /**
     * Marks the operation as answered and drops its references. The queue keeps the last operation as a link while the
     * client is idle, so an answered operation must not hold large objects. State machine thread only.
     */
    void markAnswered() {
        state = OperationState.GONE;
        command = null;
        responder = null;
        query = null;
        reader = null;
        argument = null;
        starter = null;
        local = null;
        recorded = null;
        afterReply = null;
    }

    /** Starts the asynchronous work of a local operation, and turns its result into a reply. */
    public void start(Consumer<Consumer<ReplySink>> whenEnded) {
        Supplier<CompletionStage<Consumer<Reply>>> work = starter;
        if (work == null) {
            throw new AssertionError("the operation has no asynchronous work to start");
        }
        CompletionStage<Consumer<Reply>> machineThread;
        try {
            machineThread = work.get();
        } catch (RuntimeException e) {
            whenEnded.accept(failed(e));
            return;
        }
        machineThread.whenComplete(
                (answer, failure) -> whenEnded.accept(failure == null ? sink -> answer.accept(sink) : failed(failure)));
    }

    private static Consumer<ReplySink> failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = cause.getMessage();
        // The messages of Huck's own exceptions are meant for clients and start with an error code.
        String text = cause instanceof HuckException && message != null
                ? message
                : ApplicationErrors.inReply("a command", cause);
        return sink -> sink.error(text);
    }
}
