package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.machine.DeliveryListener;
import dev.huck.raft.core.machine.RecordingApplier;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.RecordedReply;
import dev.huck.raft.core.session.CommandId;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command in progress, in its connection's queue until its reply is written. Created by the connection's thread;
 * afterwards each field belongs to the stage named in its comment.
 */
public final class Operation implements Request {
    /** Approximate memory of the object itself with a short reply, so that empty commands are not free. */
    static final int OVERHEAD = 384;

    /** What a command needs. */
    public enum Kind {
        /** An entry in the log. */
        WRITE,
        /** A sufficiently recent state. */
        READ,
        /** Only its turn. */
        LOCAL
    }

    /** Its progress. */
    enum State {
        /** In the loop, or in a stage that will complete it. */
        WAITING,
        /** May run in its turn; a read also waits until its index is applied. */
        READY,
        /** The reply is an error. */
        FAILED,
        /** Ran before its turn; the reply is recorded. */
        DONE,
        /** Answered and removed from the queue. */
        GONE
    }

    public final ReplyQueue replies;
    public final Kind kind;
    /** The command of a write or read; null once answered. */
    @Nullable
    public Command command;
    /** Reads only. */
    public final @Nullable Consistency consistency;
    /** Reads only: the maximum age of the state, in nanoseconds; below 0 for no limit. */
    final long maxStale;
    /** Reads only: the index that must be applied, at any consistency. */
    public final long minIndex;
    /**
     * Its memory in bytes. Set by the connection's thread until the operation is visible to the machine stage, then
     * constant.
     */
    public long cost = OVERHEAD;

    /** From the routing pass: writes the reply of a write, or of a read with a query. */
    @Nullable
    Responder<Object> responder;

    /** Reads only; bound to the machine instance that routed it. */
    @Nullable
    Query<Object> query;

    /** Query and reply in one function, and its argument. */
    @Nullable
    ReadHandler reader;

    @Nullable
    Command argument;

    /** Starts the asynchronous work of a local operation, once everything before it is answered. */
    @Nullable
    Supplier<CompletionStage<Consumer<Reply>>> starter;

    /** The next one in the queue. */
    volatile @Nullable Operation next;

    /** Machine stage: writes the reply of a local operation. */
    @Nullable
    Consumer<ReplySink> local;

    /** Machine stage. */
    State state;

    /** Machine stage: the read index. */
    long index;

    /** Machine stage: the term at which a read was admitted under a lease. */
    long term;

    /** The number of earlier reads on its connection. Set when it is queued. */
    long readsBefore;

    /** Whether it is forwarded to the leader instead of this node's own core. Machine stage, then loop. */
    public boolean forward;

    /** The command to forward, as the operation may be answered before it is sent. Machine stage, then loop. */
    @Nullable
    public Command outgoing;

    /** By which the node of its client recognizes a write in the log that is forwarded, or may wait. Machine stage, then loop. */
    @Nullable
    Origin origin;

    /** Set before it is queued, and by the machine stage before it is sent again. */
    long rank = NO_RANK;

    /** Machine stage: what {@link ForwardedWrites} had seen when it was sent. */
    long sentIn;

    /** Machine stage: whether a read can no longer see any later command. */
    boolean settled;

    /**
     * How many operations of its connection had been given back, and were submitted again before it. Set when it is
     * submitted.
     */
    int order;

    /** Machine stage, then loop: whether it has waited for a leader for long enough. */
    boolean isOverdue;

    /** Machine stage: whether {@link #takenAt} is set for a write. */
    boolean isTaken;

    /** Machine stage: whether it has been sent on, and is not back. */
    boolean isSent;

    /** Machine stage: whether it was given back. */
    boolean wasReturned;

    /** Reads only: whether they depend on who has sent them, which no other node knows. Set before it is queued. */
    boolean isPersonal;

    /** When a read arrived, in nanoseconds, set when it is queued; for a write, when it was ready to be sent on. */
    long takenAt;

    /** When its batch arrived, in nanoseconds. Set when it is queued. */
    long arrivedAt;

    /** Machine stage: whether the state was too old for a read, and since when it counts as waiting. */
    boolean early;

    long earlyAt;

    /** Machine stage: the error of a failed one. */
    @Nullable
    String error;

    /** Machine stage: a failed write that may still take effect. */
    boolean outcomeUnknown;

    /** Machine stage: the reply, if it ran before its turn. */
    @Nullable
    RecordedReply recorded;

    /** Whether commands after it on its connection have to wait until it is answered. */
    boolean holdsBack;

    /** Machine stage: whether a read has had its time written to the log. */
    boolean isTimed;

    /** Machine stage: told when the client of a command that is being prepared leaves. */
    Runnable leaves = () -> {};

    /** Machine stage: whether its client has left, and the leader is told. */
    boolean abandoned;

    /** Machine stage: whether it is known that the machine's reply does not reach the client. */
    boolean isOrphan;

    /** Machine stage: to be told when the machine's reply is passed on. */
    @Nullable
    DeliveryListener receipt;

    /** Machine stage: the place in the log of a write that waits for others; null for any other. */
    @Nullable
    CommandId waiting;

    /** Machine stage: whether it has begun to wait for others, under any leader. */
    boolean hasWaited;

    /** Machine stage: whether a forwarded one waits for others. */
    boolean waitsAtLeader;

    /** Machine stage: whether it has waited in vain under an earlier leader, and is about to be sent to the next. */
    boolean isReleased;

    /** The machine instance that routed a read. */
    final int epoch;

    private Operation(
            ReplyQueue replies,
            Kind kind,
            State state,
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

    static Operation write(ReplyQueue replies, Command command, RecordingApplier routed) {
        return new Operation(replies, Kind.WRITE, State.WAITING, command, null, -1, 0, routed, null, null, 0);
    }

    public static Operation read(
            ReplyQueue replies,
            Command command,
            Consistency consistency,
            long maxStale,
            long minIndex,
            RecordingApplier routed,
            int epoch) {
        // A stale read needs no confirmation, only its turn.
        State state = consistency == Consistency.LOW ? State.READY : State.WAITING;
        return new Operation(
                replies, Kind.READ, state, command, consistency, maxStale, minIndex, routed, null, null, epoch);
    }

    static Operation local(ReplyQueue replies, Consumer<ReplySink> answer) {
        return new Operation(replies, Kind.LOCAL, State.READY, null, null, -1, 0, null, answer, null, 0);
    }

    static Operation deferred(ReplyQueue replies, Supplier<CompletionStage<Consumer<Reply>>> starter) {
        return new Operation(replies, Kind.LOCAL, State.READY, null, null, -1, 0, null, null, starter, 0);
    }

    @Override
    public boolean isWrite() {
        return kind == Kind.WRITE;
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
        return replies.term;
    }

    @Override
    public @Nullable Origin origin() {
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
        return order == replies.returned();
    }

    @Override
    public void willReturn() {
        replies.willReturn();
    }

    /** Routes a read again, as the machine instance that did so is gone. Machine stage. */
    void route(RecordingApplier routed) {
        responder = routed.responder();
        query = routed.query();
        reader = routed.reader();
        argument = routed.command();
    }

    /** Whether its reply is known. Machine stage. */
    boolean isDecided() {
        return state == State.DONE || state == State.FAILED || state == State.GONE;
    }

    /** Whether it has begun to wait for others, and its client sends no more. Such a client may be gone, and is treated as gone. */
    boolean isDeserted() {
        return holdsBack && hasWaited && replies.isLeaving();
    }

    /** Whether the loop has to see it. */
    boolean isForReplicator() {
        return kind == Kind.WRITE || (kind == Kind.READ && consistency != Consistency.LOW);
    }

    /**
     * Marks it as answered. The queue keeps the last operation as a link to the next one while the client is idle, so
     * it must not hold anything big. Machine stage.
     */
    void gone() {
        state = State.GONE;
        command = null;
        responder = null;
        query = null;
        reader = null;
        argument = null;
        starter = null;
        local = null;
        recorded = null;
    }

    /** Starts the asynchronous work of a local operation, and turns its result into a reply. */
    void start(Consumer<Consumer<ReplySink>> whenEnded) {
        Supplier<CompletionStage<Consumer<Reply>>> work = starter;
        if (work == null) {
            throw new AssertionError("nothing to start");
        }
        CompletionStage<Consumer<Reply>> stage;
        try {
            stage = work.get();
        } catch (RuntimeException e) {
            whenEnded.accept(failed(e));
            return;
        }
        stage.whenComplete(
                (answer, failure) -> whenEnded.accept(failure == null ? sink -> answer.accept(sink) : failed(failure)));
    }

    private static Consumer<ReplySink> failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = cause.getMessage();
        // The messages of Huck's own exceptions are for clients and start with a code word.
        String text = cause instanceof HuckException && message != null ? message : Faults.inReply("a command", cause);
        return sink -> sink.error(text);
    }
}
