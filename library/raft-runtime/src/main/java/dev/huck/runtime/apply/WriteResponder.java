package dev.huck.runtime.apply;

import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.blocking.BlockedClients;
import dev.huck.runtime.blocking.BlockedCommandWaker;
import dev.huck.runtime.blocking.DeliveryAckSender;
import dev.huck.runtime.blocking.ReplyClaims;
import dev.huck.runtime.blocking.UndeliveredPopRestorer;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.logging.AuditLog.Actor;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.CommittedCommandRunner;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.pubsub.KeyTracker;
import dev.huck.runtime.queue.CommandLatencyRecorder;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedClientCommand.OperationState;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.queue.QueuedWrite;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.RecordedReply;
import dev.huck.runtime.request.ForwardedConnection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs committed writes and directs their replies to this node's clients. The earlier reads of a write's connection run
 * first, so that they never see the later write. State machine thread only.
 */
final class WriteResponder implements BlockedCommandWaker.BlockedCommandRetrier {
    private static final String NOT_READ =
            "BUSY too many commands were sent while this one waited; what it has taken is put back: give it a connection of its own";

    private final CommittedCommandRunner commands;
    private final ReplyClaims claims;
    private final ReplyScheduler replyScheduler;
    private final ReadExecutor reads;
    private final ReplicationRequestDispatcher dispatcher;
    private final BlockedClients blockedClients;
    private final CommandLatencyRecorder times;
    private final UndeliveredPopRestorer elementRestorer;
    private final DeliveryAckSender deliveryAcks;
    private final KeyTracker keyTracker;

    WriteResponder(
            CommittedCommandRunner commands,
            ReplyScheduler replyScheduler,
            ReadExecutor reads,
            ReplicationRequestDispatcher dispatcher,
            CommandLatencyRecorder times,
            UndeliveredPopRestorer elementRestorer,
            DeliveryAckSender deliveryAcks,
            ReplyClaims claims,
            KeyTracker keyTracker) {
        this.claims = claims;
        this.elementRestorer = elementRestorer;
        this.deliveryAcks = deliveryAcks;
        this.keyTracker = keyTracker;
        this.commands = commands;
        this.replyScheduler = replyScheduler;
        this.reads = reads;
        this.dispatcher = dispatcher;
        this.blockedClients = dispatcher.blockedClients();
        this.times = times;
    }

    /**
     * Runs and answers a committed write, after the earlier reads of its connection. The reply goes to the client, or
     * into a buffer if earlier replies are still outstanding.
     *
     * @param call the reader, positioned at the write
     * @param context the context, positioned at the write
     * @return false if the operation has already failed or been answered; the write was then not run
     */
    boolean answer(QueuedWrite write, EntryCommandReader call, AppliedWriteContext context) throws StateMachineFault {
        if (write.state() == OperationState.GONE) {
            return false;
        }
        dispatcher.untrack(write);
        answerEarlierOperations(write, context.nanos());
        if (write.isAbandonedByClient()) {
            replyScheduler.failForDepartedClient(write);
        }
        if (write.state() != OperationState.WAITING) {
            return false; // The client has already got UNKNOWN, and the write takes effect now.
        }
        ReplyQueue replies = write.replies();
        boolean atHead = replies.queue.head() == write;
        replies.guard().mustBeComplete(write.holdsBackLater());
        times.begin();
        context.observer().begin(!write.isProxied()); // The leader counts the write of a proxy.
        boolean ended;
        keyTracker.beginCommand(write);
        try {
            ended = commands.run(call, context, write.responder(), replies.guard(), sinkFor(write, atHead));
        } catch (StateMachineFault e) {
            dispatcher.forwarded().resumeTracking(write);
            throw e;
        } finally {
            keyTracker.endCommand(write);
        }
        context.observer().end(replies.guard().hasError());
        times.ran(write);
        if (ended) {
            completeWrite(write, context, atHead);
        } else {
            write.setRecorded(null);
            blockedClients.onBlocked(write, new CommandPosition(context.index(), context.ordinal()));
            replyScheduler.touch(replies); // The client may have disconnected already.
        }
        return true;
    }

    /** Returns who sent a forwarded write that the leader has already answered; null for any other write. */
    @Nullable
    Actor actorOfRelayed(EntryCommandReader call) {
        return replyScheduler.relayedWrites().actorOf(call.origin());
    }

    /** Runs a committed command for which no client on this node awaits a reply. */
    void run(EntryCommandReader call, AppliedWriteContext context) throws StateMachineFault {
        context.observer().begin(false);
        boolean ended = commands.run(call, context, null, commands.discardingGuard(), null);
        deliveryAcks.ran(call.origin(), ended, context);
        if (blockedClients.orphans().remove(call.origin())) {
            onOrphanRan(new CommandPosition(context.index(), context.ordinal()), ended, context);
        }
    }

    private void onOrphanRan(CommandPosition id, boolean ended, AppliedWriteContext context) {
        if (ended) {
            elementRestorer.add(context);
        } else {
            blockedClients.onOrphanBlocked(id);
        }
    }

    private void completeWrite(QueuedClientCommand write, AppliedWriteContext context, boolean atHead) {
        ReplyQueue replies = write.replies();
        boolean isDelivered = replies.guard().wasDelivered();
        replies.reads.onIndexShown(context.index());
        replyScheduler.touch(replies);
        if (write.holdsBackLater()) {
            write.blocking().setDeliveryListener(isDelivered ? deliveryAcks.forLastCommand(context) : null);
        }
        if (atHead) {
            replyScheduler.trackDelivery(write);
            replyScheduler.pop(replies);
        } else {
            ReplyScheduler.markDone(write);
        }
        if (write.holdsBackLater() && (!isDelivered || write.state() == OperationState.FAILED)) {
            write.blocking().markOrphaned();
            elementRestorer.add(context);
        }
    }

    @Override
    public boolean retry(BlockedCommand command, AppliedWriteContext context, boolean mayBlock)
            throws StateMachineFault {
        QueuedClientCommand write = blockedClients.get(command.id());
        if (write != null && write.isAbandonedByClient()) {
            replyScheduler.failForDepartedClient(write);
            write = null;
        }
        if (write == null) {
            boolean ended = commands.retryBlocked(command, context, mayBlock, commands.discardingGuard(), null);
            if (ended) {
                deliveryAcks.ended(command.id(), context);
            }
            if (blockedClients.orphans().remove(command.id())) {
                onOrphanRan(command.id(), ended, context);
            }
            return ended;
        }
        ReplyQueue replies = write.replies();
        boolean atHead = replies.queue.head() == write;
        replies.guard().mustBeComplete(write.holdsBackLater());
        QueuedClientCommand waiting = write;
        context.onClaim(() -> {
            RecordedReply recorded = new RecordedReply(Long.MAX_VALUE);
            waiting.setRecorded(recorded);
            replies.guard().redirect(recorded);
        });
        try {
            if (!commands.retryBlocked(command, context, mayBlock, replies.guard(), sinkFor(write, atHead))) {
                write.setRecorded(null);
                return false;
            }
        } finally {
            context.onClaim(() -> {});
        }
        blockedClients.onCompleted(command.id(), write);
        dispatcher.untrack(write);
        if (context.claim() != null && replies.guard().wasDelivered()) {
            awaitClaim(write, context);
        } else {
            completeWrite(write, context, atHead && write.recorded() == null);
        }
        return true;
    }

    private void awaitClaim(QueuedClientCommand write, AppliedWriteContext context) {
        ReplyQueue replies = write.replies();
        replies.reads.onIndexShown(context.index());
        replyScheduler.touch(replies);
        if (replies.connection() instanceof ForwardedConnection) {
            write.setRecorded(null);
            write.markFailed(ReplyClaims.NOT_CLAIMED);
        } else if (replies.backpressure.isPaused()) {
            write.setRecorded(null);
            write.markFailed(NOT_READ);
            elementRestorer.add(context);
        } else {
            // The state machine keeps the same elements meanwhile, so the reply is not charged to the memory budget.
            Objects.requireNonNull(write.recorded()).markPrepaid();
            write.markDone();
            write.blocking().setDeliveryListener(deliveryAcks.forLastCommand(context));
            claims.begin(write, context);
        }
    }

    /**
     * Runs the reads that precede a write on its connection, just before the write is applied, and writes all replies
     * that are due.
     */
    private void answerEarlierOperations(QueuedClientCommand write, long writeNanos) {
        ReplyQueue replies = write.replies();
        QueuedClientCommand next;
        for (QueuedClientCommand each = replies.queue.head(); each != null && each != write; each = next) {
            next = each.next();
            boolean atHead = replies.queue.head() == each;
            if (each instanceof QueuedRead read && reads.startBefore(write, writeNanos, read)) {
                continue;
            }
            if (each instanceof QueuedRead read && !read.isDecided() && !needsLeaderReply(each, write)) {
                ReplySink sink = sinkFor(each, atHead);
                if (sink != null) {
                    reads.answerBefore(write, writeNanos, read, sink, atHead);
                }
                ReplyScheduler.markDone(each);
            }
            replyScheduler.touch(replies);
            if (atHead && replyScheduler.answer(replies, each)) {
                replyScheduler.pop(replies);
            }
        }
    }

    /**
     * Whether only the leader can still answer a forwarded read. That is the case if another forwarded command lies
     * between the read and the write, and this node has not seen that command at its position in the log.
     */
    private static boolean needsLeaderReply(QueuedClientCommand read, QueuedClientCommand write) {
        for (QueuedClientCommand later = read.next();
                read.isForwarded() && later != null && later != write;
                later = later.next()) {
            if (later.isForwarded() && (later.isWrite() || later.isDecided())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the sink for an operation's reply: the client's connection if the operation is at the head of the queue,
     * and otherwise a buffer.
     *
     * @return the sink; null if the client has disconnected
     */
    private static @Nullable ReplySink sinkFor(QueuedClientCommand operation, boolean atHead) {
        ReplySink sink = operation.replies().sink();
        if (sink == null || atHead) {
            return sink;
        }
        RecordedReply recorded = new RecordedReply(operation.replies().maxBufferedReplyBytes());
        operation.setRecorded(recorded);
        return recorded;
    }
}
