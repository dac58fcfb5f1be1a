package dev.huck.raft.core.service;

import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.machine.DeliveryListener;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Receipts;
import dev.huck.raft.core.reply.HeldReplies;
import dev.huck.raft.core.reply.RecordedReply;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.service.Operation.Kind;
import dev.huck.raft.core.service.Operation.State;
import dev.huck.raft.core.session.CommandId;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the operations in each connection's queue in order, and flushes the replies at the end of a batch. State
 * machine thread only.
 */
public final class Answers {
    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);

    /**
     * The error for an executed write whose reply was too long to buffer. The client must learn of the execution,
     * because a retry would execute the write twice.
     */
    private static final String NO_ROOM_FOR_WRITE =
            "UNKNOWN the command was executed, but its reply was too long to keep while waiting for a slow command;"
                    + " check its effect before retrying";

    /**
     * When the unflushed replies of all connections exceed this many bytes, they are flushed before the batch ends. No
     * other limit counts unflushed replies.
     */
    private static final long MOST_UNFLUSHED = 1 << 20;

    /**
     * The reply bytes that one connection, and all connections together, may flush in one batch before other work runs.
     * A thousand clients may request gigabytes at once, and a leader must not stall meanwhile.
     */
    private static final long SHARE = ReplyQueue.FLUSHED_AT;

    private static final long MOST_IN_A_TURN = 8 << 20;

    private final MachineState state;
    private final Replicator replicator;
    private final Consumer<Runnable> inbox;
    private final Environment environment;
    private final PendingConnections pending;
    private final Dispatcher dispatcher;
    private final Reads reads;
    private final CommandTimes times;
    private final WaitingWrites waiting;
    private final Receipts receipts;
    private final HeldReplies<Operation> own = new HeldReplies<>(Operation::isDecided);

    private long unflushed;
    /** The reply bytes flushed in the current batch. */
    private long flushed;

    /**
     * Creates the scheduler.
     *
     * @param inbox runs a task in a batch of the state machine thread
     * @param receipts is notified of the replies that need a delivery acknowledgement
     */
    Answers(
            MachineState state,
            Replicator replicator,
            Consumer<Runnable> inbox,
            Environment environment,
            PendingConnections pending,
            Dispatcher dispatcher,
            Reads reads,
            WaitingWrites waiting,
            CommandTimes times,
            Receipts receipts) {
        this.state = state;
        this.replicator = replicator;
        this.inbox = inbox;
        this.environment = environment;
        this.pending = pending;
        this.dispatcher = dispatcher;
        this.reads = reads;
        this.waiting = waiting;
        this.times = times;
        this.receipts = receipts;
    }

    /** Records that all entries committed at the given time are at or below the given index. */
    void upToDate(long index, long at) {
        reads.freshness().proven(index, at);
        if (own.needsMoreThan(index)) {
            replicator.refresh();
        }
        pending.requestRecheck();
    }

    /**
     * Handles the replacement of the state machine instance. Blocked commands may have completed in the entries that
     * the restored snapshot skips.
     */
    void restarted() {
        reads.freshness().reset();
        dispatcher.missed();
        waiting.restarted();
    }

    /** Fails the commands that wait for a leader or for their outcome, because the node is stopping. */
    void stop() {
        own.release(Long.MAX_VALUE, environment.nanoTime(), this::relay);
        dispatcher.stop();
        pending.forEachDeferred(dispatcher::dropHeldBack);
    }

    /** Handles the leader's reply to a forwarded command. An empty reply means that the command has blocked. */
    void relayed(Operation operation, long index, byte[] reply) {
        if (operation.state == State.WAITING && index > state.index() && ForwardedWrites.isAnsweredHere(operation)) {
            own.hold(operation, index, reply, environment.nanoTime());
            replicator.refresh(); // A leader of an older version announces the commit only with its next heartbeat.
        } else {
            relay(operation, index, reply);
        }
    }

    private void relay(HeldReplies.Held<Operation> held) {
        relay(held.write(), held.index(), held.reply());
    }

    private void relay(Operation operation, long index, byte[] reply) {
        if (operation.state == State.WAITING) {
            ReplyQueue replies = operation.replies;
            if (reply.length == 0) {
                waiting.beginsAtLeader(operation, CommandId.unpacked(index));
                touch(replies);
                return;
            }
            if (operation.isDeserted()) {
                desert(operation);
                return;
            }
            if (operation.holdsBack && ReplyBytes.isError(reply, WaitingWrites.RELEASED_BEGINS)) {
                dispatcher.released(operation, true);
                return;
            }
            if (operation.holdsBack && (replies.isClosed() || isInPlaceOfAReply(reply))) {
                waiting.orphan(operation);
            } else if (operation.holdsBack) {
                operation.receipt = receipts.relayed(operation.waiting, operation.origin);
            }
            waiting.endsAtLeader(operation);
            dispatcher.ended(operation);
            boolean atHead = replies.queue.head() == operation;
            RecordedReply recorded = new RecordedReply(atHead ? Long.MAX_VALUE : replies.roomForReply());
            try {
                ReplyBytes.replay(reply, recorded);
            } catch (RuntimeException e) {
                dispatcher.fail(
                        operation,
                        "UNKNOWN the leader's reply can't be decoded: check whether the command was applied before"
                                + " retrying");
                return;
            } catch (OutOfMemoryError e) {
                recorded.rewind(0);
                recorded.error(ReplyGuard.TOO_LONG);
                waiting.orphan(operation);
            }
            operation.index = index;
            operation.recorded = recorded;
            touch(replies);
            if (!atHead) {
                done(operation);
                if (operation.state == State.FAILED) {
                    waiting.orphan(operation);
                }
                return;
            }
            operation.state = State.DONE;
            if (answer(replies, operation)) {
                operation.recorded = null; // The reply was written at once, so it was never charged to the memory budget.
                pop(replies);
            }
        }
    }

    private static boolean isInPlaceOfAReply(byte[] reply) {
        return ReplyBytes.isError(reply, "NOREPLY") || ReplyBytes.isError(reply, "UNKNOWN");
    }

    /** Marks a connection to be processed at the end of the batch. */
    void touch(ReplyQueue replies) {
        pending.touch(replies);
    }

    /**
     * Fails a blocking write whose client {@linkplain Operation#isDeserted counts as disconnected}, before the write
     * can pop an element.
     */
    void desert(Operation write) {
        if (write.state == State.WAITING) {
            if (write.forward) {
                replicator.abandoned(write);
            }
            dispatcher.dropHeldBack(write.replies);
            waiting.orphan(write);
            dispatcher.fail(write, "ERR the client has left"); // The client is disconnected instead of getting this error.
        }
    }

    /**
     * Removes the answered operation at the head of a connection's queue. Replies are normally flushed once per
     * connection at the end of the batch, but earlier if one connection or all connections have too many unflushed
     * bytes.
     */
    void pop(ReplyQueue replies) {
        times.answered(replies.queue.head());
        replies.pop();
        wrote(replies);
    }

    /** Sends a connection a message that is not a reply, such as a pub/sub message. */
    void push(ReplyQueue replies, Consumer<ReplySink> message) {
        ReplySink sink = replies.sink();
        if (sink != null) {
            replies.push(sink, message);
            touch(replies);
            wrote(replies);
        }
    }

    private void wrote(ReplyQueue replies) {
        long waiting = replies.unflushedBytes();
        unflushed += waiting - replies.unflushed;
        replies.unflushed = waiting;
        // Flush a reply that needs an acknowledgement at once: a later reply may close the connection, and then the
        // send can't be tracked.
        if (waiting > ReplyQueue.FLUSHED_AT || replies.awaitsSending()) {
            flush(replies);
        } else if (unflushed > MOST_UNFLUSHED) {
            pending.forEachTouched(this::flush);
        }
    }

    private void flush(ReplyQueue replies) {
        if (replies.unflushed > 0) {
            times.pause();
            flushed += replies.unflushed;
            unflushed -= replies.unflushed;
            replies.flushReplies();
        }
    }

    /**
     * Marks an operation as executed. Its reply stays buffered until the earlier operations are answered, or becomes an
     * error if memory is short.
     */
    static void done(Operation operation) {
        RecordedReply recorded = operation.recorded;
        if (recorded != null && (recorded.isTooLong() || !operation.replies.recorded(recorded))) {
            operation.state = State.FAILED;
            operation.error = operation.kind == Kind.WRITE ? NO_ROOM_FOR_WRITE : Reads.NO_ROOM;
            operation.recorded = null;
            // The error tells the client to check the write's effect, so the client's next reads must see that write.
            operation.replies.highestIndexShown = Math.max(operation.replies.highestIndexShown, operation.index);
            return;
        }
        operation.state = State.DONE;
    }

    /**
     * Ends a batch: answers all operations that are ready, and flushes the replies.
     *
     * @param moved whether the applied index has changed, so that deferred reads may be able to run
     */
    void endTurn(boolean moved) {
        if (!own.isEmpty()) {
            own.release(state.index(), environment.nanoTime(), this::relay);
            if (!own.isEmpty()) {
                pending.scheduleRecheck();
            }
        }
        dispatcher.settle();
        if (moved || pending.isRecheckDue()) {
            reads.freshness().applied(state.index());
            pending.touchDeferred();
        }
        flushed = 0;
        int done = 0;
        // Dispatching commands may touch a connection again, so the count may grow.
        while (done < pending.touchedCount() && flushed < MOST_IN_A_TURN) {
            ReplyQueue replies = pending.touchedAt(done++);
            long share = replies.mayGoOn() ? flushed + SHARE : flushed;
            Operation head = replies.queue.head();
            while (head != null && flushed < share && answer(replies, head)) {
                pop(replies);
                head = replies.queue.head();
            }
            boolean goesOn = head != null && flushed >= share && replies.mayGoOn();
            // Flush before writing the next connection's replies, because the replies of all connections might not fit
            // into memory.
            replies.touched = false;
            unflushed -= replies.unflushed;
            times.pause();
            replies.finishTurn();
            if (head != null && (head.waiting != null || head.waitsAtLeader)) {
                replies.headWaits();
            }
            if (!replies.departing.isEmpty()) {
                dispatcher.send(replies);
            }
            if (goesOn) {
                touch(replies);
            }
        }
        if (pending.removeProcessed(done)) {
            inbox.accept(() -> {}); // Schedules another batch for the remaining connections.
        } else {
            unflushed = 0;
        }
        times.endTurn();
    }

    /** Answers the operation at the head of a connection's queue; returns false if the operation has to wait. */
    boolean answer(ReplyQueue replies, Operation head) {
        if (head.state == State.FAILED && head.isDeserted()) {
            dispatcher.dropHeldBack(replies); // The command was failed because its client is leaving.
            flush(replies);
            replies.hangUp();
            return true;
        }
        ReplySink sink = replies.sink();
        if (sink == null) {
            return abandon(head);
        }
        try {
            return answer(replies, head, sink);
        } catch (RuntimeException e) {
            LOG.warn("can't write a reply to {}; closing its connection", replies, e);
            replies.abort();
            return true;
        }
    }

    private boolean answer(ReplyQueue replies, Operation head, ReplySink sink) {
        return switch (head.state) {
            case FAILED -> {
                replies.guard().refuse(sink, String.valueOf(head.error));
                yield true;
            }
            case DONE -> {
                RecordedReply recorded = head.recorded;
                replies.highestIndexShown = Math.max(replies.highestIndexShown, head.index);
                if (recorded != null) {
                    replies.guard().mustBeWhole(head.holdsBack);
                    replies.guard().run(sink, reply -> recorded.replay(replies.guard()), "a command");
                    if (!replies.guard().wasDelivered()) {
                        waiting.orphan(head);
                    }
                    written(head);
                }
                yield true;
            }
            case READY -> head.kind == Kind.READ ? reads.answer(replies, head, sink) : answerLocal(replies, head, sink);
            case WAITING -> false;
            case GONE -> throw new AssertionError("answered twice");
        };
    }

    /**
     * Arranges the delivery acknowledgement for a reply that was written to its connection, unless the operation is
     * orphaned.
     */
    void written(Operation operation) {
        DeliveryListener receipt = operation.receipt;
        if (receipt != null && !operation.isOrphan) {
            receipts.expectOne();
            operation.replies.whenSent(() -> inbox.accept(receipt::delivered));
        }
    }

    /**
     * Handles the head operation of a disconnected client: a write continues, a read is dropped, and asynchronous work
     * is still started. Returns whether the operation can be removed.
     */
    private boolean abandon(Operation head) {
        if (head.kind == Kind.LOCAL && head.state == State.READY && head.starter != null && head.local == null) {
            start(head);
        }
        if (head.kind == Kind.LOCAL && head.holdsBack) {
            dispatcher.dropHeldBack(head.replies);
            head.leaves.run();
            return true;
        }
        if (waiting.leaves(head)) {
            dispatcher.dropHeldBack(head.replies);
            return true;
        }
        if (head.holdsBack && head.forward && head.state == State.WAITING && !head.abandoned) {
            head.abandoned = true;
            dispatcher.dropHeldBack(head.replies);
            replicator.abandoned(head);
        }
        if (head.state == State.DONE) {
            waiting.orphan(head);
        }
        return head.kind != Kind.WRITE || head.state != State.WAITING;
    }

    private boolean answerLocal(ReplyQueue replies, Operation head, ReplySink sink) {
        if (head.local != null) {
            replies.write(sink, head.local);
            return true;
        }
        start(head);
        return false;
    }

    private void start(Operation local) {
        local.state = State.WAITING;
        local.start(answer -> inbox.accept(() -> {
            if (local.state == State.WAITING) {
                local.state = State.READY;
                local.local = answer;
                touch(local.replies);
            }
        }));
    }
}
