package dev.huck.raft.core.service;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.RemoteConnection;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.host.Flow;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.RecordedReply;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.session.CommandId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the unanswered operations of one connection, and sends their replies. State machine thread only, unless stated
 * otherwise.
 */
public final class ReplyQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ReplyQueue.class);
    /**
     * Replies are flushed before the end of a batch once they exceed this many bytes, because no other limit counts
     * unflushed replies.
     */
    static final int FLUSHED_AT = 64 << 10;

    private final ClientConnection connection;
    final Flow flow;
    /** The connection's number, which is unique until the node restarts. Thread-safe. */
    final long number;
    /**
     * The only term in which a forwarded client's commands may be executed on this node; 0 for any term. Thread-safe.
     */
    final long term;

    /** Used by whichever thread currently may write replies. */
    private final ReplyGuard guard;
    /** Whether the client has disconnected. Thread-safe; set by the connection's thread. */
    private volatile boolean closed;
    /**
     * Whether the client has closed its sending side, and so may be gone. Thread-safe; set by the connection's thread.
     */
    private volatile boolean inputEnded;
    /** The highest log index that a flushed reply has reflected. Thread-safe. */
    private volatile long publishedIndex;
    /** The number of operations that the state machine thread still has to dispatch. Thread-safe. */
    private final AtomicInteger departs = new AtomicInteger();
    /** The number of operations that the replicator has returned. Thread-safe. */
    private final AtomicInteger returned = new AtomicInteger();
    /** Whether commands wait for a leader instead of failing at once. Thread-safe. */
    private volatile boolean waitsForLeaders;
    /** Whether commands are forwarded to the leader even if other clients are redirected. Thread-safe. */
    private volatile boolean alwaysForwards;
    /** Whether the connection has a pub/sub subscription. Thread-safe; set by the state machine thread. */
    private volatile boolean subscribes;
    /** The connection's blocked command, if this node proposed it. Thread-safe; set by the state machine thread. */
    volatile @Nullable CommandId waiting;
    /**
     * The connection's forwarded command that is blocked at the leader. Thread-safe; set by the state machine thread.
     */
    volatile @Nullable Operation waitingAtLeader;
    /** The command that was blocked when the client left. Thread-safe; set by the connection's thread. */
    volatile @Nullable CommandId left;

    final OperationQueue queue = new OperationQueue();
    /** The number of {@link #returned} operations that the state machine thread has requeued. */
    int takenBack;
    /** The number of writes in the queue that have failed with {@code UNKNOWN}. */
    int unknownWrites;
    /** The bytes of buffered replies that wait for earlier replies; included in {@link Flow#held}. */
    long recordedBytes;
    /** The bytes of unflushed replies, as last counted by the reply scheduler. */
    long unflushed;
    /** The operations that need the replicator but wait behind earlier operations. */
    final ArrayDeque<Operation> departing = new ArrayDeque<>();
    /**
     * The number of groups of forwarded commands whose outcome is open after a leader change. No command is dispatched
     * until this number is 0.
     */
    int undecided;
    /** The dispatched command that holds back all later commands; null if no command does. */
    private @Nullable Operation holder;
    /** The number of reads that can't see later commands, because they are answered or forwarded. */
    long readsSettled;
    /** The number of nested preparations that led to this connection's command. Set before the command is submitted. */
    int preparations;
    /** The highest log index that a reply has reflected. Later replies never use an older state. */
    long highestIndexShown;
    /** Whether the last read timed out. Pipelined reads that have waited as long then time out together with it. */
    boolean gaveUp;
    /** The time at which the last timed-out read started to wait. */
    long gaveUpSince;
    /** Whether the connection will be processed at the end of the current batch. */
    boolean touched;
    /** Whether the connection waits for more entries to be applied, or for a leader. */
    boolean blocked;

    /** Whether the connection receives pushed messages in addition to replies. */
    private boolean listens;
    /** Whether replies were written since the last flush. */
    private boolean unsent;

    /** Whether a command's reply was omitted, so that no further reply may be sent while the connection closes. */
    private boolean hasHungUp;

    /** The tasks to run when the replies written since the last flush have been sent. */
    private final List<Runnable> afterSending = new ArrayList<>();

    private int answered;
    private long answeredBytes;

    ReplyQueue(ClientConnection connection, Flow flow, long number, long term) {
        this.connection = connection;
        this.flow = flow;
        this.number = number;
        this.term = term;
        this.guard = ReplyGuard.ofConnection(this::abort);
    }

    // ---- thread-safe methods

    /** Records that the client has disconnected. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    void endInput() {
        inputEnded = true;
    }

    /** Whether the client has disconnected or closed its sending side. */
    boolean isLeaving() {
        return closed || inputEnded;
    }

    long publishedIndex() {
        return publishedIndex;
    }

    /**
     * Returns the connection's blocked command, whether it was proposed locally or forwarded; null if no command is
     * blocked or the leader has not sent the command's id.
     */
    @Nullable
    CommandId waitingAnywhere() {
        Operation atLeader = waitingAtLeader;
        return atLeader == null ? waiting : atLeader.waiting;
    }

    /** Makes commands wait for a limited time when no leader is known, instead of failing at once. */
    void waitForLeaders() {
        waitsForLeaders = true;
    }

    boolean waitsForLeaders() {
        return waitsForLeaders;
    }

    /** Makes this connection's commands be forwarded to the leader even if other clients are redirected. */
    void alwaysForward() {
        alwaysForwards = true;
    }

    /** Whether this connection's commands are currently forwarded to the leader. */
    boolean isForwardedBy(Replicator replicator) {
        return alwaysForwards ? replicator.canForward() : replicator.forwards();
    }

    /** Whether the connection has a pub/sub subscription, which forbids most commands in RESP2. */
    boolean subscribes() {
        return subscribes;
    }

    /** Records that this many operations are being handed to the state machine thread for dispatch. */
    void willDepart(int count) {
        departs.addAndGet(count);
    }

    boolean hasDeparting() {
        return departs.get() > 0;
    }

    /**
     * Records that an operation is about to be returned to the state machine thread, which will dispatch it again. The
     * order of the two increments matters: a thread that sees the new {@link #returned} count also sees that later
     * operations must go through the state machine thread.
     */
    void willReturn() {
        departs.incrementAndGet();
        returned.incrementAndGet();
    }

    /** Returns the number of returned operations. Call this method before {@link #hasDeparting}. */
    int returned() {
        return returned.get();
    }

    // ---- methods for the thread that currently may write replies

    ReplyGuard guard() {
        return guard;
    }

    /** Closes the connection at once, for example because its replies would not match its commands. */
    void abort() {
        connection.close();
    }

    /**
     * Writes a reply with a function that has direct access to the sink. An exception from the function becomes an
     * error reply.
     */
    void write(ReplySink sink, Consumer<ReplySink> respond) {
        int mark = sink.mark();
        try {
            respond.accept(sink);
        } catch (Throwable e) {
            sink.rewind(mark);
            sink.error(Faults.inReply("a command", e));
        }
    }

    void flush() {
        publishedIndex = highestIndexShown;
        try {
            connection.flush();
            if (!afterSending.isEmpty()) {
                afterSending.forEach(connection::whenSent);
                afterSending.clear();
            }
        } catch (RuntimeException e) {
            LOG.warn("can't send replies to {}; closing its connection", connection.remote(), e);
            abort();
        }
    }

    // ---- methods for the state machine thread

    /** Closes the connection instead of sending a reply. */
    void hangUp() {
        hasHungUp = true;
        abort();
    }

    /** Returns the sink for replies; null once the client has disconnected. */
    @Nullable
    ReplySink sink() {
        return closed || hasHungUp ? null : connection.replies();
    }

    /**
     * Whether no operation may be dispatched until an earlier command has its result. Having the result is enough,
     * because the reply may still wait for an earlier read that was returned and must be dispatched again.
     */
    boolean isHeldBack() {
        return undecided > 0 || (holder != null && !holder.isDecided());
    }

    /**
     * Records a dispatched operation. If the operation holds back later operations, they go through the state machine
     * thread until it is answered.
     */
    void holdBack(Operation sent) {
        if (sent.holdsBack && sent.state != Operation.State.GONE) {
            if (holder == null) {
                departs.incrementAndGet();
            }
            holder = sent;
        }
    }

    /**
     * Removes and returns the operation that holds back later operations. That operation still counts as undispatched.
     */
    @Nullable
    Operation takeHolder() {
        Operation taken = holder;
        holder = null;
        return taken;
    }

    /** Stops an operation from holding back later operations, because it was answered or returned. */
    void release(Operation sent) {
        if (sent == holder) {
            holder = null;
            departs.decrementAndGet();
        }
    }

    /** Records that this many operations have been dispatched or answered. */
    void departed(int count) {
        departs.addAndGet(-count);
    }

    /** Writes a message that is not a reply, after the last reply. */
    void push(ReplySink sink, Consumer<ReplySink> message) {
        unsent = true;
        write(sink, message);
    }

    /**
     * Sets whether the connection receives pushed messages. While it does, the connection's thread never writes to it.
     *
     * @param now whether the connection has a subscription or is a {@code MONITOR} client
     * @param subscribes whether the connection has a pub/sub subscription
     */
    void listens(boolean now, boolean subscribes) {
        this.subscribes = subscribes;
        if (now != listens) {
            listens = now;
            if (now) {
                flow.begin(1);
            } else {
                flow.end(1, 0);
            }
        }
    }

    /** Runs a task, on any thread, once the last written reply has left the process. */
    void whenSent(Runnable task) {
        afterSending.add(task);
    }

    /** Whether a task of {@link #whenSent} waits for the next flush. */
    boolean awaitsSending() {
        return !afterSending.isEmpty();
    }

    /** Removes the answered operation at the head of the queue. */
    void pop() {
        Operation head = queue.head();
        if (head != null) {
            answered++;
            unsent = true;
            answeredBytes += head.cost;
            if (head.recorded != null) {
                answeredBytes += head.recorded.cost();
                recordedBytes -= head.recorded.cost();
            }
            if (head.kind == Operation.Kind.READ && !head.settled) {
                readsSettled++;
            }
            if (head.outcomeUnknown) {
                unknownWrites--;
            }
            release(head);
            queue.pop();
        }
    }

    /** Returns the maximum length of a reply that has to be buffered behind earlier replies. */
    long roomForReply() {
        return flow.roomForReply(recordedBytes);
    }

    /**
     * Charges a buffered reply to the memory budget.
     *
     * @return false if the budget has too little memory for the reply
     */
    boolean recorded(RecordedReply reply) {
        long cost = reply.cost();
        if (!flow.hold(cost)) {
            return false;
        }
        recordedBytes += cost;
        return true;
    }

    /**
     * Whether the next command may be answered. The commands of a client that does not read its replies wait, unless
     * pending commands take more than half of the memory budget.
     */
    boolean mayGoOn() {
        return closed || connection.isWritable() || flow.isTight();
    }

    /** Returns the bytes of replies that are written but not flushed. */
    long unflushedBytes() {
        return closed ? 0 : connection.replies().mark();
    }

    /** Flushes the replies that were written since the last flush. */
    void flushReplies() {
        unflushed = 0;
        if (unsent && !closed) {
            unsent = false;
            flush();
        }
    }

    /**
     * Handles a blocked command at the head of the queue. If a follower forwarded the command, the follower is
     * notified. Otherwise a half-closed connection is closed, because an element popped for a departed client would be
     * lost.
     */
    void headWaits() {
        Operation head = queue.head();
        if (connection instanceof RemoteConnection remote && head != null && head.waiting != null) {
            remote.waits(head.waiting.packed());
        } else if (inputEnded) {
            abort();
        }
    }

    /**
     * Flushes the replies and releases the memory of the answered operations. After that, the connection's thread may
     * write again.
     */
    void finishTurn() {
        flushReplies();
        if (answered == 0) {
            return;
        }
        long bytes = answeredBytes;
        int count = answered;
        answered = 0;
        answeredBytes = 0;
        flow.end(count, bytes);
    }

    /**
     * Recomputes this queue's share of {@link Flow#held} from the pending operations. For tests that run the node on
     * one thread.
     */
    long heldBytesAnew() {
        return answeredBytes + bytesFrom(queue.head());
    }

    static long bytesFrom(@Nullable Operation oldest) {
        long bytes = 0;
        for (Operation each = oldest; each != null; each = each.next) {
            RecordedReply recorded = each.recorded;
            bytes += Math.max(Operation.OVERHEAD, each.cost) + (recorded == null ? 0 : recorded.cost());
        }
        return bytes;
    }

    @Override
    public String toString() {
        return connection.remote();
    }
}
