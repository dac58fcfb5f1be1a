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
 * The operations of one connection that are not answered yet, and the sending of their replies. Machine stage only,
 * unless stated otherwise.
 */
public final class ReplyQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ReplyQueue.class);
    /**
     * Replies are flushed before the end of the batch or turn after this many bytes: no other limit counts them until
     * then.
     */
    static final int FLUSHED_AT = 64 << 10;

    private final ClientConnection connection;
    final Flow flow;
    /** Unique among the connections of this run of the node. Thread-safe. */
    final long number;
    /** The only term in which its commands may be executed here; 0 for any. Thread-safe. */
    final long term;

    /** Used by the thread that may write replies. */
    private final ReplyGuard guard;
    /** Thread-safe; set by the connection's thread. */
    private volatile boolean closed;
    /** Thread-safe; set by the connection's thread: whether the client sends no more, and so may be gone. */
    private volatile boolean inputEnded;
    /** Thread-safe: the highest index that replies have reflected. */
    private volatile long publishedIndex;
    /** Thread-safe: the number of operations that this stage still has to send on. */
    private final AtomicInteger departs = new AtomicInteger();
    /** Thread-safe: how many operations the loop has given back. */
    private final AtomicInteger returned = new AtomicInteger();
    /** Thread-safe. */
    private volatile boolean waitsForLeaders;
    /** Thread-safe. */
    private volatile boolean alwaysForwards;
    /** Thread-safe; set by the machine stage. */
    private volatile boolean subscribes;
    /** Thread-safe; set by the machine stage: its command that waits for others. */
    volatile @Nullable CommandId waiting;
    /** Thread-safe; set by the machine stage: its command that waits for others at the leader, which is another node. */
    volatile @Nullable Operation waitingAtLeader;
    /** Thread-safe; set by the connection's thread: the command that was waiting when the client left. */
    volatile @Nullable CommandId left;

    final OperationQueue queue = new OperationQueue();
    /** How many of {@link #returned} have arrived at this stage. */
    int takenBack;
    /** Writes in the queue that were answered with {@code UNKNOWN} and are not removed yet. */
    int unknownWrites;
    /** Bytes of replies that wait for their turn; included in {@link Flow#held}. */
    long recordedBytes;
    /** Bytes of replies written in this turn and not flushed, as last seen by {@link Answers}. */
    long unflushed;
    /** Operations for the loop or the leader that wait for earlier ones. */
    final ArrayDeque<Operation> departing = new ArrayDeque<>();
    /** How many times its commands wait until it is known what became of those that the last leader had. */
    int undecided;
    /** A command that was sent on and holds back those after it; null for none. */
    private @Nullable Operation holder;
    /** Reads that can't see later commands any more: they are answered or forwarded. */
    long readsSettled;
    /** How many preparations in a row led to this connection's command. Set before the first one. */
    int preparations;
    /** Replies are never based on an older state than this. */
    long highestIndexShown;
    /** Whether the last read was given up; reads that have waited as long are then given up with it. */
    boolean gaveUp;
    /** When that read started to wait. */
    long gaveUpSince;
    /** Whether it is processed at the end of the turn. */
    boolean touched;
    /** Whether it waits for the machine to apply more. */
    boolean blocked;

    /** Whether the connection gets more than replies. */
    private boolean listens;
    /** Whether there are replies since the last flush. */
    private boolean unsent;

    /** Whether a command got no reply, so that none may follow while the connection closes. */
    private boolean hasHungUp;

    /** What has to know when the replies since the last flush have been sent. */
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

    // ---- thread-safe

    /** The client is gone. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    void endInput() {
        inputEnded = true;
    }

    /** Whether the client sends no more. */
    boolean isLeaving() {
        return closed || inputEnded;
    }

    long publishedIndex() {
        return publishedIndex;
    }

    /** Its command that waits for others, here or at the leader; null if there is none, or the leader has not named it. */
    @Nullable
    CommandId waitingAnywhere() {
        Operation atLeader = waitingAtLeader;
        return atLeader == null ? waiting : atLeader.waiting;
    }

    /** From now on, commands wait a while for a leader if there is none, instead of being refused. */
    void waitForLeaders() {
        waitsForLeaders = true;
    }

    boolean waitsForLeaders() {
        return waitsForLeaders;
    }

    /** From now on, its commands are forwarded to the leader even if those of others are not. */
    void alwaysForward() {
        alwaysForwards = true;
    }

    /** Whether its commands go to another node at the moment. */
    boolean isForwardedBy(Replicator replicator) {
        return alwaysForwards ? replicator.canForward() : replicator.forwards();
    }

    /** Whether it subscribes to channels, after which RESP2 has no room for most replies. */
    boolean subscribes() {
        return subscribes;
    }

    /** This many operations are handed to this stage to be sent on. */
    void willDepart(int count) {
        departs.addAndGet(count);
    }

    boolean hasDeparting() {
        return departs.get() > 0;
    }

    /**
     * An operation is about to be given back to the machine stage, which will send it on again. The order matters: a thread that
     * sees the new {@link #returned} also sees that later operations have to go through that stage.
     */
    void willReturn() {
        departs.incrementAndGet();
        returned.incrementAndGet();
    }

    /** How many operations were given back. To be read before {@link #hasDeparting}. */
    int returned() {
        return returned.get();
    }

    // ---- the thread that may write replies

    ReplyGuard guard() {
        return guard;
    }

    /** Closes the connection, because its replies are out of step. */
    void abort() {
        connection.close();
    }

    /** Writes a reply by a function that has direct access to the sink. An exception becomes an error reply. */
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

    // ---- the machine stage

    /** Closes the connection in place of a reply. */
    void hangUp() {
        hasHungUp = true;
        abort();
    }

    /** Returns the receiver of replies; null once the client is gone. */
    @Nullable
    ReplySink sink() {
        return closed || hasHungUp ? null : connection.replies();
    }

    /**
     * Whether nothing can be sent on until an earlier command is answered. Once it is, its reply may still have to wait for that
     * of a read before it, which was given back and has to be sent on again.
     */
    boolean isHeldBack() {
        return undecided > 0 || (holder != null && !holder.isDecided());
    }

    /** An operation has been sent on. If it holds back later ones, those go through this stage until it is answered. */
    void holdBack(Operation sent) {
        if (sent.holdsBack && sent.state != Operation.State.GONE) {
            if (holder == null) {
                departs.incrementAndGet();
            }
            holder = sent;
        }
    }

    /** Returns what holds back later operations, and lets it do so no longer. It still counts as departing. */
    @Nullable
    Operation takeHolder() {
        Operation taken = holder;
        holder = null;
        return taken;
    }

    /** An operation that was sent on is back. */
    void release(Operation sent) {
        if (sent == holder) {
            holder = null;
            departs.decrementAndGet();
        }
    }

    /** This many operations have been sent on or answered. */
    void departed(int count) {
        departs.addAndGet(-count);
    }

    /** Writes something that is no reply, after the last one. */
    void push(ReplySink sink, Consumer<ReplySink> message) {
        unsent = true;
        write(sink, message);
    }

    /**
     * Sets whether the connection gets more than replies; then its own thread never writes.
     *
     * @param now whether it does
     * @param subscribes whether it subscribes to anything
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

    /** Runs a task, on any thread, once the reply that was written last has left the process. */
    void whenSent(Runnable task) {
        afterSending.add(task);
    }

    /** Whether a task of {@link #whenSent} waits for the next flush. */
    boolean awaitsSending() {
        return !afterSending.isEmpty();
    }

    /** Removes the answered head of the queue. */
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

    /** The maximum length of a reply that has to wait for its turn. */
    long roomForReply() {
        return flow.roomForReply(recordedBytes);
    }

    /**
     * Keeps a reply until its turn.
     *
     * @return false if there is no longer enough memory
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
     * Whether the next command may be answered. Those of a client that doesn't read its replies wait, as long as all that waits
     * leaves half of the memory to others.
     */
    boolean mayGoOn() {
        return closed || connection.isWritable() || flow.isTight();
    }

    /** Bytes of replies written but not flushed. */
    long unflushedBytes() {
        return closed ? 0 : connection.replies().mark();
    }

    /** Sends what was written since the last flush. */
    void flushReplies() {
        unflushed = 0;
        if (unsent && !closed) {
            unsent = false;
            flush();
        }
    }

    /**
     * The head of the queue waits for others. If its client is another node's, that one is told. What it waits for would be
     * lost if it went to a client that is gone.
     */
    void headWaits() {
        Operation head = queue.head();
        if (connection instanceof RemoteConnection remote && head != null && head.waiting != null) {
            remote.waits(head.waiting.packed());
        } else if (inputEnded) {
            abort();
        }
    }

    /** Ends a turn in which something was answered. Sends the replies; then the connection's thread may write again. */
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
     * This queue's part of {@link Flow#held}, recalculated from what waits. For tests that run the node in one thread.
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
