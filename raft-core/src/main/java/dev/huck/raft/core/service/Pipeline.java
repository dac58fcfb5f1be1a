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
 * Keeps a connection's commands in order and within its memory, and hands them on in batches. Connection's thread only; {@link
 * ReplyQueue} is the machine stage's half.
 *
 * <p>{@link Flow#isIdle} decides which thread may write replies. While nothing is in progress, it is the connection's
 * thread, which then answers at once what needs no other stage; else it is the machine stage. Operations become visible
 * to the machine stage at the end of a batch, after the connection's thread has flushed its own replies. They count as
 * finished after the machine stage has flushed. So the two never write at the same time.
 */
final class Pipeline {
    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);
    /** Messages up to this length are covered by an operation's overhead. */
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
    /** Those of the batch that need the log or the leader. */
    private List<Operation> forReplicator = new ArrayList<>();

    private boolean wrote;
    /** Whether the batch has a command that holds back later ones. */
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

    /** Whether it takes no more commands. */
    boolean isClosed() {
        return replies.isClosed() || dropped;
    }

    /** Adds a command that is being prepared. Later ones wait for it. */
    void prepared(Operation operation, Command command) {
        holdBack(operation, true);
        if (enqueue(operation, command) && operation.holdsBack) {
            forReplicator.add(operation);
        }
    }

    /** Answers with an error of the node, in its turn. */
    void error(String message) {
        error(message, sink -> sink.error(message));
    }

    /** Later commands of the connection wait until this one is answered. The leader does that only for clients of its own. */
    void holdBack(Operation operation, boolean isNeeded) {
        operation.holdsBack = isNeeded && replies.term == 0;
        holds |= operation.holdsBack;
    }

    /** Refuses early what would fail anyway, before it takes memory. */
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

    /** Adds an operation to the batch, or refuses it in its turn if there is no memory for its command. */
    boolean enqueue(Operation operation, Command command) {
        if (batch.add(operation, command)) {
            return true;
        }
        metrics.add("rejected_over_budget", 1);
        error(BUSY);
        return false;
    }

    /**
     * Adds an operation that can't be refused and takes little memory. If even that is not available, closes the
     * connection, and the client only gets the replies before it.
     */
    void enqueueAnyway(Operation operation) {
        if (!batch.addAnyway(operation)) {
            LOG.warn("closing {}: the commands waiting in this node use too much memory", replies);
            dropped = true;
            replies.abort();
        }
    }

    /** Answers in its turn, with direct access to the sink. */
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

    /** Reads and answers nothing more for a while. */
    void pause(long nanos) {
        flow.suspendReading();
        enqueueAnyway(Operation.deferred(replies, () -> machines.after(nanos).thenApply(done -> {
            flow.resumeReading();
            return reply -> {};
        })));
    }

    /** Whether no command is in progress, so that this thread may answer at once. */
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

    /** Answers in its turn, on any thread. */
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
        // A long message may contain anything that the client has sent.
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
            // Everything before it may already be answered, and then nothing else would trigger it.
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

    /** Commands must not overtake those that already wait. */
    private boolean mustWaitForLeader() {
        return replies.waitsForLeaders() && replicator.leaderPatience() > 0;
    }

    /** The batch has ended: sends this thread's replies, and hands the rest on. */
    void flush() {
        if (wrote) {
            wrote = false;
            replies.flush();
        }
        publish();
    }

    /** The client is gone. Its last commands are still executed. */
    void close() {
        wrote = false;
        publish();
        replies.close();
    }

    /** The memory of the operations, recalculated. */
    long heldBytesAnew() {
        return replies.heldBytesAnew() + batch.heldBytesAnew();
    }
}
