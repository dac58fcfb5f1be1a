package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.host.Flow;
import dev.huck.raft.core.host.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection's commands in order and within the memory budget, and passes them on in batches. Connection's
 * thread only; {@link ReplyQueue} is the counterpart on the state machine thread.
 *
 * <p>{@link Flow#isIdle} decides which thread may write replies. While no command is in progress, the connection's
 * thread may write, and answers at once any command that needs no other thread; otherwise the state machine thread
 * writes. Operations become visible to the state machine thread at the end of a batch, after the connection's thread
 * has flushed its own replies. They count as finished after the state machine thread has flushed. So the two threads
 * never write at the same time.
 */
final class Pipeline {
    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);
    /** Error messages up to this length are covered by an operation's fixed memory overhead. */
    private static final int SHORT = 100;

    private static final String BUSY =
            "BUSY too many commands are in progress on this node (--memory-budget); nothing was done, try again";

    private final ClientConnection connection;
    private final Metrics metrics;
    private final Replicator replicator;
    private final MachineRunner machines;
    private final Flow flow;
    private final ReplyQueue replies;
    private final Batch batch;
    /** The operations of the current batch that need the log or the leader. */
    private List<Operation> forReplicator = new ArrayList<>();

    private boolean wrote;
    /** Whether the current batch has a command that holds back later commands. */
    private boolean holds;

    private boolean dropped;

    Pipeline(
            ClientConnection connection,
            Replicator replicator,
            MachineRunner machines,
            Flow flow,
            ReplyQueue replies,
            Metrics metrics,
            LongSupplier clock) {
        this.connection = connection;
        this.metrics = metrics;
        this.replicator = replicator;
        this.machines = machines;
        this.flow = flow;
        this.replies = replies;
        this.batch = new Batch(flow, clock);
    }

    /** Whether the connection accepts no more commands. */
    boolean isClosed() {
        return replies.isClosed() || dropped;
    }

    /** Adds a command that has to be prepared first. Later commands wait until it is answered. */
    void prepared(Operation operation, Command command) {
        holdBack(operation, true);
        if (enqueue(operation, command) && operation.holdsBack) {
            forReplicator.add(operation);
        }
    }

    /** Queues an error reply, after the replies to earlier commands. */
    void error(String message) {
        error(message, sink -> sink.error(message));
    }

    /**
     * Makes later commands of the connection wait until this operation is answered. The leader does not do so for
     * forwarded commands, because the follower already does.
     */
    void holdBack(Operation operation, boolean isNeeded) {
        operation.holdsBack = isNeeded && replies.term == 0;
        holds |= operation.holdsBack;
    }

    /**
     * Adds an operation that needs the replicator. An operation that would fail anyway is rejected early, before it
     * takes memory.
     */
    void forReplicator(Operation operation, Command command) {
        String refusal = machines.suspect();
        if (refusal == null && operation.isWrite()) {
            refusal = machines.refusal(command);
        }
        if (refusal != null) {
            error(refusal);
        } else if (enqueue(operation, command)) {
            forReplicator.add(operation);
        }
    }

    /** Adds an operation to the batch, or queues a BUSY reply if the budget has no memory for the command. */
    boolean enqueue(Operation operation, Command command) {
        if (batch.add(operation, command)) {
            return true;
        }
        metrics.add("rejected_over_budget", 1);
        error(BUSY);
        return false;
    }

    /**
     * Adds a small operation that must not be rejected. If even that little memory is unavailable, the connection is
     * closed, and the client gets only the earlier replies.
     */
    void enqueueAnyway(Operation operation) {
        if (!batch.addAnyway(operation)) {
            LOG.warn("closing {}: the pending commands of this node's clients use too much memory", replies);
            dropped = true;
            replies.abort();
        }
    }

    /** Queues a reply that is written directly to the sink, after the replies to earlier commands. */
    void reply(Consumer<ReplySink> respond) {
        if (isClosed()) {
            return;
        }
        if (isIdle()) {
            answerNow(respond);
        } else {
            enqueueAnyway(Operation.local(replies, respond));
        }
    }

    /** Stops reading from the connection and answering its commands for the given time. */
    void pause(long nanos) {
        flow.suspendReading();
        enqueueAnyway(Operation.deferred(replies, () -> machines.after(nanos).thenApply(done -> {
            flow.resumeReading();
            return reply -> {};
        })));
    }

    /** Whether no command is in progress, so that the connection's thread may reply at once. */
    boolean isIdle() {
        return batch.isEmpty() && flow.isIdle();
    }

    private void answerNow(Consumer<ReplySink> respond) {
        ReplySink sink = connection.replies();
        wrote = true;
        replies.write(sink, respond);
        if (sink.mark() > ReplyQueue.FLUSHED_AT) {
            wrote = false;
            replies.flush();
        }
    }

    /** Queues a reply that any thread may write, after the replies to earlier commands. */
    void answer(Consumer<? super Reply> respond, Command command) {
        Consumer<ReplySink> write = sink -> replies.guard().run(sink, respond, command);
        if (isIdle()) {
            answerNow(write);
        } else {
            enqueue(Operation.local(replies, write), command);
        }
    }

    void error(String message, Consumer<ReplySink> write) {
        if (isClosed()) {
            return;
        }
        if (isIdle()) {
            answerNow(write);
            return;
        }
        // A long error message may quote anything that the client has sent, so it counts against the budget.
        long length = message.length() <= SHORT ? 0 : 2L * message.length();
        boolean kept = flow.hasRoomFor(length);
        Operation error = Operation.local(replies, kept ? write : sink -> sink.error(BUSY));
        error.cost += kept ? length : 0;
        enqueueAnyway(error);
    }

    private void publish() {
        Operation from = batch.moveTo(replies.queue);
        if (from == null) {
            return;
        }
        List<Operation> toReplicator = forReplicator;
        if (!from.isForReplicator()) {
            // All earlier operations may be answered already, and then no other event would trigger this operation.
            machines.wake(replies);
        }
        if (!toReplicator.isEmpty()) {
            forReplicator = new ArrayList<>();
            int order = replies.returned();
            boolean held = holds || replies.hasDeparting();
            holds = false;
            if (replies.term == 0 && (held || replies.isForwardedBy(replicator) || mustWaitForLeader())) {
                replies.willDepart(toReplicator.size());
                machines.depart(replies, toReplicator);
            } else {
                toReplicator.forEach(operation -> operation.order = order);
                replicator.submit(toReplicator);
            }
        }
        flow.pauseIfFull();
    }

    /**
     * Whether new commands must queue for a leader, so that they do not overtake commands that already wait for a
     * leader.
     */
    private boolean mustWaitForLeader() {
        return replies.waitsForLeaders() && replicator.leaderPatience() > 0;
    }

    /** Ends the batch: flushes the replies written by the connection's thread, and passes the other operations on. */
    void flush() {
        if (wrote) {
            wrote = false;
            replies.flush();
        }
        publish();
    }

    /** Marks the connection as closed. The client's last commands are still executed. */
    void close() {
        wrote = false;
        publish();
        replies.close();
    }

    /** Recomputes the memory that the connection's operations hold, in bytes. */
    long heldBytesAnew() {
        return replies.heldBytesAnew() + batch.heldBytesAnew();
    }
}
