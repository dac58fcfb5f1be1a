package dev.huck.runtime.apply;

import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.blocking.BlockedClients;
import dev.huck.runtime.blocking.DeliveryAckSender;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.pubsub.KeyTracker;
import dev.huck.runtime.queue.CommandLatencyRecorder;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedClientCommand.OperationState;
import dev.huck.runtime.queue.QueuedLocalCommand;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.ReplyDeliveryListener;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.RecordedReply;
import dev.huck.runtime.request.Proposer;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Answers the operations in each connection's queue in order, and flushes the replies at the end of a batch. State
 * machine thread only.
 */
final class ReplyScheduler {
    private static final Logger LOG = EngineLogger.of(ReplyScheduler.class);

    /**
     * The error for an executed write whose reply was too long to buffer. The client must learn of the execution,
     * because a retry would execute the write twice.
     */
    private static final String WRITE_REPLY_TOO_LONG =
            "UNKNOWN the command was executed, but its reply was too long to keep while waiting for a slow command;"
                    + " check its effect before retrying";

    /**
     * When the unflushed replies of all connections exceed this many bytes, they are flushed before the batch ends. No
     * other limit counts unflushed replies.
     */
    private static final long MAX_UNFLUSHED_BYTES = 1 << 20;

    /**
     * The reply bytes that one connection, and all connections together, may flush in one batch before other work runs.
     * A thousand clients may request gigabytes at once, and a leader must not stall meanwhile.
     */
    private static final long MAX_CONNECTION_BYTES_PER_BATCH = ReplyQueue.FLUSH_THRESHOLD_BYTES;

    private static final long MAX_BYTES_PER_BATCH = 8 << 20;

    private final ReplicatedState state;
    private final Proposer proposer;
    private final BatchExecutor inbox;
    private final ConnectionsAwaitingProcessing pending;
    private final ReplicationRequestDispatcher dispatcher;
    private final ReadExecutor reads;
    private final CommandLatencyRecorder times;
    private final BlockedClients waiting;
    private final DeliveryAckSender deliveryAcks;
    final LeaderReplyRelay leaderReplies;

    private long unflushed;
    /** The reply bytes flushed in the current batch. */
    private long flushed;

    ReplyScheduler(
            ReplicatedState state,
            Proposer proposer,
            BatchExecutor inbox,
            NodeEnvironment environment,
            ConnectionsAwaitingProcessing pending,
            ReplicationRequestDispatcher dispatcher,
            ReadExecutor reads,
            CommandLatencyRecorder times,
            DeliveryAckSender deliveryAcks,
            KeyTracker keyTracker) {
        this.state = state;
        this.proposer = proposer;
        this.inbox = inbox;
        this.pending = pending;
        this.dispatcher = dispatcher;
        this.reads = reads;
        this.waiting = dispatcher.blockedClients();
        this.times = times;
        this.deliveryAcks = deliveryAcks;
        this.leaderReplies =
                new LeaderReplyRelay(this, state, proposer, inbox, environment, dispatcher, deliveryAcks, keyTracker);
    }

    /** Records that all entries committed at the given time are at or below the given index. */
    void onCommitIndexConfirmed(long index, long at) {
        reads.staleness().addConfirmation(index, at);
        if (leaderReplies.holdsReplyAfter(index)) {
            proposer.requestCommitIndex();
        }
        pending.requestRecheck();
    }

    /**
     * Handles the replacement of the state machine instance. Blocked commands may have completed in the entries that
     * the restored snapshot skips.
     */
    void onStateReplaced() {
        reads.staleness().reset();
        dispatcher.recordLogGap();
        waiting.onStateReplaced();
    }

    /** Fails the commands that wait for a leader or for their outcome, because the node is stopping. */
    void stop() {
        leaderReplies.release(Long.MAX_VALUE);
        dispatcher.stop();
        pending.forEachDeferred(dispatcher::failUndispatched);
    }

    RelayedWrites relayedWrites() {
        return leaderReplies.relayedWrites();
    }

    /** Marks a connection to be processed at the end of the batch. */
    void touch(ReplyQueue replies) {
        pending.touch(replies);
    }

    /**
     * Fails a blocking write whose client {@linkplain QueuedClientCommand#isAbandonedByClient counts as disconnected}, before the write
     * can pop an element.
     */
    void failForDepartedClient(QueuedClientCommand write) {
        if (write.state() == OperationState.WAITING) {
            if (write.isForwarded()) {
                proposer.onClientLeft(write);
            }
            dispatcher.failUndispatched(write.replies());
            waiting.markOrphaned(write);
            // The client is disconnected instead of getting this error.
            dispatcher.fail(write, "ERR the client has left");
        }
    }

    /**
     * Removes the answered operation at the head of a connection's queue. Replies are normally flushed once per
     * connection at the end of the batch, but earlier if one connection or all connections have too many unflushed
     * bytes.
     */
    void pop(ReplyQueue replies) {
        QueuedClientCommand head = replies.queue.head();
        Runnable afterReply = head == null ? null : head.afterReply();
        if (head != null && head.overtakesReads()) {
            dispatcher.untrack(head);
        }
        times.answered(head);
        replies.pop();
        if (afterReply != null) {
            afterReply.run();
        }
        flushIfNeeded(replies);
    }

    /** Sends a connection a message that is not a reply, such as a pub/sub message. */
    void push(ReplyQueue replies, Consumer<ReplySink> message) {
        ReplySink sink = replies.sink();
        if (sink != null) {
            replies.push(sink, message);
            touch(replies);
            flushIfNeeded(replies);
        }
    }

    private void flushIfNeeded(ReplyQueue replies) {
        unflushed += replies.countUnflushed();
        // Flush a reply that needs an acknowledgement at once: a later reply may close the connection, and then the
        // send can't be tracked.
        if (replies.unflushedBytes() > ReplyQueue.FLUSH_THRESHOLD_BYTES || replies.awaitsSending()) {
            flush(replies);
        } else if (unflushed > MAX_UNFLUSHED_BYTES) {
            pending.forEachTouched(this::flush);
        }
    }

    private void flush(ReplyQueue replies) {
        if (replies.unflushedBytes() > 0) {
            times.pause();
            flushed += replies.unflushedBytes();
            unflushed -= replies.unflushedBytes();
            replies.flushReplies();
        }
    }

    /**
     * Marks an operation as executed. Its reply stays buffered until the earlier operations are answered, or becomes an
     * error if memory is short.
     */
    static void markDone(QueuedClientCommand operation) {
        RecordedReply recorded = operation.recorded();
        if (recorded != null && (recorded.isTooLong() || !operation.replies().chargeBufferedReply(recorded))) {
            operation.markFailed(operation.isWrite() ? WRITE_REPLY_TOO_LONG : ReadExecutor.REPLY_BUFFER_FULL);
            operation.setRecorded(null);
            // The error tells the client to check the write's effect, so the client's next reads must see that write.
            operation.replies().reads.onIndexShown(operation.index());
            return;
        }
        operation.markDone();
    }

    /**
     * Ends a batch: answers all operations that are ready, and flushes the replies.
     *
     * @param moved whether the applied index has changed, so that deferred reads may be able to run
     */
    void endBatch(boolean moved) {
        if (leaderReplies.release(state.index())) {
            pending.scheduleRecheck();
        }
        dispatcher.resolveUnanswered();
        relayedWrites().removeApplied(state.index());
        if (moved || pending.isRecheckDue()) {
            reads.staleness().applied(state.index());
            pending.touchDeferred();
        }
        answerTouched(false);
    }

    /**
     * Answers the operations of the touched connections that are ready, and flushes the replies.
     *
     * @param onlyShortReads whether anything but a short read is left to an ordinary batch
     */
    void answerTouched(boolean onlyShortReads) {
        flushed = 0;
        int done = 0;
        // Dispatching commands may touch a connection again, so the count may grow.
        while (done < pending.touchedCount() && flushed < MAX_BYTES_PER_BATCH) {
            ReplyQueue replies = pending.touchedAt(done++);
            long share = replies.canAnswerMore() ? flushed + MAX_CONNECTION_BYTES_PER_BATCH : flushed;
            QueuedClientCommand head = replies.queue.head();
            while (head != null && flushed < share && (!onlyShortReads || reads.isShort(head))) {
                reads.prefetchFrom(head, done - 1);
                if (!answer(replies, head)) {
                    break;
                }
                pop(replies);
                head = replies.queue.head();
            }
            boolean hasMore = head != null && flushed >= share && replies.canAnswerMore();
            // Flush before writing the next connection's replies, because the replies of all connections might not fit
            // into memory.
            replies.setTouched(false);
            unflushed -= replies.unflushedBytes();
            times.pause();
            reads.countReads();
            replies.finishBatch();
            if (head != null && (head.blockedAs() != null || head.isBlockedAtLeader())) {
                replies.onHeadBlocked();
            }
            if (!replies.dispatch.undispatched.isEmpty()) {
                dispatcher.dispatch(replies);
            }
            if (hasMore) {
                touch(replies);
            } else if (onlyShortReads && head != null && head.state() != OperationState.WAITING) {
                inbox.execute(() -> touch(replies));
            }
        }
        if (pending.removeProcessed(done)) {
            inbox.execute(() -> {}); // Schedules another batch for the remaining connections.
        } else {
            unflushed = 0;
        }
        times.endBatch();
    }

    /** Answers the operation at the head of a connection's queue; returns false if the operation has to wait. */
    boolean answer(ReplyQueue replies, QueuedClientCommand head) {
        if (head.state() == OperationState.FAILED && head.isAbandonedByClient()) {
            CoverageMark.NODE_CLOSES_LEAVING_CLIENT.reach();
            dispatcher.failUndispatched(replies); // The command was failed because its client is leaving.
            flush(replies);
            replies.hangUp();
            return true;
        }
        ReplySink sink = replies.sink();
        if (sink == null) {
            return abandon(head);
        }
        if (head.awaitsClaim()) {
            if (replies.client.isLeaving()) {
                replies.abort();
            }
            return false;
        }
        try {
            return answer(replies, head, sink);
        } catch (RuntimeException e) {
            LOG.warn("can't write a reply to {}; closing its connection", replies, e);
            replies.abort();
            return true;
        }
    }

    private boolean answer(ReplyQueue replies, QueuedClientCommand head, ReplySink sink) {
        return switch (head.state()) {
            case FAILED -> {
                replies.guard().refuse(sink, String.valueOf(head.error()));
                yield true;
            }
            case DONE -> {
                RecordedReply recorded = head.recorded();
                replies.reads.onIndexShown(head.index());
                if (recorded != null) {
                    replies.guard().mustBeComplete(head.holdsBackLater());
                    replies.guard().run(sink, reply -> recorded.replay(replies.guard()), "a command");
                    if (!replies.guard().wasDelivered()) {
                        waiting.markOrphaned(head);
                    }
                    trackDelivery(head);
                }
                yield true;
            }
            case READY, RUNNING ->
                head instanceof QueuedRead read
                        ? reads.answer(replies, read, sink)
                        : answerLocal((QueuedLocalCommand) head, sink);
            case WAITING -> false;
            case GONE -> throw new AssertionError("answered twice");
        };
    }

    /**
     * Arranges the delivery acknowledgement for a reply that was written to its connection, unless the operation is
     * orphaned.
     */
    void trackDelivery(QueuedClientCommand operation) {
        ReplyDeliveryListener ack =
                operation.holdsBackLater() ? operation.blocking().deliveryListener() : null;
        if (ack != null) {
            deliveryAcks.expectAck();
            operation.replies().whenSent(() -> inbox.execute(ack::delivered));
        }
    }

    /**
     * Handles the head operation of a disconnected client: a write continues, a read is dropped, and asynchronous work
     * is still started. Returns whether the operation can be removed.
     */
    private boolean abandon(QueuedClientCommand head) {
        if (head instanceof QueuedLocalCommand local) {
            if (local.state() == OperationState.READY && local.answer() == null) {
                start(local);
            }
            if (local.holdsBackLater()) {
                dispatcher.failUndispatched(local.replies());
                local.onClientLeft().run();
            }
            return true;
        }
        if (waiting.onClientLeft(head)) {
            dispatcher.failUndispatched(head.replies());
            return true;
        }
        if (head.holdsBackLater()
                && head.isForwarded()
                && head.state() == OperationState.WAITING
                && head.blocking().markLeaderNotified()) {
            dispatcher.failUndispatched(head.replies());
            proposer.onClientLeft(head);
        }
        if (head.state() == OperationState.DONE) {
            waiting.markOrphaned(head);
        }
        return !head.isWrite() || head.state() != OperationState.WAITING;
    }

    private boolean answerLocal(QueuedLocalCommand head, ReplySink sink) {
        Consumer<ReplySink> answer = head.answer();
        if (answer != null) {
            head.replies().write(sink, answer);
            return true;
        }
        start(head);
        return false;
    }

    private void start(QueuedLocalCommand local) {
        local.start(answer -> inbox.execute(() -> {
            if (local.state() == OperationState.WAITING) {
                local.finish(answer);
                touch(local.replies());
            }
        }));
    }
}
