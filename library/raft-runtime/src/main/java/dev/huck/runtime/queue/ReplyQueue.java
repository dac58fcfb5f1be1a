package dev.huck.runtime.queue;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.memory.ConnectionBackpressure;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.OutputRecorder;
import dev.huck.runtime.reply.RecordedOutput;
import dev.huck.runtime.reply.RecordedReply;
import dev.huck.runtime.request.ForwardedConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the unanswered operations of one connection, and sends their replies. State machine thread only, unless stated
 * otherwise. While no operation is in progress, the connection's thread may write replies instead.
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

    /** What the connection's thread has set. Thread-safe. */
    public final ClientStatus client = new ClientStatus();

    public final ClientCommandQueue queue = new ClientCommandQueue();
    public final DispatchState dispatch = new DispatchState();
    public final ReadState reads = new ReadState();

    /** Used by whichever thread currently may write replies. */
    private final ExactlyOneReplyGuard guard;
    /** The highest log index that a flushed reply has reflected. Thread-safe. */
    private volatile long publishedIndex;
    /** Whether the connection has a pub/sub subscription. Thread-safe; set by the state machine thread. */
    private volatile boolean subscribes;
    /** The connection's blocked command, if this node proposed it. Thread-safe; set by the state machine thread. */
    private volatile @Nullable CommandPosition blockedCommand;
    /**
     * The connection's forwarded command that is blocked at the leader. Thread-safe; set by the state machine thread.
     */
    private volatile @Nullable QueuedClientCommand blockedAtLeader;

    /** The bytes of buffered replies that wait for earlier replies; included in {@link ConnectionBackpressure#reservedBytes}. */
    private long recordedBytes;
    /** The bytes of unflushed replies, as last counted. */
    private long unflushed;

    /** Whether the connection will be processed at the end of the current batch. */
    private boolean touched;
    /** Whether the connection waits for more entries to be applied, or for a leader. */
    private boolean isDeferred;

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

    public long publishedIndex() {
        return publishedIndex;
    }

    public @Nullable CommandPosition blockedCommand() {
        return blockedCommand;
    }

    public @Nullable QueuedClientCommand blockedAtLeader() {
        return blockedAtLeader;
    }

    /**
     * Returns the connection's blocked command, whether it was proposed locally or forwarded; null if no command is
     * blocked or the leader has not sent the command's id.
     */
    public @Nullable CommandPosition blockedCommandAnywhere() {
        QueuedClientCommand atLeader = blockedAtLeader;
        return atLeader == null ? blockedCommand : atLeader.blockedAs();
    }

    /** Whether the connection has a pub/sub subscription, which forbids most commands in RESP2. */
    public boolean subscribes() {
        return subscribes;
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
        return client.isClosed() ? null : connection.replies().lastError();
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
        publishedIndex = reads.highestIndexShown();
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
        } catch (RuntimeException | OutOfMemoryError e) { // The transport may have run out of direct memory.
            LOG.warn("can't send replies to {}; closing its connection", connection.remote(), e);
            abort();
        }
    }

    // ---- methods for the state machine thread

    public void setBlockedCommand(@Nullable CommandPosition position) {
        blockedCommand = position;
    }

    public void setBlockedAtLeader(@Nullable QueuedClientCommand write) {
        blockedAtLeader = write;
    }

    /** Sets whether the connection will be processed at the end of the batch, and returns whether that is a change. */
    public boolean setTouched(boolean value) {
        boolean isChange = touched != value;
        touched = value;
        return isChange;
    }

    /** Sets whether the connection waits for entries or a leader, and returns whether that is a change. */
    public boolean setDeferred(boolean value) {
        boolean isChange = isDeferred != value;
        isDeferred = value;
        return isChange;
    }

    /** Closes the connection instead of sending a reply. */
    public void hangUp() {
        hasHungUp = true;
        abort();
    }

    /** Returns the sink for replies; null once the client has disconnected. */
    public @Nullable ReplySink sink() {
        return client.isClosed() || hasHungUp ? null : connection.replies();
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

    /** Runs a task, on any thread, if the client is still connected once the replies so far have left the process. */
    public void probe(Runnable task) {
        whenSent(task);
        flush();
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
            answeredBytes += head.isReserved() ? 0 : head.cost();
            if (head.recorded() != null) {
                answeredBytes += head.recorded().cost();
                recordedBytes -= head.recorded().cost();
            }
            dispatch.release(head);
            queue.pop();
        }
    }

    /** Returns the bytes of the buffered replies that wait for earlier replies. */
    public long bufferedReplyBytes() {
        return recordedBytes;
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
        return client.isClosed() || connection.isWritable() || backpressure.isMemoryLow();
    }

    /** Counts the replies that are written but not flushed, and returns by how many bytes they have grown. */
    public long countUnflushed() {
        long before = unflushed;
        unflushed = client.isClosed() ? 0 : connection.replies().mark();
        return unflushed - before;
    }

    /** Returns the bytes of unflushed replies, as last {@linkplain #countUnflushed counted}. */
    public long unflushedBytes() {
        return unflushed;
    }

    /** Flushes the replies that were written since the last flush. */
    public void flushReplies() {
        unflushed = 0;
        if (unsent && !client.isClosed()) {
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
        } else if (client.hasInputEnded()) {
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
        for (QueuedClientCommand each = oldest; each != null; each = each.next()) {
            RecordedReply recorded = each.recorded();
            bytes += (each.isReserved() ? 0 : Math.max(QueuedClientCommand.OVERHEAD, each.cost()))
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
