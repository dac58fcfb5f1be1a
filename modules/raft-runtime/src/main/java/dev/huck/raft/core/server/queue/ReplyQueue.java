package dev.huck.raft.core.server.queue;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import dev.huck.raft.core.engine.reply.ExactlyOneReplyGuard;
import dev.huck.raft.core.engine.reply.OutputRecorder;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.engine.reply.RecordedReply;
import dev.huck.raft.core.platform.jvm.ConnectionBackpressure;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.server.machine.CommandPosition;
import dev.huck.raft.core.server.request.ForwardedConnection;
import dev.huck.raft.core.server.request.Proposer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the unanswered operations of one connection, and sends their replies. State machine thread only, unless stated
 * otherwise.
 */
public final class ReplyQueue {
    private static final Logger LOG = EngineLogger.of(ReplyQueue.class);
    /**
     * Replies are flushed before the end of a batch once they exceed this many bytes, because no other limit counts
     * unflushed replies.
     */
    public static final int FLUSH_THRESHOLD_BYTES = 64 << 10;

    /** The receiver of the replies. Thread-safe; set by the thread that currently may write replies. */
    private volatile ClientConnection connection;

    public final ConnectionBackpressure backpressure;
    /** The connection's number, which is unique until the node restarts. Thread-safe. */
    public final long number;
    /**
     * The only term in which a forwarded client's commands may be executed on this node; 0 for any term. Thread-safe.
     */
    public final long term;

    /** Used by whichever thread currently may write replies. */
    private final ExactlyOneReplyGuard guard;
    /** Whether the client has disconnected. Thread-safe; set by the connection's thread. */
    private volatile boolean closed;
    /**
     * Whether the client has closed its sending side, and so may be gone. Thread-safe; set by the connection's thread.
     */
    private volatile boolean inputEnded;
    /** The highest log index that a flushed reply has reflected. Thread-safe. */
    private volatile long publishedIndex;
    /** The number of operations that the state machine thread still has to dispatch. Thread-safe. */
    private final AtomicInteger undispatchedCount = new AtomicInteger();
    /** The number of operations that the replicator has returned. Thread-safe. */
    private final AtomicInteger returned = new AtomicInteger();
    /** Whether commands wait for a leader instead of failing at once. Thread-safe. */
    private volatile boolean waitsForLeaders;
    /** Whether commands are forwarded to the leader even if other clients are redirected. Thread-safe. */
    private volatile boolean alwaysForwards;
    /** The only term in which the commands of a leader task may be replicated; 0 for other clients. Thread-safe. */
    private volatile long fencingTerm;
    /** Whether the connection has a pub/sub subscription. Thread-safe; set by the state machine thread. */
    private volatile boolean subscribes;
    /** The connection's blocked command, if this node proposed it. Thread-safe; set by the state machine thread. */
    public volatile @Nullable CommandPosition blockedCommand;
    /**
     * The connection's forwarded command that is blocked at the leader. Thread-safe; set by the state machine thread.
     */
    public volatile @Nullable QueuedClientCommand blockedAtLeader;
    /** The command that was blocked when the client left. Thread-safe; set by the connection's thread. */
    public volatile @Nullable CommandPosition blockedWhenClientLeft;

    public final ClientCommandQueue queue = new ClientCommandQueue();
    /** The number of {@link #returned} operations that the state machine thread has requeued. */
    public int requeuedCount;
    /** The number of writes in the queue that have failed with {@code UNKNOWN}. */
    public int unknownWrites;
    /** The bytes of buffered replies that wait for earlier replies; included in {@link ConnectionBackpressure#reservedBytes}. */
    public long recordedBytes;
    /** The bytes of unflushed replies, as last counted by the reply scheduler. */
    public long unflushed;
    /** The operations that need the replicator but wait behind earlier operations. */
    public final ArrayDeque<QueuedClientCommand> undispatched = new ArrayDeque<>();
    /**
     * The number of groups of forwarded commands whose outcome is open after a leader change. No command is dispatched
     * until this number is 0.
     */
    public int unresolvedGroups;
    /** The dispatched command that holds back all later commands; null if no command does. */
    private @Nullable QueuedClientCommand holder;
    /** The number of unanswered operations that the leader runs for a proxy client. */
    private int proxied;

    /** The number of reads that can't see later commands, because they are answered or forwarded. */
    public long isolatedReads;
    /** The number of nested preparations that led to this connection's command. Set before the command is submitted. */
    public int preparationDepth;
    /** The highest log index that a reply has reflected. Later replies never use an older state. */
    public long highestIndexShown;
    /** Whether the last read timed out. Pipelined reads that have waited as long then time out together with it. */
    public boolean lastReadTimedOut;
    /** The time at which the last timed-out read started to wait. */
    public long timedOutReadSince;
    /** Whether the connection will be processed at the end of the current batch. */
    public boolean touched;
    /** Whether the connection waits for more entries to be applied, or for a leader. */
    public boolean isDeferred;

    /** Whether the connection receives pushed messages in addition to replies. */
    private boolean receivesPushes;
    /** Whether replies were written since the last flush. */
    private boolean unsent;

    /** Whether a command's reply was omitted, so that no further reply may be sent while the connection closes. */
    private boolean hasHungUp;

    /** The tasks to run when the replies written since the last flush have been sent. */
    private final List<Runnable> afterSending = new ArrayList<>();

    private int answered;
    private long answeredBytes;

    public ReplyQueue(ClientConnection connection, ConnectionBackpressure backpressure, long number, long term) {
        this.connection = connection;
        this.backpressure = backpressure;
        this.number = number;
        this.term = term;
        this.guard = ExactlyOneReplyGuard.ofConnection(this::abort);
    }

    // ---- thread-safe methods

    /** Records that the client has disconnected. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    public void endInput() {
        inputEnded = true;
    }

    /** Whether the client has disconnected or closed its sending side. */
    public boolean isLeaving() {
        return closed || inputEnded;
    }

    public long publishedIndex() {
        return publishedIndex;
    }

    /**
     * Returns the connection's blocked command, whether it was proposed locally or forwarded; null if no command is
     * blocked or the leader has not sent the command's id.
     */
    public @Nullable CommandPosition blockedCommandAnywhere() {
        QueuedClientCommand atLeader = blockedAtLeader;
        return atLeader == null ? blockedCommand : atLeader.blockedAs();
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

    /** Whether the connection has a pub/sub subscription, which forbids most commands in RESP2. */
    public boolean subscribes() {
        return subscribes;
    }

    /** Records that this many operations are being handed to the state machine thread for dispatch. */
    public void addUndispatched(int count) {
        undispatchedCount.addAndGet(count);
    }

    public boolean hasUndispatched() {
        return undispatchedCount.get() > 0;
    }

    /**
     * Records that an operation is about to be returned to the state machine thread, which will dispatch it again. The
     * order of the two increments matters: a thread that sees the new {@link #returned} count also sees that later
     * operations must go through the state machine thread.
     */
    void willReturn() {
        undispatchedCount.incrementAndGet();
        returned.incrementAndGet();
    }

    /** Returns the number of returned operations. Call this method before {@link #hasUndispatched}. */
    public int returned() {
        return returned.get();
    }

    // ---- methods for the thread that currently may write replies

    public ClientConnection connection() {
        return connection;
    }

    /** Sends what has been written, and lets another receiver get all further replies. */
    public void redirect(ClientConnection receiver) {
        flush();
        connection = receiver;
    }

    public ExactlyOneReplyGuard guard() {
        return guard;
    }

    /** Returns the message of the last reply if that reply is an error, and otherwise null. */
    public @Nullable String lastError() {
        return closed ? null : connection.replies().lastError();
    }

    /** Closes the connection at once, for example because its replies would not match its commands. */
    public void abort() {
        connection.close();
    }

    /**
     * Writes a reply with a function that has direct access to the sink. An exception from the function becomes an
     * error reply.
     */
    public void write(ReplySink sink, Consumer<ReplySink> respond) {
        int mark = sink.mark();
        try {
            respond.accept(sink);
        } catch (Throwable e) {
            sink.rewind(mark);
            sink.error(ApplicationErrors.inReply("a command", e));
        }
    }

    public void flush() {
        publishedIndex = highestIndexShown;
        try {
            if (!afterSending.isEmpty() && connection.replies() instanceof OutputRecorder recorder) {
                // The checks travel with the replies, because the client may leave the group once it has those.
                afterSending.forEach(task -> recorder.add(RecordedOutput.deliveryCheck(task)));
                afterSending.clear();
            }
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
    public void hangUp() {
        hasHungUp = true;
        abort();
    }

    /** Returns the sink for replies; null once the client has disconnected. */
    public @Nullable ReplySink sink() {
        return closed || hasHungUp ? null : connection.replies();
    }

    /**
     * Whether no operation may be dispatched until an earlier command has its result. Having the result is enough,
     * because the reply may still wait for an earlier read that was returned and must be dispatched again.
     */
    public boolean isHeldBack() {
        return unresolvedGroups > 0 || (holder != null && !holder.isDecided());
    }

    /**
     * Records a dispatched operation. If the operation holds back later operations, they go through the state machine
     * thread until it is answered.
     */
    public void holdBack(QueuedClientCommand sent) {
        if (sent.holdsBackLater && sent.state() != QueuedClientCommand.OperationState.GONE) {
            if (holder == null) {
                undispatchedCount.incrementAndGet();
            }
            holder = sent;
        }
    }

    /**
     * Removes and returns the operation that holds back later operations. That operation still counts as undispatched.
     */
    public @Nullable QueuedClientCommand takeHolder() {
        QueuedClientCommand taken = holder;
        holder = null;
        return taken;
    }

    /** Stops an operation from holding back later operations, because it was answered or returned. */
    public void release(QueuedClientCommand sent) {
        if (sent == holder) {
            holder = null;
            undispatchedCount.decrementAndGet();
        }
    }

    /**
     * Counts the operations that the leader runs for a proxy client. Until they are answered, later operations go through the state machine
     * thread.
     */
    void addProxied(int count) {
        undispatchedCount.addAndGet(count);
        proxied += count;
    }

    public boolean hasProxied() {
        return proxied > 0;
    }

    /** Records that this many operations have been dispatched or answered. */
    public void removeUndispatched(int count) {
        undispatchedCount.addAndGet(-count);
    }

    /** Writes a message that is not a reply, after the last reply. */
    public void push(ReplySink sink, Consumer<ReplySink> message) {
        unsent = true;
        if (sink instanceof OutputRecorder recorder) {
            recorder.push(() -> write(sink, message));
        } else {
            write(sink, message);
        }
    }

    /**
     * Sets whether the connection receives pushed messages. While it does, the connection's thread never writes to it.
     *
     * @param now whether the connection has a subscription or is a {@code MONITOR} client
     * @param subscribes whether the connection has a pub/sub subscription
     */
    public void receivesPushes(boolean now, boolean subscribes) {
        this.subscribes = subscribes;
        if (now != receivesPushes) {
            receivesPushes = now;
            if (now) {
                backpressure.begin(1);
            } else {
                backpressure.end(1, 0);
            }
        }
    }

    /** Runs a task, on any thread, once the last written reply has left the process. */
    public void whenSent(Runnable task) {
        afterSending.add(task);
    }

    /** Whether a task of {@link #whenSent} waits for the next flush. */
    public boolean awaitsSending() {
        return !afterSending.isEmpty();
    }

    /** Removes the answered operation at the head of the queue. */
    public void pop() {
        QueuedClientCommand head = queue.head();
        if (head != null) {
            answered++;
            unsent = true;
            answeredBytes += head.isReserved ? 0 : head.cost;
            if (head.recorded != null) {
                answeredBytes += head.recorded.cost();
                recordedBytes -= head.recorded.cost();
            }
            release(head);
            queue.pop();
        }
    }

    /** Returns the maximum length of a reply that has to be buffered behind earlier replies. */
    public long maxBufferedReplyBytes() {
        return backpressure.maxRecordedReplyBytes(recordedBytes);
    }

    /**
     * Charges a buffered reply to the memory budget.
     *
     * @return false if the budget has too little memory for the reply
     */
    public boolean chargeBufferedReply(RecordedReply reply) {
        long cost = reply.cost();
        if (!backpressure.tryReserve(cost)) {
            return false;
        }
        recordedBytes += cost;
        return true;
    }

    /**
     * Whether the next command may be answered. The commands of a client that does not read its replies wait, unless
     * pending commands take more than half of the memory budget.
     */
    public boolean canAnswerMore() {
        return closed || connection.isWritable() || backpressure.isMemoryLow();
    }

    /** Returns the bytes of replies that are written but not flushed. */
    public long unflushedBytes() {
        return closed ? 0 : connection.replies().mark();
    }

    /** Flushes the replies that were written since the last flush. */
    public void flushReplies() {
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
    public void onHeadBlocked() {
        QueuedClientCommand head = queue.head();
        CommandPosition blocked = head == null ? null : head.blockedAs();
        if (connection instanceof ForwardedConnection remote && blocked != null) {
            remote.notifyBlocked(blocked.packed());
        } else if (inputEnded) {
            abort();
        }
    }

    /**
     * Flushes the replies and releases the memory of the answered operations. After that, the connection's thread may
     * write again.
     */
    public void finishBatch() {
        flushReplies();
        if (answered == 0) {
            return;
        }
        long bytes = answeredBytes;
        int count = answered;
        answered = 0;
        answeredBytes = 0;
        backpressure.end(count, bytes);
    }

    /**
     * Recomputes this queue's share of {@link ConnectionBackpressure#reservedBytes} from the pending operations. For tests that run the node on
     * one thread.
     */
    public long recomputeHeldBytes() {
        return answeredBytes + bytesFrom(queue.head());
    }

    public static long bytesFrom(@Nullable QueuedClientCommand oldest) {
        long bytes = 0;
        for (QueuedClientCommand each = oldest; each != null; each = each.next) {
            RecordedReply recorded = each.recorded;
            bytes += (each.isReserved ? 0 : Math.max(QueuedClientCommand.OVERHEAD, each.cost))
                    + (recorded == null ? 0 : recorded.cost());
        }
        return bytes;
    }

    /** Returns the name that the client has set for its connection; empty for none. */
    String clientName() {
        return connection.name();
    }

    @Override
    public String toString() {
        return connection.remote();
    }
}
