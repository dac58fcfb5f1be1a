package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.runtime.machine.RecordingApplier;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An operation that needs a sufficiently recent state. */
public final class QueuedRead extends QueuedClientCommand {
    /** The maximum staleness that the read accepts, in nanoseconds; negative for no limit. */
    private final long maxStale;
    /** The epoch of the state machine instance that routed the read. */
    private final int epoch;
    /** Whether the read depends on its caller's identity, which no other node knows. */
    private boolean dependsOnCaller;
    /** Whether the client has turned on {@code CLIENT NO-TOUCH}. */
    private boolean isNoTouch;
    /** Whether the state was too old for this read, and the time since which the read counts as waiting. */
    private boolean isLagging;

    private long laggingSince;
    /** Whether a tick has been written to the log for this read. */
    private boolean hasTicked;

    /** Whether another thread may answer the read, if the state machine says that the read is short. */
    private boolean mayBeShort;

    /** Whether the state machine has been told that this read is about to run. */
    private boolean isPrefetched;

    private final Consistency consistency;
    private final long minIndex;
    private long leaseTerm;
    // From the routing pass: either a query and its responder, or a handler that does both and its argument.
    private @Nullable Query<Object> query;
    private @Nullable Responder<Object> responder;
    private @Nullable ReadHandler reader;
    private @Nullable Command argument;

    /** Null unless the read is running. */
    private @Nullable ConcurrentRead running;

    public QueuedRead(
            ReplyQueue replies, Command command, Consistency consistency, long maxStale, long minIndex, int epoch) {
        // A low-consistency read needs no confirmation from the leader.
        super(replies, command, consistency == Consistency.LOW ? OperationState.READY : OperationState.WAITING);
        this.consistency = consistency;
        this.maxStale = maxStale;
        this.minIndex = minIndex;
        this.epoch = epoch;
    }

    public long maxStale() {
        return maxStale;
    }

    public int epoch() {
        return epoch;
    }

    public boolean dependsOnCaller() {
        return dependsOnCaller;
    }

    public void setDependsOnCaller(boolean value) {
        dependsOnCaller = value;
    }

    public boolean isNoTouch() {
        return isNoTouch;
    }

    public void setNoTouch(boolean value) {
        isNoTouch = value;
    }

    public boolean isLagging() {
        return isLagging;
    }

    public void setLagging(boolean value) {
        isLagging = value;
    }

    public long laggingSince() {
        return laggingSince;
    }

    public void setLaggingSince(long value) {
        laggingSince = value;
    }

    public boolean hasTicked() {
        return hasTicked;
    }

    public void setHasTicked(boolean value) {
        hasTicked = value;
    }

    public boolean mayBeShort() {
        return mayBeShort;
    }

    public void setMayBeShort(boolean value) {
        mayBeShort = value;
    }

    public boolean isPrefetched() {
        return isPrefetched;
    }

    public void setPrefetched(boolean value) {
        isPrefetched = value;
    }

    @Override
    public Consistency consistency() {
        return consistency;
    }

    @Override
    public long minIndex() {
        return minIndex;
    }

    /** Returns the term of the leader lease that admitted the read; 0 if no lease did. */
    public long leaseTerm() {
        return leaseTerm;
    }

    /** Takes the functions of a routing pass, which are bound to the state machine instance that routed the read. */
    public void route(RecordingApplier routed) {
        responder = routed.responder();
        query = routed.query();
        reader = routed.reader();
        argument = routed.command();
    }

    /** Returns the command that the read's handler gets; null if the read has a query. */
    public @Nullable Command argument() {
        return argument;
    }

    public void run(ReadContext context, Reply reply) throws IOException {
        if (query != null && responder != null) {
            responder.respond(reply, query.apply(context));
        } else if (reader != null && argument != null) {
            reader.run(context, argument, reply);
        }
    }

    /** Returns null if the read has to run on the state machine thread. */
    public ReadHandler.@Nullable Concurrent concurrentHandler() {
        return reader instanceof ReadHandler.Concurrent concurrent ? concurrent : null;
    }

    public @Nullable ConcurrentRead running() {
        return running;
    }

    public void start(ConcurrentRead run) {
        running = run;
        moveTo(OperationState.RUNNING);
    }

    /** Discards the current run, so that the read is ready again. */
    public void cancelRun() {
        Objects.requireNonNull(running).cancel();
        running = null;
        moveTo(OperationState.READY);
    }

    /** Lets the read run once the given index is applied. */
    public void confirm(long readIndex, long term) {
        moveTo(OperationState.READY);
        setIndex(readIndex);
        leaseTerm = term;
    }

    /** Makes the read wait for another {@linkplain #confirm confirmation}. */
    public void awaitConfirmation() {
        moveTo(OperationState.WAITING);
    }

    @Override
    void markAnswered() {
        super.markAnswered();
        responder = null;
        query = null;
        reader = null;
        argument = null;
        running = null;
        if (!isForwarded()) {
            replies().reads.isolatedReads++; // A forwarded read was counted when it was sent.
        }
    }
}
